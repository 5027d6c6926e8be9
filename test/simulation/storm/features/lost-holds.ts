/** Work stops while units are held, and a host then loses its drop-ins. The judge reads the host's disk, its servers and the screen. */

import { JOURNAL_STREAM } from "../../../../controller/journal/streams.ts";
import { readNodeCommand } from "../../../../shared/node-command.ts";
import { type Feature, withoutSetup } from "../feature.ts";
import type { StormSite } from "../storm-site.ts";

/** Every agent has reported within this. */
const REPORT_MS = 40_000;
/** A heartbeat, and the longest pause between two attempts to put a hold back. */
const BACK_WITHIN_MS = 120_000;

interface Loss {
  readonly node: string;
  readonly atMs: number;
  /** The length of the story then, and the number of times that NATS had lost events. */
  readonly told: number;
  readonly natsLosses: number;
}

export const lostHolds: Feature = {
  chance: 0.5,
  disturbs: true,
  setUp: withoutSetup((site, noteActive) => {
    const { stage, world } = site;
    let losses: Loss[] = [];
    const listHolding = () => [...stage.hosts.values()].filter(({ units }) => units.holds.list().length > 0);
    const judge = async (): Promise<void> => {
      const due = losses.filter(({ atMs }) => stage.clock.nowMs - Math.max(atMs, site.calmSinceMs) >= BACK_WITHIN_MS);
      losses = losses.filter((loss) => !due.includes(loss));
      for (const loss of due) await judgeLoss(site, loss);
    };
    world.onCommand.add(({ node, kind }) => {
      if (kind === "start") losses = losses.filter((loss) => loss.node !== node);
    });
    return {
      disturbances: {
        async "a host loses its holds"(dice) {
          if (!site.isMoving() && listHolding().length === 0) await site.beginJob(dice);
          await site.passUntil(() => listHolding().length > 0 || !site.isMoving(), 300_000);
          if (listHolding().length === 0) return;
          await abortWork(site);
          await site.pass(REPORT_MS);
          // No program can make up for a loss in the instant before a reboot, or before any controller has heard of the hold.
          const isCalm = stage.clock.nowMs - site.calmSinceMs >= REPORT_MS;
          const hosts = listHolding().filter(
            ({ alive, units }) => alive && (isCalm || units.holds.list().every((id) => isInJournal(site, id))),
          );
          if (site.isMoving() || hosts.length === 0) return;
          const { name, units } = dice.pick(hosts);
          site.say(`${name} loses the files of its holds`);
          noteActive();
          for (const id of units.holds.list()) {
            await units.holds.remove(id);
            const node = units.holds.findNode(readNodeCommand(id).node);
            losses.push({ node, atMs: stage.clock.nowMs, told: site.story.length, natsLosses: stage.nats.losses });
          }
          await site.pass(BACK_WITHIN_MS);
          await judge();
        },
      },
      tick() {
        losses = losses.filter(({ node }) => world.isStopped(node));
        return false;
      },
      judgeRest: judge,
    };
  }),
};

const isInJournal = ({ stage }: StormSite, id: string): boolean =>
  stage.nats
    .all(JOURNAL_STREAM, "muster.>")
    .some(({ subject, bytes }) => subject.includes(".facts.") && Buffer.from(bytes).includes(id));

async function abortWork(site: StormSite): Promise<void> {
  for (const { id, status } of site.office?.jobs.all() ?? [])
    if (status.is === "running") await site.type(`abort ${id}`);
  for (const { run } of site.office?.openRuns(null) ?? [])
    if (run.status.is === "running") await site.type(`abort ${run.id}`);
  await site.passUntil(() => !site.isMoving(), 60_000);
}

async function judgeLoss(site: StormSite, { node, told, natsLosses }: Loss): Promise<void> {
  const { stage, world } = site;
  const host = stage.hosts.get(world.findHost(node));
  const wasEnded = site.story.slice(told).some((line) => / --accept | --holds lift| --manual/.test(line));
  if (wasEnded || stage.nats.losses > natsLosses || !host?.alive || !world.isStopped(node)) return;
  if (host.units.holds.blocks(node)) return;
  const { screen } = await site.read("status");
  if (!/has\s+lost\s+its\s+hold/.test(screen))
    site.fault(`hold: ${node} has lost its hold, which is neither back nor reported`);
}
