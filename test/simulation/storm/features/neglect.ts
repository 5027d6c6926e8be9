/** Work is given up and forgotten. Days pass, people edit agent.yaml and work by hand, and then something else fails. */

import { parseTaskAction } from "../../../../shared/tasks.ts";
import type { Dice } from "../../kernel/dice.ts";
import { AnyHosts } from "../../products/any-product.ts";
import { type Feature, withoutSetup } from "../feature.ts";
import type { StormSite } from "../storm-site.ts";

const DAY_MS = 86_400_000;
/** Every agent has reported within this. */
const REPORT_MS = 40_000;

export const neglect: Feature = {
  chance: 0.5,
  disturbs: true,
  setUp: withoutSetup((site, noteActive) => ({
    disturbances: {
      async "the work is given up and forgotten"(dice) {
        await giveUp(site);
        if (site.isMoving() || site.stage.witness.findOpenRun()) return;
        noteActive();
        for (const happen of [passDays, correctTask, startByHand, crashHost])
          if (dice.chance(0.5)) await happen(site, dice);
      },
    },
  })),
};

async function giveUp(site: StormSite): Promise<void> {
  for (const { run } of site.office?.openRuns(null) ?? []) await site.type(`abort ${run.id}`);
  for (const { id, status } of site.office?.jobs.all() ?? []) if (status.is !== "ended") await site.type(`abort ${id}`);
  await site.passUntil(() => !site.isMoving(), 60_000);
}

/** Whole weeks, so that the windows stay as they are. */
export function passDays(site: StormSite, dice: Dice): void {
  const days = 7 * dice.between(1, 4);
  site.say(`${days} days pass`);
  for (const one of [...site.stage.controllers, ...site.stage.hosts.values()]) one.wallOffsetMs += days * DAY_MS;
}

/** The task that ran last gets other arguments on every host. */
async function correctTask(site: StormSite): Promise<void> {
  const actions = site.stage.witness.starts.map(({ id }) => id.split("/")[3] ?? "");
  const { name = "" } = parseTaskAction(actions.findLast((action) => action.startsWith("task.change")) ?? "") ?? {};
  if (name === "") return;
  site.say(`somebody corrects the task ${name} in agent.yaml`);
  for (const host of site.stage.hosts.values()) {
    const task = host.tasks[name];
    if (task) host.tasks = { ...host.tasks, [name]: { ...task, run: [...task.run, "--corrected"] } };
  }
  await site.pass(REPORT_MS);
}

/** Only a single node that can join the others, and that neither a hold nor a drain keeps down. */
async function startByHand(site: StormSite): Promise<void> {
  const { world, stage, main, office } = site;
  const [node, another] = main.nodes.filter((one) => !world.isRunning(one));
  if (!node || another || !(main.world instanceof AnyHosts) || !world.isStopped(node) || main.nodes.length < 3) return;
  const host = stage.hosts.get(world.findHost(node));
  if (!host?.powered || host.units.holds.blocks(node) || office?.drainedHosts("").has(host.name)) return;
  site.say(`somebody starts ${node} by hand`);
  void world.startByHand(node);
  await site.pass(REPORT_MS);
}

async function crashHost(site: StormSite, dice: Dice): Promise<void> {
  const host = site.world.findHost(dice.pick(site.main.nodes));
  site.say(`${host} crashes`);
  site.calmSinceMs = Number.POSITIVE_INFINITY;
  site.stage.hosts.get(host)?.losePower();
  await site.pass(REPORT_MS);
}
