/** A host dies, and stays dead through later jobs. It is repaired only when the advice has nothing left but to wait. */

import type { SimHost } from "../../hosts/host.ts";
import { type Feature, withoutSetup } from "../feature.ts";
import { passDays } from "./neglect.ts";

/** Until the product has given the node up, and Muster calls its agent silent. */
const NOTICED_MS = 180_000;
const SILENT_MS = 100_000;
const BOOT_MS = 8_000;

export const deadHost: Feature = {
  chance: 0.3,
  disturbs: true,
  setUp: withoutSetup((site, noteActive) => {
    let dead: SimHost | undefined;
    let isDeclaring = false;
    const declareDead = async (host: string): Promise<void> => {
      isDeclaring = true;
      const reason = "it is off";
      await site.office?.hostDead({ who: "ann", host, reason }).then(
        () => site.say(`ann declares ${host} dead, as the alarm says`),
        () => undefined,
      );
      isDeclaring = false;
    };
    return {
      disturbances: {
        async "a host dies"(dice) {
          if (dead) return;
          dead = site.stage.hosts.get(site.world.findHost(dice.pick(site.main.nodes)));
          if (!dead) return;
          site.say(`${dead.name} dies, and stays dead`);
          noteActive();
          site.calmSinceMs = Number.POSITIVE_INFINITY;
          dead.switchOff();
          dead.isBroken = true;
          site.world.takeWrite();
          await site.pass(dice.pick([0, NOTICED_MS]));
          if (dice.chance(0.5) && !site.isMoving() && !site.stage.witness.findOpenRun()) passDays(site, dice);
        },
      },
      // An abort waits for its commands, and only a person can close those of a dead host.
      tick() {
        if (!dead || isDeclaring || !site.office?.openRuns(null).some(({ run }) => run.status.is === "aborting"))
          return false;
        const asked = new RegExp(`the abort of .* muster host dead ${dead.name} `);
        if (site.readAlarms().some(({ message = "" }) => asked.test(message))) void declareDead(dead.name);
        return false;
      },
      // Simulated agents send no pulses, so a new controller awaits a host for three heartbeats.
      calm: () => dead && site.pass(SILENT_MS),
      async repair() {
        if (!dead) return;
        site.say(`${dead.name} is repaired`);
        dead.isBroken = false;
        dead.switchOn(BOOT_MS);
        dead = undefined;
        await site.pass(BOOT_MS);
      },
    };
  }),
};
