/** Tracks and describes intrusive probes, which open a node's data, for plans and runs. Pure. */
import type { Cluster } from "../../../shared/cluster/cluster.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { isIntrusive, isPending } from "../../../shared/state/intrusive-probe.ts";
import type { ObservationReader } from "../observations/observation-reader.ts";
import type { PlanRequest, Refusal } from "./plan-types.ts";

export interface PendingProbe {
  readonly node: string;
  readonly probe: string;
  readonly reason: string;
  /** False if the probe has not begun. It then begins with the next request for a start. */
  readonly running: boolean;
  /** The probe's deadline. */
  readonly withinMs: number;
}

/** The intrusive probes that a node's state calls for, and that have no result yet. */
export function listPendingProbes(
  cluster: Cluster,
  definition: Definition,
  readObservation: ObservationReader,
  without: readonly string[],
): PendingProbe[] {
  return Object.entries(definition.probes).flatMap(([probe, declared]) => {
    if (!isIntrusive(declared)) return [];
    return cluster.nodes.flatMap(({ name: node }) => {
      const reading = readObservation(node, probe);
      if (reading.seen || without.includes(node)) return [];
      const { reason, code } = reading;
      const running = code === "still-running";
      return isPending(code) ? [{ node, probe, reason, running, withinMs: declared.within }] : [];
    });
  });
}

export function refusePending({ node, reason }: PendingProbe): Refusal {
  return {
    rule: "probe-running",
    message: `${node}: ${reason}`,
    passesWhen: "it has ended: plan again then. It continues on the host, and its result is kept",
    override: null,
  };
}

/** Tells the operator where Muster has opened the data. */
export function warnOfIntrusive({ cluster, definition, readObservation }: PlanRequest): string[] {
  return Object.entries(definition.probes).flatMap(([name, probe]) => {
    if (!isIntrusive(probe)) return [];
    const nodes = cluster.nodes.map((node) => node.name).filter((node) => readObservation(node, name).seen);
    return nodes.length === 0 ? [] : [`The probe ${name} has run on ${nodes.join(", ")}: it ${probe.intrusive}.`];
  });
}
