/**
 * One history: a person types two to six commands, which tasks, pauses, aborts, reboots and blackouts disturb. Then another follows the advice.
 * The judges read the simulated hosts, not Muster's records.
 */

import { describeError } from "../../../shared/text.ts";
import type { Followed } from "../advised-person.ts";
import { readToldCosts, type ToldCost, wasTold } from "../judge/told-costs.ts";
import { dice as createDice, type Dice } from "../kernel/dice.ts";
import type { Harm } from "../products/model.ts";
import { recoverSite } from "./history-desk.ts";
import { type HistorySite, openHistorySite, type Product } from "./history-site.ts";

export interface PlayedHistory extends Followed {
  readonly story: string[];
}

const MAX_COMMANDS = 6;
const BOOT_MS = 90_000;
/** Each command has tasks of its own, so that a second run of one is a repeat. */
const TASKS = Object.fromEntries(
  [...Array(MAX_COMMANDS).keys()].flatMap((n) => [
    [`change-${n}`, {}],
    [`check-${n}`, {}],
    [`backup-${n}`, { once: true }],
  ]),
);

export async function playHistory(product: Product, seed: number): Promise<PlayedHistory> {
  const dice = createDice(seed);
  const setup = {
    product,
    tasks: TASKS,
    autostart: dice.chance(0.4),
    startsAtBoot: product === "ocient" && dice.chance(0.5),
  };
  const story = [`autostart: ${setup.autostart}, starts at boot: ${setup.startsAtBoot}`];
  const site = await openHistorySite(setup);
  const succeeded = recordSuccesses(site);
  const isExcused = excuseToldCosts(site);
  try {
    // Dice of its own, so that the seeds that have found a fault keep their histories.
    const extra = createDice(seed + 1);
    const wishes = { isStopped: false, drained: new Set<string>() };
    for (let n = 0, count = dice.between(2, MAX_COMMANDS + 1); n < count; n += 1) {
      const drawn = drawCommand(dice, product, site.nodes, n);
      const line =
        /^(restart|patch) /.test(drawn) && extra.chance(0.5) ? `${drawn} --parallel ${extra.pick([2, 9])}` : drawn;
      const { exit } = await site.muster(`${line} --yes --detach`);
      story.push(`${Math.round(site.stage.clock.nowMs / 1_000)} s: muster ${line}: exit ${exit}`);
      if (exit !== 130) continue;
      noteWish(wishes, line);
      await disturb(site, dice, story, succeeded);
    }
    succeeded.failAt = 0;
    const followed = await recoverSite(site);
    const findings = followed.findings.length > 0 ? followed.findings : await judgeEnd(site, wishes);
    const repeats = [...succeeded.counts].flatMap(([key, times]) =>
      times > 1 ? `${key} succeeded ${times} times` : [],
    );
    const harms = site.stage.world.harms
      .filter((harm) => !isExcused(harm))
      .map(({ harm, message, atMs }) => `harm ${harm} after ${Math.round(atMs / 1_000)} s: ${message}`);
    return { ...followed, story, findings: [...findings, ...repeats, ...harms] };
  } catch (error) {
    return { story, typed: [], helps: [], findings: [describeError(error)] };
  }
}

/** A task whose host loses power before the agent has its result may rightly run again, so only those count that Muster saw end. */
function recordSuccesses({ tasks, stage }: HistorySite) {
  const record = { counts: new Map<string, number>(), failAt: 0 };
  tasks.perform = () => Number(tasks.begun.length === record.failAt);
  stage.witness.onEvent.add((_log, _n, event) => {
    if (event.type !== "command-ended" || event.ended.outcome !== "exited" || event.ended.code !== 0) return;
    const [, , node, action = ""] = event.id.split("/");
    const key = action.startsWith("task.backup") ? action : `${action} on ${node}`;
    if (action.startsWith("task.")) record.counts.set(key, (record.counts.get(key) ?? 0) + 1);
  });
  return record;
}

/** The harm that the plan of its run has named, for a node that it leaves out. */
function excuseToldCosts({ stage, nodes }: HistorySite): (harm: Harm) => boolean {
  const runs: { atMs: number; told: ToldCost[] }[] = [];
  stage.witness.onEvent.add((_log, _n, event) => {
    if (event.type === "run-created")
      runs.push({ atMs: stage.clock.nowMs, told: readToldCosts(event.plan, stage.model.definition) });
  });
  return (harm) => wasTold(harm, runs.findLast(({ atMs }) => atMs <= harm.atMs)?.told ?? [], nodes);
}

function drawCommand(dice: Dice, product: Product, nodes: readonly string[], n: number): string {
  const tasks = [
    dice.chance(0.25) ? `--before backup-${n}` : "",
    dice.chance(0.65) ? `--while-down change-${n}` : "",
    dice.chance(0.25) ? `--after check-${n}` : "",
  ].filter(Boolean);
  const node = dice.pick(nodes);
  const some = [...new Set([node, dice.pick(nodes)])].join();
  const rolls = product !== "atscale";
  const patch = rolls ? `patch db --hosts ${some}` : "patch db --outage db";
  const change = (line: string): string => [line, ...tasks].join(" ");
  return dice.pick([
    "stop db",
    "start db",
    change("restart db"),
    change(rolls ? "restart db --canary" : "restart db"),
    change(`${patch} --reboot ${dice.pick(["never", "always"])}`),
    ...(rolls ? [change("roll db"), change(`roll db --nodes ${some}`), `host drain ${node}`] : []),
  ]);
}

interface Wishes {
  isStopped: boolean;
  readonly drained: Set<string>;
}

function noteWish(wishes: Wishes, line: string): void {
  const [verb, , host = ""] = line.split(" ");
  if (verb === "host") wishes.drained.add(host);
  else if (verb !== "patch") wishes.isStopped = verb === "stop";
}

async function disturb(site: HistorySite, dice: Dice, story: string[], tasks: { failAt: number }): Promise<void> {
  const what = dice.pick(["nothing", "pause", "abort", "abort", "task", "task", "reboot", "blackout"]);
  const moment = site.commands().length + dice.between(1, 9);
  const type = async (line: string) => story.push(`muster ${line}: exit ${(await site.muster(line)).exit}`);
  if (what === "task") tasks.failAt = site.tasks.begun.length + dice.between(1, 4);
  else if (what !== "nothing") {
    await site.until(() => site.commands().length >= moment || !site.isMoving());
    await site.pass(dice.between(0, 3_000));
    story.push(`after ${site.commands().at(-1)}:`);
  }
  if (what === "pause" || what === "abort") await type(`${what} db`);
  if (what === "reboot" || what === "blackout") {
    const hosts = what === "reboot" ? [dice.pick(site.nodes)] : site.nodes;
    story.push(`${hosts} lose power`);
    await site.cutPower(hosts, BOOT_MS);
  }
  await site.settle();
  tasks.failAt = 0;
  // A run first, then its order.
  for (let left = dice.pick([0, 1, 2, 2]); left > 0 && site.stage.witness.findOpenRun() !== undefined; left -= 1) {
    await type("abort db");
    await site.settle();
  }
  if (what === "abort" || dice.chance(0.4)) {
    const [job] = site.office().jobs.all();
    if (job?.status.is === "paused") await type(`abort ${job.id}`);
  }
  await site.pass(dice.pick([5_000, 40_000]));
}

/** The status is green by now. Nodes may be down only because a person has stopped the cluster or drained their host. */
async function judgeEnd(site: HistorySite, { isStopped, drained }: Wishes): Promise<string[]> {
  const running = site.listRunning();
  if (isStopped && running.length === 0) return [];
  const off = [...site.nodes.filter((node) => !running.includes(node)), ...(site.stage.world.switchedOff?.() ?? [])];
  const unexplained = off.filter((node) => !drained.has(node));
  return unexplained.length > 0
    ? [`the status is green, but ${unexplained} are down or switched off\n${(await site.muster("status db")).out}`]
    : [];
}
