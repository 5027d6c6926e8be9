/** The units of an order: groups of steps that are finished once begun. An order rests only between them. Pure. */
import { memoizeLast } from "../../../shared/memoize-last.ts";
import type { Plan } from "../../plan/plan-types.ts";
import { isDisruptive } from "../../windows/window-rule.ts";
import type { Order } from "../order.ts";
import type { SequencedStep } from "../sequence.ts";

export interface Unit {
  readonly name: string;
  /** Indexes in the order. */
  readonly steps: readonly number[];
  /** Those in which it has a run. */
  readonly clusters: readonly string[];
  /** Those that it takes as a whole. */
  readonly hosts: readonly string[];
}

export const waitsForWindows = ({ verb, options }: { readonly verb: string } & Pick<Order, "options">): boolean =>
  options.inWindow === true && isDisruptive(verb);

/** Steps that name no unit form one with all that they wait for: clusters that need each other go down and up together. */
export const listUnits = memoizeLast((steps: readonly SequencedStep[]): readonly Unit[] => {
  let names: string[] = [];
  for (const { unit, cluster: own, host, after } of steps) {
    const cluster = own || `host ${host}`;
    if (unit === undefined) {
      const joined = after.map((i) => names[i]);
      names = names.map((name) => (joined.includes(name) ? cluster : name));
    }
    names.push(unit ?? cluster);
  }
  return [...Map.groupBy(steps.keys(), (i) => names[i] ?? "")].map(([name, indexes]) => ({
    name,
    steps: indexes,
    clusters: [...new Set(indexes.flatMap((i) => steps[i]?.cluster || []))].sort(),
    hosts: [
      ...new Set(
        indexes.flatMap((i) =>
          steps[i]?.verb === "roll" && !steps[i]?.clusters ? [] : (steps[i]?.host?.split(", ") ?? []),
        ),
      ),
    ],
  }));
});

/** Cuts a roll into runs wherever no node is under way. */
export function sequenceRoll({ cluster, phases, nodes: planned, neighbours }: Plan): SequencedStep[] {
  const hosts = new Map(planned.map(({ node, host }) => [node, host]));
  const acted = phases.flatMap(({ kind, nodes, already }) => (kind === "act" ? [[...nodes, ...already]] : []));
  const lastPhase = new Map(acted.flatMap((nodes, i) => nodes.map((node) => [node, i] as const)));
  const steps: SequencedStep[] = [];
  let nodes: string[] = [];
  for (const [i, more] of acted.entries()) {
    nodes = [...new Set([...nodes, ...more])];
    if (nodes.length === 0 || nodes.some((node) => (lastPhase.get(node) ?? 0) > i)) continue;
    const after = steps.length === 0 ? [] : [steps.length - 1];
    const host = [...new Set(nodes.map((node) => hosts.get(node)))].join(", ");
    const shared = neighbours && { clusters: [cluster, ...neighbours] };
    steps.push({ cluster, verb: "roll", host, nodes, ...shared, unit: nodes.join(", "), opens: true, after });
    nodes = [];
  }
  return steps;
}
