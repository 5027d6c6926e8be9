/**
 * Estimates from earlier stops how long a stop of several clusters takes, whether it fits a deadline, and which shortcuts it needs. Probes
 * nothing. Pure.
 */
import type { Cluster } from "../../../shared/cluster/cluster.ts";
import { isEnabledHere } from "../../../shared/definition/feature-flags.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { inTwoUnits } from "../../../shared/duration-text.ts";
import { allNeedsOf, type Needs, needsOf } from "../../cluster/related/needs.ts";
import type { RunSummary } from "../../cluster/run/earlier/summarize-run.ts";
import { RUNS_COUNTED } from "../../cluster/run/earlier/typical-duration.ts";
import { listed } from "../../cluster/run/model/truncate-evidence.ts";
import type { ClusterTiming, Shortcut } from "../../store/jobs/job-events.ts";
import type { Forecast } from "../engine/planned-job.ts";

/** The time assumed for planning a run, which the journal does not show. */
const PLANNING_MS = 2_000;
/** The time assumed for powering off the hosts once their nodes have stopped. */
const POWER_OFF_MS = 60_000;

interface DefinedCluster {
  readonly cluster: Cluster;
  readonly definition: Definition;
}

interface StopEstimate {
  readonly fullMs: number | null;
  readonly shortestMs: number | null;
  readonly unmeasured: readonly string[];
  readonly clusters: Readonly<Record<string, ClusterTiming>>;
  /** Returns the duration of the whole stop, given that of each cluster. Null if one of them is unknown. */
  readonly sum: (durationOf: (timing: Measured) => number | null) => number | null;
}

type Measured = Pick<ClusterTiming, "shortcuts" | "fullMs" | "shortestMs"> & { readonly name: string };

interface StopScope {
  /** The needs among all clusters of the fleet. Pass them if only some of the clusters are estimated. */
  readonly needs?: Needs;
  /** Options that the caller has set: no shortcut changes them. */
  readonly fixed?: readonly string[];
  /** Clusters that are stopped already. */
  readonly stopped?: readonly string[];
}

/** Estimates the stop in full and with every shortcut. A duration is null if no comparable stop is on record. */
export function estimateStop(
  known: readonly DefinedCluster[],
  runsOf: (cluster: string) => readonly RunSummary[],
  powersOff = false,
  { needs = needsOf(known.map(({ cluster }) => cluster)), fixed = [], stopped = [] }: StopScope = {},
): StopEstimate {
  const measured = known.map((one): Measured => {
    const { name } = one.cluster;
    if (stopped.includes(name)) return { name, shortcuts: [], fullMs: PLANNING_MS, shortestMs: PLANNING_MS };
    const [shortcuts, runs] = [listShortcuts(one, fixed), runsOf(name)];
    const fullMs = measureStop(one, {}, runs);
    return { name, shortcuts, fullMs, shortestMs: measureStop(one, mergeFlags(shortcuts), runs) ?? fullMs };
  });
  const below = new Map(measured.map(({ name }) => [name, allNeedsOf(needs, name)]));
  const isAbove = (a: Measured, b: Measured) => below.get(a.name)?.has(b.name) === true;
  // A dependent needs more clusters than any cluster that it needs.
  const bottomUp = measured.toSorted((a, b) => (below.get(a.name)?.size ?? 0) - (below.get(b.name)?.size ?? 0));
  const lastMs = powersOff ? POWER_OFF_MS : 0;
  const before = sumChains(
    bottomUp.toReversed(),
    (a, b) => isAbove(b, a),
    ({ fullMs }) => fullMs,
  );
  const afterFull = sumChains(bottomUp, isAbove, ({ fullMs }) => fullMs);
  const after = sumChains(bottomUp, isAbove, ({ shortestMs }) => shortestMs);
  const sum: StopEstimate["sum"] = (durationOf) => {
    const chains = [...sumChains(bottomUp, isAbove, durationOf)];
    return add(findLongest(chains.map(([one, ms]) => add(ms, durationOf(one)))), lastMs);
  };
  const timings = measured.map((one) => {
    const { name, ...timing } = one;
    const chainMs = add(before.get(one), one.fullMs, afterFull.get(one), lastMs);
    return [name, { ...timing, afterMs: add(after.get(one), lastMs), chainMs }] as const;
  });
  return {
    fullMs: sum(({ fullMs }) => fullMs),
    shortestMs: sum(({ shortestMs }) => shortestMs),
    unmeasured: measured.flatMap(({ name, shortestMs }) => (shortestMs === null ? name : [])),
    clusters: Object.fromEntries(timings),
    sum,
  };
}

/** Whether the full stops in a cluster's longest chain would miss the deadline. An unknown duration counts as missing it. */
export const needsShortcuts = (timing: ClusterTiming | undefined, withinMs: number): boolean =>
  (timing?.chainMs ?? Number.POSITIVE_INFINITY) > withinMs;

export const mergeFlags = (shortcuts: readonly Shortcut[]): Record<string, boolean> =>
  Object.fromEntries(shortcuts.flatMap(({ set }) => Object.entries(set)));

/** Lists the rules that a shortcut overrides, without the `:NODE` that may follow a rule. */
export const listOverriddenRules = ({ overrides }: Shortcut): string[] =>
  overrides.map((one) => one.replace(/:.*/, ""));

/** Lists the shortcuts that change something for this cluster, and that change none of the `fixed` options. */
function listShortcuts({ cluster, definition }: DefinedCluster, fixed: readonly string[]): Shortcut[] {
  const mayApply = (rule: string): boolean => {
    const { when } = definition.rules[rule] ?? {};
    return !when || Boolean(cluster.options[when]) || fixed.includes(when);
  };
  return Object.entries(definition.shortcuts ?? {}).flatMap(([name, { role, ...shortcut }]) => {
    const suffixes = role ? cluster.nodes.flatMap((node) => (node.roles.includes(role) ? `:${node.name}` : [])) : [""];
    const overrides = shortcut.overrides.filter(mayApply).flatMap((rule) => suffixes.map((suffix) => rule + suffix));
    const changed = Object.keys(shortcut.set).filter((flag) => cluster.options[flag] !== shortcut.set[flag]);
    const applies = changed.length + overrides.length > 0 && !changed.some((flag) => fixed.includes(flag));
    return applies ? { name, ...shortcut, overrides } : [];
  });
}

/**
 * Estimates a cluster's stop with the options in `set`. It takes the slowest of the last stops that did all the work of this one, less the
 * phases that this one leaves out. Null if there was no such stop.
 */
function measureStop(
  { cluster, definition }: DefinedCluster,
  set: Readonly<Record<string, boolean>>,
  runs: readonly RunSummary[],
): number | null {
  const procedure = definition.procedures.stop;
  const phases = procedure && "phases" in procedure ? procedure.phases : [];
  const options = { ...cluster.options, ...set };
  const wanted = phases.filter((phase) => isEnabledHere(definition, phase, options));
  const untaken = Object.values(definition.shortcuts ?? {})
    .flatMap((shortcut) => Object.entries(shortcut.set))
    .filter(([flag, value]) => options[flag] !== value);
  const spans = runs
    .toSorted((a, b) => b.startedAtMs - a.startedAtMs)
    .flatMap(({ stop }) => {
      if (!stop?.whole || stop.whole.nodes !== cluster.nodes.length) return [];
      const { flags, whole } = stop;
      const done = phases.filter((phase) => isEnabledHere(definition, phase, flags));
      if (wanted.some((phase) => !done.includes(phase)) || untaken.some(([flag, value]) => flags[flag] === value))
        return [];
      const leftOut = done.filter(({ phase }) => !wanted.some((one) => one.phase === phase)).map(({ phase }) => phase);
      return whole.phases.reduce((total, [name, ms]) => total + (leftOut.includes(name) ? 0 : ms), PLANNING_MS);
    });
  return spans.length === 0 ? null : Math.max(...spans.slice(0, RUNS_COUNTED));
}

/** For each cluster, returns the duration of the longest chain of linked clusters that come before it in `sorted`. */
function sumChains(
  sorted: readonly Measured[],
  isLinked: (one: Measured, other: Measured) => boolean,
  durationOf: (one: Measured) => number | null,
): Map<Measured, number | null> {
  const chains = new Map<Measured, number | null>();
  for (const one of sorted) {
    const linked = [...chains].filter(([other]) => isLinked(one, other));
    chains.set(one, findLongest(linked.map(([other, ms]) => add(ms, durationOf(other)))));
  }
  return chains;
}

const add = (...spans: (number | null | undefined)[]): number | null =>
  spans.every((ms) => typeof ms === "number") ? spans.reduce((a, b) => a + b, 0) : null;

const findLongest = (spans: (number | null)[]): number | null =>
  spans.every((ms) => ms !== null) ? Math.max(0, ...spans) : null;

/**
 * Says whether the stop fits in `withinMs`, and which shortcuts it takes. `held` lists the clusters that cannot begin now. `overrides` says
 * whether a cluster's plan passes only because the given rule is overridden.
 */
export function forecastStop(
  { clusters, unmeasured, sum }: StopEstimate,
  withinMs: number,
  held: Forecast["held"],
  overrides: (cluster: string, rule: string) => boolean,
): Forecast {
  const isShort = (name: string) => needsShortcuts(clusters[name], withinMs);

  const leastMs = sum(({ name, fullMs, shortestMs }) => (isShort(name) ? shortestMs : fullMs) ?? 0) ?? 0;
  const doubts = [
    ...(unmeasured.length > 0 ? [`no comparable stop or restart of ${listed(unmeasured)} is on record`] : []),
    ...(held.length > 0 ? [`${listed(held.map(({ cluster }) => cluster))} cannot begin now`] : []),
  ];
  const verdict = leastMs > withinMs ? "does-not-fit" : doubts.length > 0 ? "unknown" : "fits";
  const limit = inTwoUnits(withinMs);
  const hosts = sum(() => 0) ? `, with ${inTwoUnits(POWER_OFF_MS)} assumed for the power-off` : "";
  const takes = `by the slowest recent stops it takes ${doubts.length > 0 ? "at least " : ""}${inTwoUnits(leastMs)}${hosts}`;
  const sentence = {
    fits: `FITS in ${limit}: ${takes}.`,
    "does-not-fit": `DOES NOT FIT in ${limit}: ${takes}.`,
    unknown: `UNKNOWN whether it fits in ${limit}: ${doubts.join("; ")}.`,
  }[verdict];
  const shortcuts = Object.entries(clusters).flatMap(([cluster, timing]) =>
    timing.shortcuts.map((shortcut) => {
      const { name, cost } = shortcut;
      const rules = listOverriddenRules(shortcut);
      const taken = rules.length > 0 ? rules.some((rule) => overrides(cluster, rule)) : isShort(cluster);
      return { cluster, name, cost, taken };
    }),
  );
  return { withinMs, verdict, expectedMs: doubts.length > 0 ? null : leastMs, sentence, shortcuts, held };
}

export const describeForecast = ({ sentence, shortcuts, held }: Forecast): string[] => [
  sentence,
  ...shortcuts.map(
    ({ cluster, name, cost, taken }) =>
      `${cluster} takes the shortcut ${name}${taken ? "" : " only if needed"}: ${cost}.`,
  ),
  ...held.map(({ cluster, reason }) => `${cluster} cannot begin now: ${reason}.`),
  "At the deadline nothing is killed: stops in progress continue, and stuck ones are abandoned and reported.",
];
