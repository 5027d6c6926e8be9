/** A plan as a wire message, with literal flags and command lines. */

import type { Cluster } from "../../../shared/cluster/cluster.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { formatDuration } from "../../../shared/duration-text.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { EstimateInput } from "../../../shared/wire/generated/muster/controller/v1/Estimate.ts";
import type { GateInput } from "../../../shared/wire/generated/muster/controller/v1/Gate.ts";
import type { PlanInput as PlanMessage } from "../../../shared/wire/generated/muster/controller/v1/Plan.ts";
import type { PlannedNodeInput as NodeMessage } from "../../../shared/wire/generated/muster/controller/v1/PlannedNode.ts";
import type { PlannedPhaseInput as PhaseMessage } from "../../../shared/wire/generated/muster/controller/v1/PlannedPhase.ts";
import type { RefusalInput as RefusalMessage } from "../../../shared/wire/generated/muster/controller/v1/Refusal.ts";
import type { UsualInput as UsualMessage } from "../../../shared/wire/generated/muster/controller/v1/Usual.ts";
import { needsApproval } from "../../cluster/approvals/second-person.ts";
import { withFound } from "../../cluster/plan/found-options.ts";
import { bindingOf } from "../../cluster/plan/phases/select.ts";
import type { Plan, PlannedGate, PlannedNode, PlannedPhase, Refusal } from "../../cluster/plan/plan-types.ts";
import type { HandWork } from "../../cluster/plan/runbook/runbook-steps.ts";
import type { Estimate } from "../../cluster/run/earlier/estimate-run.ts";
import { estimateRun } from "../../cluster/run/earlier/estimate-run.ts";
import type { RunSummary } from "../../cluster/run/earlier/summarize-run.ts";
import { type TypicalDuration, typicalDuration } from "../../cluster/run/earlier/typical-duration.ts";
import { wireAge } from "./age.ts";
import { plannedBindings } from "./bindings-message.ts";
import { invocations } from "./invocations.ts";

export interface AboutPlan {
  /** The runbook work of each phase. Omitted if not requested. */
  readonly byHand?: (phase: PlannedPhase) => readonly HandWork[];
  /** Milliseconds since 1970. 0 for a plan made from files. */
  readonly madeMs: number;
  /** Of the clock that measured the ages. Default 1. */
  readonly speed?: number;
  /** The runs of the cluster, for its estimate. Null if the plan only stands for the runs of a job, which has its own. */
  readonly earlier: readonly RunSummary[] | null;
  /** The clusters of `plan.neighbours`. */
  readonly neighbours?: readonly Cluster[];
}

const FROM_FILES: AboutPlan = { madeMs: 0, earlier: [] };

/** `cluster` and `definition` must be those that the plan was made from. */
export function planView(
  plan: Plan,
  cluster: Cluster,
  definition: Definition,
  { madeMs, speed = 1, earlier, byHand = () => [], neighbours = [] }: AboutPlan = FROM_FILES,
): PlanMessage {
  const asFound = withFound(cluster, plan.found);
  const overridden = plan.overridden.map((what) => `Overridden by you: ${sanitize(what)}`);
  return {
    id: plan.id,
    cluster: plan.cluster,
    product: plan.product,
    verb: plan.verb,
    warnings: [...plan.warnings, ...overridden],
    outageWarning: plan.outageWarning ?? "",
    overridden,
    unchecked: [...plan.warnings, ...plan.notes].filter((text) => plan.unchecked?.includes(text)),
    risks: (plan.risks ?? []).filter(({ warning }) => plan.warnings.includes(warning)),
    without: [...plan.without],
    refused: plan.refused.map(refusalView),
    phases: plan.phases.map((phase) => ({
      ...phaseView(phase, asFound, definition),
      byHand: byHand(phase).map(handView),
    })),
    bindings: plannedBindings(plan.bindings, definition, speed),
    notes: [...plan.notes],
    nodes: plan.nodes.map((node) => nodeView(node, plan, definition, speed)),
    title: definition.title,
    rollCall: [...(plan.rollCall ?? [])],
    usual: usualView(typicalDuration(plan, earlier ?? [])),
    estimate: estimateView(earlier && estimateRun(plan, definition, earlier)),
    mode: plan.mode ?? "",
    madeMs,
    needsApproval:
      needsApproval(cluster, plan.verb, plan.tasks !== undefined) ||
      neighbours.some((other) => needsApproval(other, "patch")),
  };
}

export const gateView = ({ condition, why, source }: PlannedGate): GateInput => ({ condition, why, source });
export const withinView = (withinMs: number | null): string => (withinMs === null ? "" : formatDuration(withinMs));

export function refusalView({ rule, message, passesWhen, override, risk = "" }: Refusal): RefusalMessage {
  const accepts = override === null || isFlag(override) ? "" : override;
  const flag = accepts === "" ? (override ?? "") : `--override ${accepts}`;
  return { rule, message: sanitize(message), passesWhen, override: flag, risk, accepts };
}

/** Otherwise it is RULE or RULE:NODE. */
const isFlag = (override: string) => override.startsWith("--");

function phaseView(phase: PlannedPhase, cluster: Cluster, definition: Definition): PhaseMessage {
  return {
    name: phase.name,
    part: phase.part,
    action: phase.action,
    mode: phase.mode,
    atOnce: phase.kind === "task" ? (phase.atOnce ?? 0) : 0,
    staggerSeconds: phase.staggerMs / 1000,
    nodes: [...phase.nodes],
    already: [...phase.already],
    gate: gateView(phase.gate),
    within: withinView(phase.withinMs),
    does: invocations(cluster, definition, phase),
    reads: bindingOf(phase.on) ?? "",
    remembers: phase.remembers ?? "",
    proxySteps: [...(phase.proxies?.steps ?? [])],
    turn: phase.turn ?? "",
    isMinor: definition.actions[phase.action]?.minor === true,
  };
}

const handView = ({ where, nodes, lines }: HandWork) => ({ where, nodes: [...nodes], lines: [...lines] });

function nodeView(node: PlannedNode, plan: Plan, definition: Definition, speed: number): NodeMessage {
  const bindings = Object.entries(plan.bindings).flatMap(([name, bound]) => {
    if (bound.node === node.node) return [name];
    const { others } = definition.bindings[name] ?? {};
    return others !== undefined && bound.rows?.[node.node] !== undefined ? [others] : [];
  });
  return {
    node: node.node,
    host: node.host,
    roles: [...node.roles],
    isNow: node.isNow,
    evidence: sanitize(node.evidence),
    ageMs: wireAge(node.ageMs, speed),
    bindings,
  };
}

/** Null if there is no earlier run to compare with. */
export function usualView(usual: TypicalDuration | null): UsualMessage | null {
  if (!usual) return null;
  const { lowMs, highMs, lastMs, lastAtMs, runs } = usual;
  return { lowMs: wireAge(lowMs), highMs: wireAge(highMs), lastMs: wireAge(lastMs), lastAtMs, runs };
}

export function estimateView(estimate: Estimate | null | undefined, excludesWindows = false): EstimateInput | null {
  if (!estimate) return null;
  const outages = estimate.outages.map(({ cluster, ms }) => ({ cluster, ms: wireAge(ms) }));
  return { totalMs: wireAge(estimate.ms), outages, unmeasured: [...estimate.unmeasured], excludesWindows };
}
