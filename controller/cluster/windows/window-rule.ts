/** The rule `window`: whether work may begin now, and the refusal of a disruptive plan outside the cluster's maintenance windows. Pure. */

import type { Cluster } from "../../../shared/cluster/cluster.ts";
import { DAY_MS } from "../../../shared/cluster/windows.ts";
import { inTwoUnits } from "../../../shared/duration-text.ts";
import { MusterError } from "../../../shared/errors.ts";
import { isDisruptive } from "../../../shared/job-need.ts";
import type { Verb } from "../../../shared/verbs.ts";
import { applyOverrides } from "../plan/checks/overrides.ts";
import { issuesCommands } from "../plan/phase-kinds.ts";
import type { Plan, PlanOptions, Refusal } from "../plan/plan-types.ts";
import { isStartWithTasks } from "../plan/tasks/requested-tasks.ts";
import type { Span } from "./calendar.ts";
import { findFreezeEnd, formatInstant, listWindows } from "./calendar.ts";

export const WINDOW_RULE = "window";

/**
 * Adds a refusal to a disruptive plan outside the windows, or a warning if it may outlast the open window. With `inWindow` nothing is
 * refused here, because the job waits.
 */
export function applyWindowRule(
  plan: Plan,
  cluster: WindowedCluster,
  options: PlanOptions,
  usualMs: number | null,
  wallMs: number,
): Plan {
  const { overrides, inWindow } = options;
  const acts = plan.phases.some((phase) => issuesCommands(phase) && phase.nodes.length > 0);
  const isBound = isStartWithTasks(plan.verb, options) || (acts && isDisruptive(plan.verb));
  if (!cluster.windows || inWindow || !isBound) return plan;
  const now = evaluateWindow([cluster], 0, wallMs);
  if (now.is === "open") {
    const whole = evaluateWindow([cluster], usualMs ?? 0, wallMs);
    if (whole.is === "open") return plan;
    return { ...plan, warnings: [...plan.warnings, `This ${plan.verb} may outlast the window: ${whole.why}.`] };
  }
  const { refused, overridden } = applyOverrides([refuseByWindow(now, plan.verb)], overrides);
  return { ...plan, refused: [...plan.refused, ...refused], overridden: [...plan.overridden, ...overridden] };
}

export function refuseByWindow(verdict: Exclude<WindowVerdict, { is: "open" }>, verb: Verb): Refusal {
  const about = { rule: WINDOW_RULE, override: WINDOW_RULE, risk: "needs --reason" };
  if (verdict.is === "never")
    return { ...about, message: verdict.why, passesWhen: "a cluster file with wider `windows` is applied" };
  return {
    ...about,
    message: `${verdict.why}; the next window opens ${verdict.opens}`,
    passesWhen: `that window is open${verb === "quiesce" ? "" : "; --in-window waits for it"}`,
  };
}

/** Throws bad-input if `--override window` is combined with `--in-window`, or lacks a reason. */
export function validateWindowOptions({
  verb,
  options,
  reason,
}: {
  readonly verb: Verb;
  readonly options: PlanOptions;
  readonly reason: string;
}): void {
  const { overrides, inWindow } = options;
  if (!(isDisruptive(verb) || isStartWithTasks(verb, options)) || !overrides.includes(WINDOW_RULE)) return;
  if (inWindow && !options.at)
    throw new MusterError("bad-input", "--override window acts now and --in-window waits; give one of them");
  if (reason.trim() === "")
    throw new MusterError("bad-input", '--override window needs a reason for the journal; add --reason "..."');
}

export type WindowedCluster = Pick<Cluster, "name" | "windows">;

export type WindowVerdict =
  | { readonly is: "open" }
  /** `opens` is the next usable opening, formatted for people. */
  | { readonly is: "closed"; readonly why: string; readonly opens: string }
  | { readonly is: "never"; readonly why: string };

/** Work that was never measured needs this much of a window, or half of a shorter one. */
export const UNMEASURED_MS = 15 * 60_000;
/** The time allowed for the checks after a window opens. Work that fits only without them would wait for one window after another. */
const PLANNING_MS = 60_000;
/**
 * A longer wait for the next window earns a warning. Monthly patches need a window every month, and two third Sundays can be five weeks
 * apart.
 */
const RARE_DAYS = 35;
/** How many coming windows `assumeDuration` compares: a week of daily ones. */
const COMPARED_WINDOWS = 7;

const assumeWithin = ({ opensMs, closesMs }: Span): number => Math.min(UNMEASURED_MS, (closesMs - opensMs) / 2);

/** How long work that was never measured is taken to last, going by the longest of the coming windows. */
export function assumeDuration(clusters: readonly WindowedCluster[], wallMs: number): number {
  const all = clusters.flatMap(({ windows }) => windows ?? []);
  return Math.max(0, ...listWindows(all, wallMs).take(COMPARED_WINDOWS).map(assumeWithin));
}

/**
 * Evaluates whether work may begin now. Its duration `usualMs` must fit before the window closes; pass 0 if an open window is enough, and
 * null if the work was never measured.
 */
export function evaluateWindow(
  clusters: readonly WindowedCluster[],
  usualMs: number | null,
  wallMs: number,
): WindowVerdict {
  const limited = clusters.flatMap(({ name, windows }) => (windows ? [{ name, windows }] : []));
  const all = limited.map(({ windows }) => windows);
  const names = limited.map(({ name }) => name).join(" and ");
  const format = (ms: number): string => formatInstant(ms, all[0]?.zone ?? "UTC");
  const fits = ({ opensMs, closesMs }: Span): boolean => {
    const lengthMs = closesMs - opensMs;
    const leftMs = opensMs <= wallMs ? closesMs - wallMs : lengthMs - Math.min(PLANNING_MS, lengthMs / 10);
    return leftMs >= (usualMs ?? assumeWithin({ opensMs, closesMs }));
  };
  const [first] = listWindows(all, wallMs);
  if (!first) return { is: "never", why: `${names} have no maintenance window in common` };
  const usable = fits(first) ? first : listWindows(all, wallMs).find(fits);
  const takes =
    usualMs === null ? "the duration of this work is not known yet" : `this work should take ${inTwoUnits(usualMs)}`;
  if (!usable) return { is: "never", why: `${takes}, and no maintenance window of ${names} is long enough` };
  if (usable.opensMs <= wallMs) return { is: "open" };
  const reasons = limited.flatMap(({ name, windows }) => {
    const endMs = findFreezeEnd(windows, wallMs);
    if (endMs !== null) return `${name} is frozen until ${format(endMs)}`;
    const [own] = listWindows([windows], wallMs);
    return own && own.opensMs > wallMs ? `${name} is outside its maintenance windows` : [];
  });
  if (usable !== first) reasons.push(`${takes}, and the window closes ${format(first.closesMs)}`);
  return { is: "closed", why: reasons.join("; "), opens: format(usable.opensMs) };
}

export function warnOfRareWindows({ name, windows }: WindowedCluster, wallMs: number): string[] {
  const [next] = windows ? listWindows([windows], wallMs) : [];
  if (!windows || !next || next.opensMs - wallMs <= RARE_DAYS * DAY_MS) return [];
  const opens = formatInstant(next.opensMs, windows.zone);
  return [`${name} has no maintenance window in the next ${RARE_DAYS} days; the next opens ${opens}`];
}
