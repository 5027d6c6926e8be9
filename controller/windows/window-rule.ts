/** The rule `window`: refuses a disruptive plan outside the cluster's maintenance windows. Pure. */
import { MusterError } from "../../shared/errors.ts";
import { applyOverrides } from "../plan/checks/overrides.ts";
import type { Plan, PlanOptions, Refusal } from "../plan/plan-types.ts";
import { judgeWindow, type WindowedCluster, type WindowVerdict } from "./judge-window.ts";

export const WINDOW_RULE = "window";

/** Whatever else a definition calls a procedure may take something down. */
export const isDisruptive = (verb: string): boolean => !["start", "return", "power-on"].includes(verb);

/** With `inWindow` nothing is refused here: the order waits. */
export function applyWindowRule(
  plan: Plan,
  cluster: WindowedCluster,
  { overrides, inWindow }: PlanOptions,
  usualMs: number | null,
  wallMs: number,
): Plan {
  const acts = plan.phases.some(({ kind, nodes }) => kind === "act" && nodes.length > 0);
  if (!cluster.windows || inWindow || !acts || !isDisruptive(plan.verb)) return plan;
  const now = judgeWindow([cluster], 0, wallMs);
  if (now.is === "open") {
    const whole = judgeWindow([cluster], usualMs ?? 0, wallMs);
    if (whole.is === "open") return plan;
    return { ...plan, warnings: [...plan.warnings, `This ${plan.verb} may outlast the window: ${whole.why}.`] };
  }
  const { refused, overridden } = applyOverrides([refuseByWindow(now, plan.verb)], overrides);
  return { ...plan, refused: [...plan.refused, ...refused], overridden: [...plan.overridden, ...overridden] };
}

export function refuseByWindow(verdict: Exclude<WindowVerdict, { is: "open" }>, verb: string): Refusal {
  const about = { rule: WINDOW_RULE, override: WINDOW_RULE, risk: "needs --reason" };
  if (verdict.is === "never")
    return { ...about, message: verdict.why, passesWhen: "a cluster file with wider `windows` is applied" };
  return {
    ...about,
    message: `${verdict.why}; the next window opens ${verdict.opens}`,
    passesWhen: `that window is open${verb === "quiesce" ? "" : "; --in-window waits for it"}`,
  };
}

/** Throws bad-input. */
export function validateWindowOptions(
  { verb, options, reason }: { readonly verb: string; readonly options: PlanOptions; readonly reason: string },
  isOrder: boolean,
): void {
  const { overrides, inWindow } = options;
  if (!isDisruptive(verb)) return;
  if (inWindow && !isOrder)
    throw new MusterError(
      "bad-input",
      "only an order waits for a window; start one with this cluster: StartOrder, or POST /v1/orders",
    );
  if (!overrides.includes(WINDOW_RULE)) return;
  if (inWindow)
    throw new MusterError("bad-input", "--override window acts now and --in-window waits; give one of them");
  if (reason.trim() === "")
    throw new MusterError("bad-input", '--override window needs a reason for the journal; add --reason "..."');
}
