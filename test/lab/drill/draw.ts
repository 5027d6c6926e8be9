/**
 * Which hosts lose their power or their network in a drill, and when: the same seed draws the same.
 */
import type { PlanDocument } from "../../../controller/cli/output/plan/plan-document.ts";
import { chance } from "../../../controller/rehearsal/simulator/world/chance.ts";
import { isCheckAction } from "../../../shared/definition/procedures.ts";
import { BLOWS, type Blow } from "../report/results.ts";

type PhaseKind = "check" | "act";

export interface Drawn {
  readonly blow: Blow;
  readonly kind: PhaseKind;
  readonly procedure: "stop" | "start";
  /** Which of the phases of that kind, and which of its hosts: each in [0, 1). */
  readonly phaseAt: number;
  readonly hostAt: number;
}

/** One of each blow in each kind of phase, in turn for a stop and a start. */
export function draw(seed: number, product: string): Drawn[] {
  const all = BLOWS.flatMap((blow) => (["check", "act"] as const).map((kind) => ({ blow, kind })));
  const at = (what: string, { blow, kind }: { blow: Blow; kind: PhaseKind }) => chance(seed, product, blow, kind, what);
  return all
    .toSorted((a, b) => at("order", a) - at("order", b))
    .map((one, index) => ({
      ...one,
      procedure: index % 2 === 0 ? "stop" : "start",
      phaseAt: at("phase", one),
      hostAt: at("host", one),
    }));
}

export interface Target {
  /** The phase's place in the plan. */
  readonly index: number;
  /** A node, which has its host's name in the lab. */
  readonly host: string;
}

/** Null if the plan has no phase of that kind. */
export function aim({ kind, phaseAt, hostAt }: Drawn, { phases }: Pick<PlanDocument, "phases">): Target | null {
  const fitting = phases.flatMap(({ action, nodes }, index) =>
    isCheckAction(action) === (kind === "check") && nodes.length > 0 ? [{ index, nodes }] : [],
  );
  const phase = fitting[Math.floor(phaseAt * fitting.length)];
  const host = phase?.nodes[Math.floor(hostAt * phase.nodes.length)];
  return phase && host ? { index: phase.index, host } : null;
}
