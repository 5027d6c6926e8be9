/**
 * Performs one complete run without a storm and counts every external call; then repeats it and kills one process at one of them.
 */
import type { SimHost } from "./hosts/host.ts";
import { dice } from "./kernel/dice.ts";
import type { When } from "./kernel/process.ts";
import { Operator } from "./operator.ts";
import type { ProductModel } from "./products/model.ts";
import { Stage } from "./stage.ts";

export interface CrashPoint {
  /** The process's name. */
  readonly process: string;
  /** Number of the call by this process, from 1, since the run was requested. */
  readonly call: number;
  readonly kind: string;
}

export interface Crashed {
  readonly points: readonly CrashPoint[];
  readonly faults: readonly string[];
  readonly ended: string;
  /** Why the run was paused, if it was; a person then retried that node's command. */
  readonly paused: string | null;
}

const SEED = 7;
const ENDS_WITHIN_MS = 30 * 60_000;
const PLANS_WITHIN_MS = 60_000;

export const sortOf = ({ process, kind }: CrashPoint): string => `${process.split(" ")[0]}: ${kind}`;

/** Kills the caller before and after the calls that `choose` takes of each sort. Returns what went wrong. */
export async function crashEverywhere(
  model: ProductModel,
  choose: (calls: CrashPoint[]) => CrashPoint[],
): Promise<object[]> {
  const { points } = await runOnce(model, null);
  const wrong: object[] = [];
  for (const point of [...Map.groupBy(points, sortOf).values()].flatMap(choose)) {
    for (const when of ["before", "after"] as const) {
      const { ended, faults, paused } = await runOnce(model, { ...point, when });
      if (ended !== "done" || faults.length > 0) wrong.push({ ...point, when, ended, faults, paused });
    }
  }
  return wrong;
}

/** `kill`: the process and the call to kill it at; null for the undisturbed run. */
export async function runOnce(
  model: ProductModel,
  kill: (CrashPoint & { readonly when: When }) | null,
): Promise<Crashed> {
  const draw = dice(SEED);
  const stage = new Stage({ model, scene: model.measured, dice: draw.fork(), controllers: 1 });
  const operator = new Operator(stage, draw.fork());
  await stage.someoneLeads();
  await operator.apply(stage.scene.text);
  const points: CrashPoint[] = [];
  const counts = new Map<string, number>();
  let victim: SimHost | null = null;
  stage.watch = (process, kind, when) => {
    if (when === "before") {
      counts.set(process.name, (counts.get(process.name) ?? 0) + 1);
      points.push({ process: process.name, call: counts.get(process.name) ?? 0, kind });
    }
    if (!kill || kill.when !== when || process.name !== kill.process || counts.get(process.name) !== kill.call) return;
    stage.watch = () => undefined;
    victim = [...stage.hosts.values()].find((one) => one.process === process) ?? null;
    victim?.killAgent();
    for (const one of stage.controllers) if (one.process === process) one.kill();
  };
  await operator.start(stage.scene.verb, stage.scene.leader);
  const over = () => ["ended", "paused"].includes((operator.open?.run ?? operator.run)?.status.is ?? "");
  await stage.someoneLeads();
  // If it was killed before the run was journalled, there is none. The person requests it again, once the first plan has been refused.
  if (!(await stage.clock.until(() => operator.run !== null, PLANS_WITHIN_MS)))
    await operator.start(stage.scene.verb, stage.scene.leader);
  await stage.clock.until(over, ENDS_WITHIN_MS);
  judgePause(stage, operator, victim);
  const paused = await answerPause(operator);
  if (paused !== null) await stage.clock.until(over, ENDS_WITHIN_MS);
  const { status } = operator.run ?? {};
  const ended = status?.is === "ended" ? status.how : (status?.is ?? "no run");
  return {
    points,
    faults: [...stage.witness.faults, ...stage.world.harms.map(({ harm, message }) => `${harm}: ${message}`)],
    ended,
    paused,
  };
}

/** Only the death of that node's own agent explains a pause. */
function judgePause({ witness, hosts, scene }: Stage, { run }: Operator, victim: SimHost | null): void {
  if (run?.status.is !== "paused") return;
  const { node, reason } = run.status;
  if (
    node &&
    hosts.get(scene.hosts[node] ?? "") === victim &&
    reason.includes("was interrupted, its effect is unknown")
  )
    witness.excuse("command-interrupted", { node, run: run.id, cause: reason });
  else witness.fault(`paused: ${reason}`);
}

/** The person reads why the run is paused, and retries the command that may or may not have run. Null if the run was not paused. */
async function answerPause(operator: Operator): Promise<string | null> {
  const { status } = operator.run ?? {};
  if (status?.is !== "paused") return null;
  if (status.node) await operator.ask({ do: "retry", who: "a person", node: status.node });
  return status.reason;
}
