/** Data volumes are replaced, unmounted or rolled back between a stop and a start. */

import type { Dice } from "../../kernel/dice.ts";
import { AtscaleHosts } from "../../products/atscale.ts";
import type { StormSite } from "../storm-site.ts";

const REBOOT_MS = 20_000;

export async function damageVolumes(site: StormSite, dice: Dice, noteActive: () => void): Promise<void> {
  const { name, world } = site.main;
  const { disks } = world;
  if (!disks) return;
  const moment = dice.pick(["before the plan", "after the plan", "before a retry"] as const);
  const damage = (): boolean => {
    const damaged = disks.damage();
    for (const { node, fault } of damaged) {
      site.say(`the volume of ${node}, ${moment}: ${fault}`);
      noteActive();
      if (moment !== "before a retry" && dice.chance(0.5))
        site.stage.hosts.get(site.world.findHost(node))?.losePower(dice.below(REBOOT_MS));
    }
    return damaged.length > 0;
  };
  // Damage is found by what a finished stop has recorded.
  if (!(await site.begin(`stop ${name}`))) return;
  await site.settle();
  if (site.office?.openRuns(name).length !== 0) return;
  disks.onStart = (holdsCopy) => {
    if (moment !== (holdsCopy ? "before a retry" : "after the plan")) return undefined;
    return damage() && holdsCopy ? "fail" : undefined;
  };
  if (moment === "before the plan" && damage()) await site.pass(REBOOT_MS + 5_000);
  await site.begin(`start ${name}`);
  await site.pass(dice.below(20_000));
  await site.strike(dice);
  await site.calm();
  await site.settle();
  disks.onStart = () => undefined;
}

/** Does what a refusal or a pause asks about damaged volumes. Returns what that was. */
export async function repairVolumes(site: StormSite, screen: string): Promise<string | undefined> {
  const { name, world } = site.main;
  if (!(world instanceof AtscaleHosts) || !world.world.store.hasDamagedVolume) return undefined;
  if (site.main.nodes.every(site.world.isRunning)) return undefined;
  const [, wrapped = ""] = /(?:[Pp]asses when:?|continue once)\s+(.*(?:\n {5,}\S.*)*)/.exec(screen) ?? [];
  const condition = wrapped.replace(/\s+/g, " ");
  // Nothing is lost: that node was only left out.
  if (/^(the start includes|--leader names another)/.test(condition)) return undefined;
  // A pause keeps its reason after the repair. Whoever has just mounted the volume knows that its data are not lost.
  const givenUp = /writes that only (.+?) had are then lost/.exec(condition)?.[1]?.split(/, | or /) ?? [];
  const damaged = world.world.faults.flatMap((one) => (one.name.startsWith("volume-") ? one.node : []));
  if (givenUp.some((node) => !damaged.includes(node))) return undefined;
  const hasFault = (fault: string): boolean => world.world.faults.some((one) => one.name === fault);
  const leader = /--leader ([a-z]\w*)/.exec(condition)?.[1];
  const override = /--override (leader-\S+?)[.,;)]?(?:\s|$)/.exec(screen)?.[1];
  let hasStarted = false;
  const startAgain = async (flags: string): Promise<void> => {
    hasStarted = true;
    if (site.office?.openRuns(name).length) await site.type(`abort ${name}`).then(() => site.settle());
    const job = site.office?.jobs
      .all()
      .find(({ clusters, status }) => clusters.includes(name) && status.is === "paused");
    if (job) await site.type(`abort ${job.id}`);
    const { screen: answer } = await site.type(`start ${name} ${flags} --yes --detach`);
    const needed = /is up first \(muster (start \w+)\)/.exec(answer)?.[1];
    const first = needed ?? /^Next +muster (host return .+)$/m.exec(answer)?.[1];
    if (first) await site.begin(first);
    // Another volume may be damaged too.
    if (hasFault("volume-foreign") && answer.includes("leader-identity")) world.removeForeignData();
  };
  if (hasFault("volume-unmounted") && (/mount|can be read/.test(condition) || screen.includes("its volume is mounted")))
    world.mountVolumes();
  else if (leader) {
    if (/move the data folder of \w+ aside/.test(condition)) world.removeForeignData();
    await startAgain(`--leader ${leader} ${/this needs (--override \S+)/.exec(condition)?.[1] ?? ""}`.trim());
  } else if (hasFault("volume-foreign") && /move its data aside|copies of one database/.test(condition))
    world.removeForeignData();
  // This override is no excuse for harm: Muster has said that nothing better is left.
  else if (override && condition.includes("no other copy that can be read is newer"))
    await startAgain(`--override ${override}`);
  else return undefined;
  await site.pass(REBOOT_MS);
  if (!hasStarted && site.office?.openRuns(name)[0]?.run.status.is === "paused") await site.type(`resume ${name}`);
  return "by hand: a damaged volume";
}
