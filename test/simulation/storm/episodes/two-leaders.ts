/** A follower begins to take writes. It then goes down, alone or with the site, and people and autostart bring back what they can. */

import type { Dice } from "../../kernel/dice.ts";
import { AnyHosts } from "../../products/any-product.ts";
import type { RivalJudge } from "../judges/rivals.ts";
import type { StormSite } from "../storm-site.ts";

/** Of an agent that has nothing to do. */
const HEARTBEAT_MS = 50_000;
/** The longest hand-over, and the heartbeats before and after it. */
const ALARMED_WITHIN_MS = 30_000 + 3 * HEARTBEAT_MS;
/** From the alarm until the controller's next turn has written the record. */
const RECORDED_MS = 5_000;

type Blackout = (site: StormSite, dice: Dice) => Promise<void>;

export async function playTwoLeaders(
  site: StormSite,
  dice: Dice,
  judge: RivalJudge,
  blackOut: Blackout,
): Promise<void> {
  const { world, main, stage } = site;
  const hosts = main.world;
  const followers = hosts instanceof AnyHosts ? hosts.listSuccessors() : [];
  if (!(hosts instanceof AnyHosts) || followers.length === 0) return;
  const rival = dice.pick(followers);
  const host = world.findHost(rival);
  site.say(`${rival} takes writes beside the leader`);
  hosts.splitOff(rival);
  const isAlarmed = (): boolean => site.readAlarms().some(({ reason }) => reason === "two-leaders");
  if (!(await site.passUntil(isAlarmed, ALARMED_WITHIN_MS)))
    return site.fault(`two leaders: no alarm names ${rival}\n${(await site.read("status")).screen}`);
  await site.pass(RECORDED_MS);
  judge.noteAlarm(rival);

  const cutRival = (): void => {
    site.say(`${host} loses power`);
    site.calmSinceMs = Number.POSITIVE_INFINITY;
    stage.hosts.get(host)?.losePower(dice.between(3_000, 120_000));
  };
  const stopRival = (): void => {
    site.say(`${rival} is stopped by hand`);
    world.killed(rival);
    world.revived(rival);
  };
  const cutSite = (): Promise<void> => blackOut(site, dice);
  const typeJob = (): Promise<boolean> => site.begin(`${dice.pick(["stop", "start", "restart", "roll"])} ${main.name}`);
  const later = Array.from({ length: dice.below(3) }, () => dice.pick([cutRival, cutSite, typeJob, typeJob]));
  for (const event of [dice.pick([stopRival, stopRival, cutRival, cutSite]), ...later]) {
    await event();
    await site.pass(dice.pick([HEARTBEAT_MS, 3 * HEARTBEAT_MS]));
    await site.calm();
    await site.settle();
  }
}
