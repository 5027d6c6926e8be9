/** Predicts the observations of nodes that are about to be stopped. Pure. */

import { goalOf } from "../../../../shared/definition/goals.ts";
import { probeCommand } from "../../../../shared/definition/probe-kind.ts";
import type { Definition, ProbeDefinition } from "../../../../shared/definition/schema.ts";
import { memoizeLast } from "../../../../shared/memoize-last.ts";
import { probesOfCopies } from "../../observations/most-advanced.ts";
import type { ObservationReader, Reading } from "../../observations/observation-reader.ts";
import type { ClusterSnapshot } from "../node-states.ts";
import { probesOn } from "../required-probes.ts";

const NOT_PREDICTED: Reading = { seen: false, why: "not-looked", reason: "it is only known after the stop" };

/**
 * Returns a reader of the observations as they will be after the stop. The unit, ports and processes by which the definition sees a node
 * stopped are shown as gone. Any other probe that a stop may change has no result. The rest, such as files and volumes, stay as they are.
 */
export function predictAfterStop(snapshot: ClusterSnapshot, stopping: ReadonlySet<string>): ObservationReader {
  const { definition, readObservation } = snapshot;
  const { ofStopGoal, changing } = classifyProbes(definition);
  return (node, name) => {
    const reading = readObservation(node, name);
    const probe = definition.probes[name];
    if (!probe || !stopping.has(node) || !changing.has(name)) return reading;
    const value = reading.seen && ofStopGoal.has(name) ? predictValue(probe, reading.value as object) : null;
    return reading.seen && value ? { ...reading, value, id: `${reading.id} stopped` } : NOT_PREDICTED;
  };
}

/** Predicts a probe's value for a stopped node. Null if that does not follow from the kind of probe. */
function predictValue(probe: ProbeDefinition, now: object): object | null {
  if (probeCommand(probe)?.format === "systemctl-show") return { ...now, active: "inactive", sub: "dead", mainPid: 0 };
  if ("processes" in probe) return { ...now, processes: [] };
  if (!("tcp" in probe)) return null;
  const { ports } = now as { readonly ports: readonly { readonly port: number }[] };
  return { ports: ports.map(({ port }) => ({ port, state: "closed" })) };
}

interface ProbeClasses {
  readonly ofStopGoal: ReadonlySet<string>;
  /** The probes whose result a stop may change: those that tell up from stopped, ask the server, or read the position of its data. */
  readonly changing: ReadonlySet<string>;
}

const classifyProbes = memoizeLast((definition: Definition): ProbeClasses => {
  const anyNode = { roles: Object.keys(definition.roles) };
  const listRead = (part: "stop" | "start"): readonly string[] => {
    const goal = definition.conditions[goalOf(definition, part) ?? ""];
    return goal ? probesOn(definition, anyNode, goal) : [];
  };
  const ofBindings = Object.values(definition.bindings).flatMap(({ probe, furthest }) => [
    probe,
    ...(furthest ? probesOfCopies(definition, furthest) : []),
  ]);
  const ofState = new Set([...listRead("stop"), ...listRead("start"), ...ofBindings]);
  const changing = Object.entries(definition.probes).flatMap(([name, probe]) => {
    const asksServer = "http" in probe || "sql" in probe || "replaced" in probe;
    return asksServer || (ofState.has(name) && !("needs" in probe)) ? [name] : [];
  });
  return { ofStopGoal: new Set(listRead("stop")), changing: new Set(changing) };
});
