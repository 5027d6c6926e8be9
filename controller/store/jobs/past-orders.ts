/** What later decisions need of the orders that have ended. It grows with the fleet, never with its history. Pure. */

import { LIMITS } from "../../../shared/limits.ts";
import { memoizeLast } from "../../../shared/memoize-last.ts";
import type { Verb } from "../../../shared/verbs.ts";
import { median, RUNS_COUNTED } from "../../cluster/run/earlier/typical-duration.ts";
import { numberOf } from "../../journal/chain.ts";
import {
  findCommand,
  type HostCommand,
  isPower,
  isRun,
  type Order,
  type OrderStep,
  type PowerStep,
  pickSteps,
  type Unit,
} from "./order.ts";

/** A longer time between two steps was a pause, not planning. */
const LONGEST_GAP_MS = 60_000;

/** Of one verb and set of clusters. Drains of ever other groups of hosts would otherwise add samples without end. */
const MOST_SAMPLES = RUNS_COUNTED * LIMITS.hostsPerOrder;

/** A unit, or a step on a host, that was finished without a person. `order`: its number. */
interface UnitSample {
  readonly order: number;
  readonly unit: string;
  readonly ms: number;
}

interface HostTrace {
  /** The newest command that may have changed its power. */
  readonly switched: HostCommand | null;
}

/** An order has switched a host on or off. `boot`: the host's boot id when that was planned. */
export interface PowerSwitch extends Pick<PowerStep, "verb" | "boot"> {
  readonly who: string;
  readonly job: string;
  readonly sinceMs: number;
}

export interface PastOrders {
  /** By verb and clusters, newest first. */
  readonly samples: Map<string, readonly UnitSample[]>;
  readonly hosts: Map<string, HostTrace>;
  /** By host: that of the newest order. */
  readonly switches: Map<string, PowerSwitch>;
}

export const readOrderNumber = (id: string): number => numberOf(id).number ?? 0;

/** Call it once, when the order has ended. */
export function learnFromOrder({ samples, hosts, switches }: PastOrders, order: Order): void {
  noteSwitches(switches, order);
  for (const [group, added] of [...measureUnits(order), ...sampleSteps(order)]) {
    const counts = new Map<string, number>();
    const kept = sortSamples([...added, ...(samples.get(group) ?? [])]).filter(({ unit }) => {
      counts.set(unit, (counts.get(unit) ?? 0) + 1);
      return (counts.get(unit) ?? 0) <= RUNS_COUNTED;
    });
    samples.set(group, kept.slice(0, MOST_SAMPLES));
  }
  for (const step of order.steps)
    if (step.kind !== "run" && step.work && !step.asks) hosts.set(step.host, traceStep(hosts.get(step.host), step));
}

/** By host: how all orders, open ones too, have last switched it. */
export function listSwitches(past: PastOrders, openOrders: readonly Order[]): ReadonlyMap<string, PowerSwitch> {
  const switches = new Map(past.switches);
  for (const order of openOrders) noteSwitches(switches, order);
  return switches;
}

function noteSwitches(switches: Map<string, PowerSwitch>, order: Order): void {
  for (const step of order.steps) {
    if (!isPower(step) || !hasTakenEffect(order, step)) continue;
    const { host, verb, boot, work } = step;
    const known = switches.get(host);
    if (known && readOrderNumber(known.job) > readOrderNumber(order.id)) continue;
    const sinceMs = work?.startedAtMs ?? order.lastAtMs;
    switches.set(host, { verb, ...(boot && { boot }), who: order.who, job: order.id, sinceMs });
  }
}

/** A host counts as off while the job that switches it on is still waiting for its boot. */
function hasTakenEffect({ life }: Order, { verb, work, last }: PowerStep): boolean {
  if (verb === "power-on") return work !== null && life.is !== "running";
  // The host that runs Muster itself is told to shut down after the job has ended.
  return work !== null || (Boolean(last) && life.is === "ended" && life.how === "done");
}

/** What all orders, open ones too, have last done to a host. */
export function traceHost(past: PastOrders, openOrders: readonly Order[], host: string): HostTrace | undefined {
  let trace = past.hosts.get(host);
  for (const order of openOrders.toReversed())
    for (const step of order.steps)
      if (step.kind !== "run" && step.host === host && step.work && !step.asks) trace = traceStep(trace, step);
  return trace;
}

function traceStep(before: HostTrace | undefined, step: OrderStep): HostTrace {
  const command = findCommand(step);
  const hasFailed = command?.life.is === "ended" && command.life.how === "failed";
  const isSwitch = command && step.kind === "power" && command.action !== "await-agent" && !hasFailed;
  const earlier = before?.switched ?? null;
  const switched = isSwitch && command.startedAtMs >= (earlier?.startedAtMs ?? 0) ? command : earlier;
  return { switched };
}

/** The longer of the unit's own median and that of this order so far, whose patch may be larger than last month's. */
export function estimateUnit(
  { id, verb }: Pick<Order, "id" | "verb">,
  unit: Unit,
  past: PastOrders,
  openOrders: readonly Order[],
): number | null {
  const group = nameGroup(verb, unit);
  const ofOpen = openOrders.flatMap((order) => (order.verb === verb && measureUnits(order).get(group)) || []);
  const samples = sortSamples([...ofOpen, ...(past.samples.get(group) ?? [])]);
  const findMedian = (matches: (sample: UnitSample) => boolean): number | null =>
    median(
      samples
        .filter(matches)
        .slice(0, RUNS_COUNTED)
        .map(({ ms }) => ms),
    );
  const earlier = findMedian((sample) => sample.unit === unit.name) ?? findMedian(() => true);
  return earlier === null ? null : Math.max(earlier, findMedian((sample) => sample.order === readOrderNumber(id)) ?? 0);
}

const nameGroup = (verb: Verb, { clusters }: Unit): string => `${verb} ${clusters.join()}`;
const sortSamples = (samples: UnitSample[]): UnitSample[] => samples.sort((a, b) => b.order - a.order);

const measureUnits = memoizeLast((order: Order): ReadonlyMap<string, readonly UnitSample[]> => {
  const groups = new Map<string, UnitSample[]>();
  for (const unit of order.units) {
    const ms = measureSteps(pickSteps(order, unit.steps).filter(({ state }) => state !== "unneeded"));
    const group = nameGroup(order.verb, unit);
    if (ms !== null)
      groups.set(group, [{ order: readOrderNumber(order.id), unit: unit.name, ms }, ...(groups.get(group) ?? [])]);
  }
  return groups;
});

/** Null unless all are done without a pause. */
function measureSteps(steps: readonly OrderStep[]): number | null {
  const spans = steps.flatMap(({ work }) => {
    if (work?.life.is !== "ended" || work.life.how !== "done") return [];
    const [fromMs, toMs] = [work.startedAtMs, work.life.atMs];
    const hasPaused = "pauses" in work ? work.pauses > 0 : "withinMs" in work && toMs - fromMs > work.withinMs;
    return hasPaused || toMs < fromMs ? [] : { fromMs, toMs };
  });
  if (spans.length === 0 || spans.length < steps.length) return null;
  spans.sort((a, b) => a.fromMs - b.fromMs);
  let [ms, atMs] = [0, spans[0]?.fromMs ?? 0];
  for (const { fromMs, toMs } of spans) {
    ms += Math.max(0, toMs - Math.max(atMs, fromMs - LONGEST_GAP_MS));
    atMs = Math.max(atMs, toMs);
  }
  return ms;
}

interface StepTime {
  readonly step: OrderStep;
  /** With `preparedMs`. */
  readonly ms: number;
  /** Since the last step has ended: planning, and waiting for the nodes of hosts that have just booted. */
  readonly preparedMs: number;
}

/** Of the steps that are done without a pause. */
export const measureStepTimes = memoizeLast((order: Order): readonly StepTime[] => {
  const ends = order.steps.flatMap(({ work }) => (work?.life.is === "ended" ? work.life.atMs : []));
  const newestFirst = [order.startedAtMs, ...ends].sort((a, b) => b - a);
  const begun = order.steps.toSorted((a, b) => (a.work?.startedAtMs ?? 0) - (b.work?.startedAtMs ?? 0));
  const mayHaveRested =
    order.resumedAtMs > 0 || order.options.inWindow || order.steps.some(({ state }) => state === "skipped");
  let freeAtMs = order.startedAtMs;
  return begun.flatMap((step) => {
    const ownMs = step.state === "done" ? measureSteps([step]) : null;
    if (ownMs === null || !step.work) return [];
    const { startedAtMs } = step.work;
    while ((newestFirst.at(-1) ?? Number.POSITIVE_INFINITY) <= startedAtMs) freeAtMs = newestFirst.pop() ?? 0;
    const gapMs = startedAtMs - freeAtMs;
    // A stagger is added when the steps are scheduled.
    const isStaggered = step.kind === "command" && step.staggerMs !== undefined;
    const preparedMs = gapMs < 0 || isStaggered || (mayHaveRested && gapMs > LONGEST_GAP_MS) ? 0 : gapMs;
    return { step, ms: preparedMs + ownMs, preparedMs };
  });
});

/** Of a run only its preparation: the runs have a history of their own. */
function sampleSteps(order: Order): Map<string, UnitSample[]> {
  const groups = nameStepGroups(order.units);
  const samples = measureStepTimes(order).map(({ step, ms, preparedMs }) => ({
    group: groups(step),
    sample: { order: readOrderNumber(order.id), unit: step.host ?? "", ms: isRun(step) ? preparedMs : ms },
  }));
  const byGroup = Map.groupBy(samples, ({ group }) => group);
  return new Map([...byGroup].map(([group, own]) => [group, own.map(({ sample }) => sample)]));
}

/** The median of a step's command, or of the preparation of its run: on its own host, or else on those of the same clusters. */
export function readStepHistory({ samples }: PastOrders, units: readonly Unit[]): (step: OrderStep) => number | null {
  const groups = nameStepGroups(units);
  const findMedian = (some: readonly UnitSample[]) => median(some.slice(0, RUNS_COUNTED).map(({ ms }) => ms));
  return (step) => {
    const all = samples.get(groups(step)) ?? [];
    return findMedian(groupByUnit(all).get(step.host ?? "") ?? all);
  };
}

const groupByUnit = memoizeLast((samples: readonly UnitSample[]) => Map.groupBy(samples, ({ unit }) => unit));

function nameStepGroups(units: readonly Unit[]): (step: OrderStep) => string {
  const clusters = new Map(units.flatMap((unit) => unit.steps.map((index) => [index, unit.clusters] as const)));
  return (step) => {
    if (isRun(step)) return `step ${step.verb} ${step.cluster}`;
    return `step ${step.verb} ${(step.kind === "power" ? step.clusters : clusters.get(step.index))?.join()}`;
  };
}
