/**
 * Puts the clusters of an order in sequence. Dependents stop before the clusters they read from, and start after them.
 * Unrelated clusters run in parallel. Pure.
 */
import type { HostAction } from "../../shared/config/patching.ts";
import type { Procedure } from "../../shared/definition/procedures.ts";
import { MusterError } from "../../shared/errors.ts";
import { allNeedsOf, cycleText, cycleThrough, type Needs } from "./needs.ts";

/** Those that an order can carry out over several clusters. */
export const ORDER_VERBS = ["stop", "start", "restart"] as const satisfies readonly Procedure[];
export type OrderVerb = (typeof ORDER_VERBS)[number];

export interface SequencedStep {
  /** Empty for a command on a host. Every other step is a run. */
  readonly cluster: string;
  readonly verb: OrderVerb | HostAction | "power-on" | "roll" | "drain" | "return";
  readonly host?: string;
  /** The run acts only on these. */
  readonly nodes?: readonly string[];
  /** Of a command, as planned. For display: the host decides what runs. */
  readonly argv?: readonly string[];
  /** Rules that its run goes against, besides those of the order. */
  readonly overrides?: readonly string[];
  /** Of a power step: all with a node on its host. Of a roll that reboots shared hosts: all on those. */
  readonly clusters?: readonly string[];
  /** Of a power step: the host's boot id when it was planned. No later boot is powered off. */
  readonly boot?: string;
  /** Of a power-off: why the host gets no command. */
  readonly leftOn?: string;
  /** Of a power-off: a controller or NATS runs there. */
  readonly last?: boolean;
  /** Of a power-on: earlier hosts that hold the newest copy of one of its clusters. */
  readonly leaderHosts?: readonly string[];
  /** Shared by the steps that lead from whole clusters to whole clusters: those of one host, or of one outage. */
  readonly unit?: string;
  /** The first step of its unit. */
  readonly opens?: boolean;
  /** On the first step of a unit that waits for a window: how long earlier runs suggest that the unit takes. */
  readonly usualMs?: number;
  /** No other unit may be under way beside the one that it opens. */
  readonly alone?: boolean;
  /** Indexes of earlier steps that must be done before this one starts. */
  readonly after: readonly number[];
}

/** The steps, sorted so that they could run one by one. Throws needs-cycle. */
export function sequenceClusters(verb: OrderVerb, names: readonly string[], needs: Needs): SequencedStep[] {
  const cycle = cycleThrough(needs, names);
  if (cycle) throw new MusterError("needs-cycle", `dependency cycle: ${cycleText(cycle)}`);
  const stopping = dependentsFirst([...new Set(names)], needs);
  switch (verb) {
    case "stop":
      return stops(stopping, needs);
    case "start":
      return starts(stopping.toReversed(), needs, []);
    case "restart":
      return restarts(stopping, needs);
  }
}

/** A cluster without relations to the others restarts by its own procedure. The others stop, then start. */
function restarts(stopping: readonly string[], needs: Needs): SequencedStep[] {
  const alone = stopping.filter((name) => !stopping.some((other) => related(needs, name, other)));
  const together = stopping.filter((name) => !alone.includes(name));
  const down = stops(together, needs);
  const up = starts(together.toReversed(), needs, down);
  return [...down, ...up, ...alone.map((cluster) => ({ cluster, verb: "restart" as const, after: [] }))];
}

function stops(stopping: readonly string[], needs: Needs): SequencedStep[] {
  return stopping.map((cluster) => {
    const readers = stopping.filter((other) => allNeedsOf(needs, other).has(cluster));
    const last = nearest(readers, (reader, between) => allNeedsOf(needs, reader).has(between));
    return { cluster, verb: "stop", after: last.map((reader) => stopping.indexOf(reader)) };
  });
}

/** `down`: the stop steps. Each start waits for the stop of its own cluster. */
function starts(starting: readonly string[], needs: Needs, down: readonly SequencedStep[]): SequencedStep[] {
  return starting.map((cluster) => {
    const needed = starting.filter((other) => allNeedsOf(needs, cluster).has(other));
    const last = nearest(needed, (far, between) => allNeedsOf(needs, between).has(far));
    const own = down.findIndex((step) => step.cluster === cluster);
    return {
      cluster,
      verb: "start",
      after: [...(own < 0 ? [] : [own]), ...last.map((other) => down.length + starting.indexOf(other))],
    };
  });
}

/** Removes names that another of them already waits for. */
const nearest = (names: readonly string[], isBefore: (name: string, between: string) => boolean) =>
  names.filter((name) => !names.some((between) => between !== name && isBefore(name, between)));

/** By level: clusters without dependents among them first, then as they were named. */
function dependentsFirst(names: readonly string[], needs: Needs): string[] {
  const ordered: string[] = [];
  while (ordered.length < names.length) {
    const left = names.filter((name) => !ordered.includes(name));
    ordered.push(...left.filter((name) => !left.some((other) => allNeedsOf(needs, other).has(name))));
  }
  return ordered;
}

const related = (needs: Needs, a: string, b: string) => allNeedsOf(needs, a).has(b) || allNeedsOf(needs, b).has(a);
