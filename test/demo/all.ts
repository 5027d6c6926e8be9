/**
 * `npm run demo -- --all`: three products under one controller, stopped and started in the order of their needs.
 */
import { fileURLToPath } from "node:url";
import { follow } from "../../controller/cli/client/follow.ts";
import { type FleetSession, openSession } from "../../controller/cli/client/session.ts";
import { untilLeading } from "../../controller/cli/rehearsal/run-rehearsal.ts";
import type { Assessment } from "../../controller/rehearsal/judge.ts";
import type { StagedCluster } from "../../controller/rehearsal/scenes.ts";
import { type Stage, setStage } from "../../controller/rehearsal/stage.ts";
import { systemClock } from "../../shared/clock.ts";
import { loadCluster } from "../../shared/cluster/load-cluster.ts";
import { BUNDLED_PRODUCTS } from "../../shared/config/parts.ts";
import { silentLogger } from "../../shared/log.ts";
import { loadProducts } from "../../shared/products/load-products.ts";
import type { Order } from "../../shared/wire/generated/muster/controller/v1/Order.ts";
import { heading, say, sayUnder, stopwatch } from "./screen.ts";

const SPEED = 40;
const NAMES = ["bi", "wh", "oc"] as const;
/** The stop that the demo shows, then a start of everything. */
const VERBS = ["stop", "start"] as const;

/** What does not hold. */
export async function allThree(signal: AbortSignal): Promise<string[]> {
  heading(1, 1, "Three products, one order: bi (AtScale) reads wh (SingleStore); oc (Ocient) stands alone", SPEED);
  const [first, ...beside] = clusters();
  if (!first) throw new TypeError("no clusters");
  await using stage = await setStage({ ...first, beside, speed: SPEED, seed: 1, log: silentLogger(), signal });
  const session = openSession(stage.address, undefined);
  try {
    for (const name of NAMES) await untilLeading(session, name, systemClock, signal);
    const ended: string[] = [];
    for (const verb of VERBS) ended.push(await carriedOut(session, verb, signal));
    return [...ended.filter((problem) => problem !== ""), ...(await judged(stage))];
  } finally {
    session.close();
  }
}

function clusters(): StagedCluster[] {
  const { definitions } = loadProducts([BUNDLED_PRODUCTS]);
  return NAMES.map((name) => {
    const file = fileURLToPath(new URL(`../../docs/examples/fleet/${name}.yaml`, import.meta.url));
    const { cluster, definition, text } = loadCluster(file, definitions);
    return { cluster, definition, text, start: "up", faults: [], boundNodes: {} };
  });
}

/** Empty if it was carried out completely. */
async function carriedOut(session: FleetSession, verb: string, signal: AbortSignal): Promise<string> {
  const leader = "";
  const options = { overrides: [], without: [], leader };
  const asked = { all: true, verb, options, who: "demo", reason: "demo" };
  await untilSeen(session, verb, signal);
  const { order: job, plan } = await session.call("StartOrder", asked);
  const steps = (plan?.steps ?? []).map(({ cluster, after }) => (after.length > 0 ? `then ${cluster}` : cluster));
  say("");
  sayUnder(`$ muster ${verb} --all     `, `in this order: ${steps.join(", ")}`);
  for (const { refused, cluster } of plan?.plans ?? [])
    for (const { rule, message } of refused) sayUnder("REFUSED ", `${cluster}: ${rule}: ${message}`);
  if (!job) return `${verb} --all was refused`;
  const last = await watched(session, job, signal);
  return last.state === "done" ? "" : `${verb} --all ended ${last.state}: ${last.sentence || last.verdict}`;
}

/** Before the first plan every agent must have sent a heartbeat, because a plan with an unknown host is refused. */
async function untilSeen(session: FleetSession, verb: string, signal: AbortSignal): Promise<void> {
  const wanted = verb === "stop" ? "up" : "stopped";
  while (!signal.aborted) {
    const { clusters: all } = await session.call("GetStatus", {});
    if (all.every(({ state }) => state === wanted)) return;
    await systemClock.sleep(200, signal).catch(() => undefined);
  }
}

async function watched(session: FleetSession, first: Order, signal: AbortSignal): Promise<Order> {
  const narrate = jobNarrator(stopwatch());
  let last = first;
  const isLast = ({ state }: Order) => state !== "running";
  const open = (aborted: AbortSignal) => session.watch("WatchOrder", { order: first.id }, aborted);
  for await (const seen of follow({ open, isLast, known: true, clock: systemClock, signal })) {
    if (seen.is === "away") continue;
    last = seen.view;
    narrate(last);
  }
  return last;
}

async function judged(stage: Stage): Promise<string[]> {
  const judgements = await Promise.all(NAMES.map(async (name) => [name, await stage.judge(name)] as const));
  return allVerdict(new Map(judgements), { reader: "bi", read: "wh" });
}

interface Reading {
  readonly reader: string;
  readonly read: string;
}

/**
 * Evaluates the order over three products, from the simulators' own files alone.
 * Prints the result; returns what does not hold.
 */
function allVerdict(judgements: ReadonlyMap<string, Assessment>, reading: Reading): string[] {
  say("");
  say("Recorded by the simulators, independently of Muster:");
  const problems = [...judgements].flatMap(([name, { commands, harm, twice, files }]) => {
    const begun = commands.filter(({ event }) => event === "began").length;
    const harmed = harm.map(({ message }) => message).join("; ");
    sayUnder(
      `  ${name.padEnd(4)}`,
      `${begun} commands, run twice ${twice.length}, harm ${harmed || "none"} (${files.harm})`,
    );
    return [
      ...(begun > 0 ? [] : [`${name}: nothing was done`]),
      ...(twice.length > 0 ? [`${name}: run twice: ${twice.join(", ")}`] : []),
      ...(harm.length > 0 ? [`${name}: harm: ${harmed}`] : []),
    ];
  });
  const apart = stoppedBefore(judgements, reading);
  sayUnder(
    "  ",
    apart ??
      `${reading.read} was not touched before ${reading.reader}'s last command had ended, and ${reading.reader} not started before ${reading.read}'s had`,
  );
  return [...problems, ...(apart === null ? [] : [apart])];
}

/** Null unless the first cluster's stop ended before the second's first command, and its start began after the second's last. */
function stoppedBefore(judgements: ReadonlyMap<string, Assessment>, { reader, read }: Reading): string | null {
  const times = (name: string, event: "began" | "ended") =>
    (judgements.get(name)?.commands ?? []).filter((one) => one.event === event).map(({ at }) => Date.parse(at));
  const firstOfRead = Math.min(...times(read, "began"));
  const lastOfRead = Math.max(...times(read, "ended"));
  const within = times(reader, "began").filter((at) => at >= firstOfRead && at <= lastOfRead);
  const behind = times(reader, "ended").filter((at) => at > firstOfRead && at < lastOfRead);
  if (times(reader, "began").length === 0 || times(read, "began").length === 0) return "nothing was done";
  return within.length === 0 && behind.length === 0
    ? null
    : `a command of ${reader} ran while ${read} was being stopped, down or started`;
}

/**
 * Prints an order of several clusters as it progresses, one line whenever a cluster's state or phase changes.
 * Called with each state of the order.
 */
function jobNarrator(time: () => string): (job: Order) => void {
  const told = new Map<string, string>();
  return (job) => {
    for (const { cluster, verb, state, runPhase, runPhases, sentence } of job.steps) {
      const phase = state === "running" ? ` ${runPhase}/${runPhases}` : "";
      const now = `${verb} ${cluster} ${state}${phase}`;
      if (told.get(`${verb} ${cluster}`) === now) continue;
      told.set(`${verb} ${cluster}`, now);
      const why = state === "waiting" || state === "done" ? `: ${sentence}` : "";
      sayUnder(`${time()}${cluster.padEnd(4)}`, `${verb} ${state}${phase}${why}`);
    }
  };
}
