/** Builds a planned phase: one phase of the definition for its nodes, with all option values filled in. */
import { findNode } from "../../../../shared/cluster/cluster.ts";
import { parseDuration, timeMs } from "../../../../shared/definition/duration.ts";
import { isEnabled } from "../../../../shared/definition/feature-flags.ts";
import type { PhaseDefinition } from "../../../../shared/definition/schema.ts";
import { type ClusterSnapshot, evaluateState, readNow } from "../node-states.ts";
import type { Part, PlannedPhase, WrittenPhase } from "../plan-types.ts";
import { ROLL_CALL_ACTION, rollCallCondition } from "../roll-call.ts";
import { listNamedNodes } from "./select.ts";
import { readWrittenKind } from "./written-kind.ts";

export function buildPhase(
  snapshot: ClusterSnapshot,
  phase: PhaseDefinition,
  part: Part,
  nodes: readonly string[],
  already: readonly string[],
  until: string | null,
): WrittenPhase {
  const { definition, cluster } = snapshot;
  const { options } = cluster;
  const requires = [...new Set([...phase.requires, ...(definition.actions[phase.do]?.requires ?? [])])];
  return {
    name: phase.phase,
    part,
    action: phase.do,
    kind: readWrittenKind(phase.do),
    on: phase.on,
    mode: isTogether(definition, phase, options) ? "parallel" : "serial",
    staggerMs: isTogether(definition, phase, options) ? staggerMs(phase.mode, options) : 0,
    nodes,
    already,
    until,
    gate: { condition: gateText(snapshot, phase, until), why: phase.why, source: phase.source ?? "" },
    withinMs: limitSeen(snapshot, phase, [...nodes, ...already]) ?? limitWritten(phase, options),
    remembers: phase.remembers ?? null,
    ...(phase.enough.length > 0 ? { enough: phase.enough } : {}),
    ...(requires.length > 0 ? { requires } : {}),
    ...(phase.meanwhile.length > 0 ? { meanwhile: phase.meanwhile } : {}),
    ...waivable(snapshot, [...new Set([...requires, ...phase.meanwhile, ...(phase.held ? phase.enough : [])])]),
    ...(phase.withinSeconds === undefined ? {} : { withinSeconds: phase.withinSeconds }),
    ...(phase.owing === undefined ? {} : { owing: phase.owing }),
    ...readPrescribedWait(snapshot, phase, nodes, until),
    ...wasOn(snapshot, phase, nodes, until),
    ...repeatedFor(snapshot, phase, nodes),
    ...(phase.held && definition.options[phase.held.option] ? { held: phase.held } : {}),
  };
}

/** Whether the phase acts on its nodes in parallel in this cluster. */
const isTogether = (
  definition: Pick<ClusterSnapshot["definition"], "options">,
  { mode, apart }: PhaseDefinition,
  options: ClusterSnapshot["cluster"]["options"],
): boolean => mode.startsWith("parallel") && (apart === undefined || !isEnabled(definition, apart, options));

/** The time that the phase must wait in any case. A wait that the product reports counts only if the phase's first node reports it now. */
function readPrescribedWait(
  snapshot: ClusterSnapshot,
  phase: PhaseDefinition,
  [first]: readonly string[],
  until: string | null,
): Pick<PlannedPhase, "prescribedMs"> {
  const { actions, conditions } = snapshot.definition;
  const { for: steadyMs = 0, forSeconds } = conditions[until ?? ""]?.steady ?? {};
  const reported = forSeconds === undefined || first === undefined ? null : readNow(snapshot, first, forSeconds);
  const prescribedMs =
    (actions[phase.do]?.takesAtLeast ?? 0) + (typeof reported === "number" ? reported * 1000 : steadyMs);
  return prescribedMs > 0 ? { prescribedMs } : {};
}

/**
 * Records, with its value, what the phase will switch off and is on now. If that is off when the phase begins, this run has switched it
 * off, even if the journal has lost that event.
 */
function wasOn(
  snapshot: ClusterSnapshot,
  phase: PhaseDefinition,
  names: readonly string[],
  until: string | null,
): Pick<PlannedPhase, "wasOn"> {
  const owes = snapshot.definition.actions[phase.do]?.owes;
  if (!owes) return {};
  const on = listNamedNodes(snapshot.cluster, names).filter(
    (node) => evaluateState(snapshot, node, until).verdict.holds === "no",
  );
  const value = (name: string) =>
    owes.was === undefined ? "" : String(readNow(snapshot, name, owes.was) ?? "not known");
  return on.length === 0 ? {} : { wasOn: Object.fromEntries(on.map(({ name }) => [name, value(name)])) };
}

/** Reads, by node, the values for which an action with `each` is repeated. The run reads them again when the phase begins. */
function repeatedFor(
  snapshot: ClusterSnapshot,
  phase: PhaseDefinition,
  names: readonly string[],
): Pick<PlannedPhase, "each"> {
  const each = snapshot.definition.actions[phase.do]?.each;
  // What is owed is only known when the phase begins.
  if (!each || phase.owing !== undefined) return {};
  const values = names.flatMap((name): [string, string[]][] => {
    const read = readNow(snapshot, name, each.of);
    return Array.isArray(read) ? [[name, read.map(String)]] : [];
  });
  return values.length === 0 ? {} : { each: Object.fromEntries(values) };
}

const limitWritten = ({ within }: PhaseDefinition, options: ClusterSnapshot["cluster"]["options"]) =>
  within === undefined ? null : timeMs(within, options);

/** The longest time limit that the nodes report, or null if one is unknown. The run reads the limits again. */
function limitSeen(
  snapshot: ClusterSnapshot,
  { withinSeconds }: PhaseDefinition,
  names: readonly string[],
): number | null {
  if (withinSeconds === undefined || names.length === 0) return null;
  const limits = names.map((name) => {
    const read = readNow(snapshot, name, withinSeconds);
    return typeof read === "number" ? read * 1000 : null;
  });
  return limits.some((limit) => limit === null) ? null : Math.max(...limits.filter((limit) => limit !== null));
}

/**
 * The condition that the nodes of a phase must meet. Null for the roll call, and if requirements or the exit code
 * decide.
 */
export function goalOf(definition: ClusterSnapshot["definition"], phase: PhaseDefinition): string | null {
  return phase.until ?? definition.actions[phase.do]?.goal ?? null;
}

export function showsGoal(snapshot: ClusterSnapshot, name: string, until: string | null): boolean {
  if (name === snapshot.restartedFirst) return false;
  const node = findNode(snapshot.cluster, name);
  return until !== null && node !== undefined && evaluateState(snapshot, node, until).verdict.holds === "yes";
}

/** The gate of the phase, for display. */
function gateText({ definition }: ClusterSnapshot, phase: PhaseDefinition, until: string | null): string {
  if (phase.do === ROLL_CALL_ACTION && until === null) return rollCallCondition.says;
  if (phase.enough.length > 0)
    return phase.enough.map((name) => definition.requirements[name]?.says ?? name).join(", ");
  if (until === null)
    return definition.actions[phase.do]?.ends === "reboot"
      ? "the host has rebooted"
      : "the command ends without an error";
  return definition.conditions[until]?.says ?? until;
}

function waivable({ definition }: ClusterSnapshot, names: readonly string[]): Pick<PlannedPhase, "waivable"> {
  if (names.length === 0) return {};
  return { waivable: names.filter((name) => definition.requirements[name]?.overridable === true) };
}

function staggerMs(mode: string, options: ClusterSnapshot["cluster"]["options"]): number {
  const stagger = mode.split("stagger ")[1];
  if (stagger === undefined) return 0;
  return stagger.startsWith("{") ? timeMs(stagger, options) : parseDuration(stagger);
}
