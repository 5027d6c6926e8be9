/** Records that no longer fit the site: a cluster file that lacks a node, and a journal from a backup. */

import { type Feature, withoutSetup } from "../feature.ts";
import type { StormSite } from "../storm-site.ts";

/** By product: a node that a valid file may lack. These products list their members. */
const SPARE: Readonly<Record<string, RegExp>> = {
  atscale: /^ {2}(q\d|e3):.*\n/m,
  ocient: /^ {2}(f2|a3):.*\n/m,
  singlestore: /^ {2}c1:.*\n/m,
};

const LEAF = /^ {2}l2:.*\bleaf\b.*\n/m;

/** Returns the cluster file with the edit that the alarm asks for, if the member that it names is the dead node. */
function nameSilentMember({ layout, main, stage, world }: StormSite, screen: string): string | undefined {
  const asked = /lists (\S+), which is not a declared node, unless it is an address of the silent (.+?)\. Resolved/;
  const [, member, names = ""] = asked.exec(screen.replaceAll(/\s+/g, " ")) ?? [];
  const node = main.nodes.find(
    (one) => names.split(/,? /).includes(one) && stage.hosts.get(world.findHost(one))?.isBroken,
  );
  const line = new RegExp(`^ {2}${node}: \\{`, "m");
  return node && layout.clusters[0].scene.text.replace(line, `$&"member":"${member}",`);
}

export const staleFile: Feature = {
  chance: 0.85,
  disturbs: true,
  fits: ({ name }) => name in SPARE,
  setUp: withoutSetup((site, noteActive, dice) => {
    const lacksLeaf = site.main.definition.product === "singlestore" && dice.chance(0.3);
    let isStale = false;
    const applyRightFile = async (): Promise<void> => {
      if (!isStale) return;
      await site.stage.someoneLeads();
      isStale = (await site.operator.apply(site.layout.clusters[0].scene.text)).is !== "done";
      if (!isStale) site.say("the right cluster file is applied");
    };
    return {
      disturbances: {
        async "an old file is applied"() {
          const { text } = site.layout.clusters[0].scene;
          const old = text.replace(lacksLeaf ? LEAF : (SPARE[site.main.definition.product] ?? ""), "");
          if (old === text) return;
          const answer = await site.operator.apply(old);
          // A leader may learn only after its write that it was replaced.
          if (answer.is === "refused" && (answer.error as { code?: string }).code !== "lease-lost") return;
          site.say("somebody applies an old cluster file, which lacks a node");
          noteActive();
          isStale = true;
        },
      },
      calm: applyRightFile,
      async workByHand(screen) {
        // NATS may have lost the right file again.
        const known = site.office?.clusters().find(({ cluster }) => cluster.name === site.main.name);
        if (known && site.stage.nats.losses > 0) isStale ||= known.cluster.nodes.length < site.main.nodes.length;
        const named = isStale ? undefined : nameSilentMember(site, screen);
        if (named && (await site.operator.apply(named)).is === "done") return "by hand: a node is given its `member`";
        if (!isStale || !screen.includes("muster apply -f")) return undefined;
        await applyRightFile();
        return "by hand: the cluster file is corrected";
      },
    };
  }),
};

export const restore: Feature = {
  chance: 0.4,
  disturbs: true,
  setUp: withoutSetup((site, noteActive) => {
    const { stage } = site;
    let restores = 0;
    return {
      disturbances: {
        async "the controller is restored"() {
          const { leader, controllers, witness } = stage;
          if (!leader) return;
          site.say("the controller is restored from a backup");
          noteActive();
          restores += 1;
          const epoch = leader.lease?.epoch ?? 0;
          for (const one of controllers) one.stop();
          witness.noteRestore();
          leader.restore = { id: `r${restores}`, who: "ann", takenMs: stage.clock.nowMs + leader.wallOffsetMs, epoch };
          site.calmSinceMs = Number.POSITIVE_INFINITY;
          leader.start();
          await stage.someoneLeads();
          leader.restore = null;
          for (const one of controllers) if (!one.process.alive) one.start();
        },
      },
    };
  }),
};
