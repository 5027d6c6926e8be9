/** The table of changes: before and after every command, the lead moves to each other node, another node dies, or all hosts lose power. */

import { namesNode } from "../judge/waivers.ts";
import type { Dice } from "../kernel/dice.ts";
import { AnyHosts } from "../products/any-product.ts";
import type { ProductModel } from "../products/model.ts";
import { findObstacle } from "../reboots/obstacles.ts";
import type { SiteOptions } from "../storm/storm-site.ts";
import type { Point, Verb } from "./changed-run.ts";
import { ChangedRun, chooseScene } from "./changed-run.ts";

export const CHANGES = ["lead", "death", "blackout"] as const;
type Change = (typeof CHANGES)[number];

interface Row {
  readonly change: Change;
  readonly point: Point;
  /** The node that takes the lead, or dies. */
  readonly node: string;
  /** The nodes that an undisturbed run stops. */
  readonly planned: readonly string[];
}

interface Rollout {
  readonly canary: boolean;
  readonly soak?: string;
  readonly checks: readonly string[];
}

export function drawRollout(draw: Dice): Rollout {
  const canary = draw.chance(0.7);
  return { canary, ...((!canary || draw.chance(0.7)) && { soak: "45s" }), checks: draw.chance(0.5) ? ["shop"] : [] };
}

async function beginRun(run: ChangedRun, host: string, rollout?: Rollout): Promise<void> {
  const { controllers, world } = run.stage;
  for (const controller of controllers) controller.askSite = async () => ({ failure: null, waitsMs: 20_000 });
  if (rollout && world instanceof AnyHosts) Object.assign(world.world.setup, { hasCanary: rollout.canary });
  await run.begin(host, undefined, rollout && `rollout: ${JSON.stringify(rollout)}\n`);
}

/** Returns the number of rows, and what went wrong in them. `TRACE` names a row to print. */
export async function playTable(
  model: ProductModel,
  verb: Verb,
  change: Change,
  options: SiteOptions = {},
  rollout?: Rollout,
) {
  const drawScene = chooseScene(model);
  const faults: string[] = [];
  let rows = 0;
  for (const host of verb === "drain" ? listHostKinds(new ChangedRun(model, drawScene(), verb)) : [""]) {
    const calm = new ChangedRun(model, drawScene(), verb);
    await beginRun(calm, host, rollout);
    await calm.settle(0);
    if (!isDone(calm)) throw new Error(`the undisturbed ${verb} has not finished: ${calm.pauses}`);
    for (const row of listRows(calm, change)) {
      const name = `${row.point.name} ${row.node}`.trim();
      if (process.env.TRACE && process.env.TRACE !== name) continue;
      const run = new ChangedRun(model, drawScene(), verb, {
        ...options,
        ...(process.env.TRACE && { tell: console.log }),
      });
      faults.push(...(await playRow(run, host, row, rollout)).map((fault) => `${name}: ${fault}`));
      rows += 1;
      await new Promise((resolve) => setImmediate(resolve));
    }
  }
  return { rows, faults };
}

/** One host for each role, and the leader's. */
function listHostKinds({ stage: { scene, world } }: ChangedRun): string[] {
  const leads = (node: string) => world instanceof AnyHosts && world.leads(node);
  const kinds = new Map(scene.declared.nodes.map(({ name, roles, host }) => [`${roles} ${leads(name)}`, host]));
  return [...new Set(kinds.values())];
}

function listRows({ points, nodes, stopped: planned, stage }: ChangedRun, change: Change): Row[] {
  const { hosts } = stage.scene;
  return points.flatMap((point, index) => {
    const others = nodes.filter((node) => hosts[node] !== (hosts[point.subject] ?? point.subject));
    // In a larger cluster the nodes take turns to die.
    const dying = others.length <= 3 ? others : [others[index % others.length] ?? ""];
    return { lead: point.successors, death: dying, blackout: [""] }[change].map((node) => ({
      change,
      point,
      node,
      planned,
    }));
  });
}

async function playRow(run: ChangedRun, host: string, row: Row, rollout?: Rollout): Promise<string[]> {
  const { world, witness, clock } = run.stage;
  let hasDied = false;
  run.onResult = (results) => {
    if (results !== row.point.results) return;
    hasDied = row.change === "death" && run.isRunning(row.node);
    if (hasDied) run.killNode(row.node);
    if (row.change === "blackout") clock.after(row.point.name.startsWith("during") ? 1_000 : 0, () => run.cutPower());
    if (row.change === "lead" && world instanceof AnyHosts) {
      // No harm is excused.
      world.inStorm = false;
      world.moveLead(row.node);
    }
  };
  await beginRun(run, host, rollout);
  await run.settle(row.change === "lead" ? 0 : undefined);
  // A restart stops its canary twice.
  const canaries = rollout?.canary && run.verb === "restart" ? 1 : 0;
  const faults = listRepeated(run.stopped.slice(canaries)).map((node) => `${node} was stopped twice`);
  if (row.change === "lead" && run.verb !== "restart" && !isDone(run)) faults.push(`it needs a person: ${run.pauses}`);
  if (hasDied) faults.push(...judgeDeath(run, row.node));
  if (row.change === "blackout") faults.push(...(await judgeBlackout(run, host, row)));
  else if (isDone(run)) {
    const died = hasDied ? run.listNodesOn(run.stage.scene.hosts[row.node] ?? "") : [];
    const forgotten = row.planned.filter((node) => ![...run.stopped, ...died].includes(node));
    faults.push(...forgotten.map((node) => `${node} was forgotten`));
  }
  return [...faults, ...witness.faults, ...world.harms.map(({ harm, message }) => `${harm}: ${message}`)];
}

/** A restart has every node down anyway, so its pause is alarm enough. */
function judgeDeath(run: ChangedRun, node: string): string[] {
  const alarms = run.listAlarms();
  const isNamed = (alarm: string) =>
    (alarm.startsWith("node-differs") && namesNode(alarm, node)) ||
    alarm.includes(`${node} has stopped without a command`);
  const isOwnTurn = (alarm: string) => alarm.startsWith("run-paused") && namesNode(alarm, node);
  const hasCommand = run.operator.open?.run.phases.some(({ state, steps }) => state === "begun" && steps.has(node));
  const isReported = alarms.some(
    (alarm) => run.verb === "restart" || isNamed(alarm) || (hasCommand && isOwnTurn(alarm)),
  );
  return run.isRunning(node) || isReported ? [] : [`${node} is down without an alarm: ${alarms}`];
}

async function judgeBlackout(run: ChangedRun, host: string, { point, planned }: Row): Promise<string[]> {
  const isPatchCut = point.name.startsWith("during");
  const held = run.listNodesOn(isPatchCut ? point.subject : isDone(run) ? host : "");
  const startsAtBoot = run.stage.model.name === "singlestore";
  if (held.some(run.isRunning) && !startsAtBoot) return [`${held} was started, although it is held`];
  // A patch that began after the blackout was still running when the cluster started. Its order returns the host.
  if (
    run.patched.at(-1) === (run.stage.scene.hosts[point.subject] ?? point.subject) &&
    !point.name.startsWith("after order")
  )
    held.push(...run.listNodesOn(run.patched.at(-1) ?? ""));
  const down = run.nodes.filter((node) => !run.isRunning(node) && !held.includes(node));
  if (down.length > 0) {
    const isReported = run.listAlarms().some((alarm) => alarm.startsWith("autostart-blocked"));
    const hasCause = down.every((node) => findObstacle(run.stage, node, held));
    return isReported && hasCause ? [] : [`${down} stay down: ${run.listAlarms()}`];
  }
  const { status } = run;
  const debt = run.listAlarms().find((alarm) => alarm.startsWith("debt"));
  if (debt && run.verb === "roll") return [`every node is back, but: ${debt}`];
  if (run.verb === "roll" && status?.is === "ended" && status.how !== "done") {
    const [, named = ""] = /Left: the roll of ([^.]*)/.exec(status.verdict) ?? [];
    const left = planned.filter((node) => namesNode(named, node));
    const forgotten = planned.filter((node) => ![...run.stopped, ...left, point.subject].includes(node));
    const [, onTrial = ""] = /Trial not passed: (.*?)\./.exec(status.verdict) ?? [];
    const mayRepeat = (node: string) =>
      node === point.subject || (namesNode(onTrial, node) && run.pauses.some((pause) => namesNode(pause, node)));
    const twice = left.filter((node) => run.stopped.includes(node) && !mayRepeat(node));
    return forgotten.length + twice.length > 0 ? [`${run.stopped} were stopped, and it says: ${status.verdict}`] : [];
  }
  return run.verb === "patch" ? await resumePatch(run, startsAtBoot) : [];
}

async function resumePatch(run: ChangedRun, startsAtBoot: boolean): Promise<string[]> {
  if (run.status?.is === "paused") await run.desk.ask("resume");
  await run.settle(0);
  if (!isDone(run) && /^(crashed|soak-failed|trial-failed)/.test(run.pauses.at(-1) ?? "")) return await patchAgain(run);
  const hosts = [...run.stage.hosts.keys()];
  const isComplete = isDone(run) && run.patched.toSorted().join() === hosts.toSorted().join();
  // Units that start at boot undo a drain, and can leave partitions to rebalance. That is a person's decision.
  const isReported =
    startsAtBoot &&
    listRepeated(run.patched).length === 0 &&
    run.listAlarms().some((alarm) => /^\w+-paused/.test(alarm));
  return isComplete || isReported ? [] : [`the resumed patch has patched ${run.patched}: ${run.pauses.at(-1)}`];
}

/** The patch may be what brought a host down, so its node needs a new trial. The same command must give it one. */
async function patchAgain(run: ChangedRun): Promise<string[]> {
  await run.abortAll();
  const refused = await run.returnHosts();
  refused.push(...(await run.desk.start([run.stage.scene.cluster], { reboot: "never" })));
  await run.settle(0);
  const patched = run.stage.witness.starts.flatMap(({ id, host }) => (id.includes("/host/patch/") ? host : []));
  const unpatched = [...run.stage.hosts.keys()].filter((host) => !patched.includes(host));
  return [...refused, ...unpatched, ...run.listAlarms()].map((left) => `after a second patch: ${left}`);
}

const isDone = ({ status }: ChangedRun): boolean => status?.is === "ended" && status.how === "done";
const listRepeated = (names: readonly string[]): string[] => names.filter((name, i) => names.indexOf(name) !== i);
