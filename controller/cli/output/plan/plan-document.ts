/** A plan as JSON. Scripts rely on its shape: refusals and phases never change, keys may only be added at the end. */

import type { BindingStatus } from "../../../../shared/wire/generated/muster/controller/v1/BindingStatus.ts";
import type { Invocation } from "../../../../shared/wire/generated/muster/controller/v1/Invocation.ts";
import type { NextStep } from "../../../../shared/wire/generated/muster/controller/v1/NextStep.ts";
import type { Plan as PlanMessage } from "../../../../shared/wire/generated/muster/controller/v1/Plan.ts";
import type { PlannedNode } from "../../../../shared/wire/generated/muster/controller/v1/PlannedNode.ts";

export interface PlanDocument {
  readonly id: string;
  readonly cluster: string;
  readonly product: string;
  readonly verb: string;
  readonly warnings: readonly string[];
  /** Those of `warnings` and `notes` that only say what Muster could not check. */
  readonly unchecked: readonly string[];
  /** Those of `warnings` that name a risk. */
  readonly risks: PlanMessage["risks"];
  readonly refused: readonly {
    readonly rule: string;
    readonly message: string;
    readonly passesWhen: string;
    /** The literal flag, null if nothing overrides the refusal. */
    readonly override: string | null;
    /** What the override may cost; left out if nothing is said. */
    readonly risk?: string;
  }[];
  readonly phases: readonly {
    readonly name: string;
    readonly part: string;
    readonly action: string;
    readonly mode: string;
    readonly staggerSeconds: number;
    /** In the order of execution. */
    readonly nodes: readonly string[];
    readonly already: readonly string[];
    readonly gate: { readonly condition: string; readonly why: string; readonly source: string };
    readonly within: string | null;
    /** Left out if no proxy has anything to do. */
    readonly proxySteps?: readonly string[];
    /** Its commands, and where each runs. */
    readonly does: readonly Invocation[];
  }[];
  readonly notes: readonly string[];
  readonly bindings: readonly BindingStatus[];
  readonly nodes: readonly PlannedNode[];
  /** A second person must approve it before it starts. */
  readonly needsApproval: boolean;
  /** `manual`, `step`, or empty for an automatic run. */
  readonly mode: string;
  /** Of a refused plan, if something else leads on. */
  readonly next: readonly NextStep[];
  readonly estimate: PlanMessage["estimate"];
}

export function planDocument(plan: PlanMessage): PlanDocument {
  return {
    id: plan.id,
    cluster: plan.cluster,
    product: plan.product,
    verb: plan.verb,
    warnings: plan.warnings,
    refused: plan.refused.map(({ rule, message, passesWhen, override, risk }) => ({
      rule,
      message,
      passesWhen,
      override: override === "" ? null : override,
      ...(risk ? { risk } : {}),
    })),
    phases: plan.phases.map((phase) => ({
      name: phase.name,
      part: phase.part,
      action: phase.action,
      mode: phase.mode,
      ...(phase.atOnce > 0 && { atOnce: phase.atOnce }),
      staggerSeconds: phase.staggerSeconds,
      nodes: phase.nodes,
      already: phase.already,
      gate: {
        condition: phase.gate?.condition ?? "",
        why: phase.gate?.why ?? "",
        source: phase.gate?.source ?? "",
      },
      within: phase.within === "" ? null : phase.within,
      ...(phase.proxySteps?.length > 0 && { proxySteps: phase.proxySteps }),
      does: phase.does,
    })),
    notes: plan.notes,
    bindings: plan.bindings,
    nodes: plan.nodes,
    needsApproval: plan.needsApproval,
    mode: plan.mode,
    next: plan.next ?? [],
    estimate: plan.estimate ?? null,
    unchecked: plan.unchecked,
    risks: plan.risks,
  };
}
