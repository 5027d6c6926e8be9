/** What differs between the kinds of steps: their names, when they are overdue, and what is known of a host's power. Pure. */

import { inTwoUnits } from "../../../shared/duration-text.ts";
import { memoizeLast } from "../../../shared/memoize-last.ts";
import { compareNewestFirst } from "../../cluster/run/earlier/run-outline.ts";
import { describeLimits, type LimitsFinding } from "../../cluster/run/model/limits-report.ts";
import { mergeLosses, summarizeLosses } from "../../cluster/run/model/losses.ts";
import type { Ended } from "../../cluster/run/model/run-events.ts";
import { listed } from "../../cluster/run/model/truncate-evidence.ts";
import type { HostCommand, KnownPower, Order, OrderStep, PowerStep, StepState } from "./order.ts";
import { findCommand, isPower, isRun, listRuns, pickSteps } from "./order.ts";
import type { OrderEventBody, OrderPauseRule, Power } from "./order-events.ts";
import { nameStep } from "./order-events.ts";
import type { OrderEnd } from "./results.ts";

/** Why a step cannot continue without a person. */
export interface Obstacle {
  readonly rule: OrderPauseRule;
  readonly why: string;
}

/** What a person names to skip it. */
export const nameSubject = (step: OrderStep): string => (step.kind === "run" ? step.cluster : step.host);

/** The id of its run, or what it does on its host. */
export const nameWork = (step: OrderStep): string => (step.kind === "run" && step.work ? step.work.id : nameStep(step));

export const listInState = ({ steps }: Order, state: StepState): OrderStep[] =>
  steps.filter((step) => step.state === state);

/** Whether later steps need not wait for it. */
export const isSettled = ({ state }: OrderStep): boolean => state !== "ahead" && state !== "open" && state !== "broken";

/** A step of a unit is passed only with all before it: a skipped host, or a repeated drain, lets nothing overtake. */
export function listDue({ steps }: Order): OrderStep[] {
  const passed = new Set<number>();
  return steps.filter((step) => {
    const isFree = step.after.every((i) => passed.has(i) || (step.kind === "run" && steps[i]?.isOvertaken));
    // What must not follow a step that was given up was given up with it.
    if (isSettled(step) && (isFree || !step.unit || step.state === "given-up")) passed.add(step.index);
    return step.state === "ahead" && isFree;
  });
}

/** "Waiting for bi-prod.31 to be done before anything of wh-prod is touched", without the full stop. */
export function describeWait(order: Order, step: OrderStep): string {
  if (step.waiting) return step.waiting.reason;
  const before = pickSteps(order, step.after);
  if (step.unit) return `Waiting for ${listed(listAwaited(order, step, before).map(nameAwaited)) || "its turn"}`;
  const first = before
    .filter((one) => !isSettled(one))
    .map((one) => (one.kind === "run" && one.state === "ahead" ? `the ${one.verb} of ${one.cluster}` : nameWork(one)));
  const many = listed(first) || "its turn";
  return `Waiting for ${many}${first.length > 0 ? " to be done" : ""} before anything of ${nameSubject(step)} is touched`;
}

/** A step that has not begun is not named while an earlier one of its unit runs, or has failed. */
function listAwaited(order: Order, { unit }: OrderStep, before: readonly OrderStep[]): readonly OrderStep[] {
  const unfinished = before.filter(({ state }) => state !== "done");
  const isFurtherAhead = unfinished.length > 0 && unfinished.every(({ state }) => state === "ahead");
  return (isFurtherAhead && groupBegunSteps(order).get(unit)) || unfinished;
}

const groupBegunSteps = memoizeLast(({ steps }: Order) =>
  Map.groupBy(
    steps.filter(({ state }) => state === "open" || state === "broken"),
    ({ unit }) => unit,
  ),
);

const nameAwaited = (step: OrderStep): string =>
  `${nameStep(step)}${step.state === "broken" ? ", which has failed" : ""}`;

/** Wall time at which the command is overdue. */
export const findTimeLimit = ({ resumedAtMs }: Order, { startedAtMs, withinMs }: HostCommand): number =>
  Math.max(startedAtMs, resumedAtMs) + withinMs;

/** Clocks are often set just after a power cut, and that must not end the wait for a host that boots. */
export const mayStillBoot = ({ action, withinMs }: HostCommand, watchedMs: number): boolean =>
  (action === "power-on" || action === "await-agent") && watchedMs < withinMs;

export function explainOverdue({ action, withinMs, note }: HostCommand): Obstacle {
  const within = `within ${inTwoUnits(withinMs)}`;
  switch (action) {
    case "power-off":
    case "hard-off":
      return { rule: "still-on", why: `it has not powered off ${within}` };
    case "power-on":
    case "await-agent":
      return {
        rule: "host-down",
        why: `its agent has not answered ${within}${note ? `; ${note}` : ""}. Check its power device and its console, then resume`,
      };
    case "reboot":
      return {
        rule: "host-down",
        why: `its agent has not answered with a new boot id ${within}. If the host never went down, reboot it yourself, then resume`,
      };
    default:
      return {
        rule: "command-overdue",
        why: `no result ${within}; the command may still be running. If you see on the host that it is not, reboot it yourself, then resume`,
      };
  }
}

export const endPowerCommand = (
  { step, id }: HostCommand,
  ended: Ended,
  how: "done" | "failed",
  power: Power,
  verdict: string,
) => ({ type: "host-command-ended", step, id, ended, tail: [], how, power, verdict }) as const;

/** For a command that waited for the end of its order, and so was never sent. */
export const withdrawCommand = (command: HostCommand): OrderEventBody =>
  endPowerCommand(command, { outcome: "void" }, "failed", "on", "not sent: its checks are too old");

/** The verdict is followed by what is known of the hosts' power: ". Hosts off: a, b; on: c". */
export function endOrder(order: Order, how: "done" | "failed" | "aborted", verdict: string): OrderEnd {
  const byPower = Map.groupBy(order.steps.filter(isPower), ({ known }) => known?.power ?? "untouched");
  const parts = [...byPower].map(([power, some]) => `${power}: ${listed(some.map(({ host }) => host))}`);
  const hosts = parts.length > 0 ? `. Hosts ${parts.sort().join("; ")}` : "";
  const account = { reached: listReached(order), hostsOff: byPower.get("off")?.map(({ host }) => host) ?? [] };
  const losses = mergeLosses(...listRuns(order).map(({ life }) => ("losses" in life ? life.losses : [])));
  const sentences = [
    verdict + hosts,
    ...summarizeLosses(losses),
    ...collectTasks(order),
    ...describeLimits(collectLimits(order)),
  ];
  return { type: "order-ended", how, verdict: sentences.join(". "), ...(order.deadline && { account }) };
}

/** The newest run of each cluster knows those of the earlier ones. */
function collectTasks(order: Order): string[] {
  const runs = listRuns(order)
    .filter(({ tasks }) => tasks)
    .sort(compareNewestFirst);
  return [...Map.groupBy(runs, ({ cluster }) => cluster)].flatMap(
    ([cluster, [newest]]) => newest?.tasks?.map((text) => `${text} (${cluster})`) ?? [],
  );
}

/** What its runs have reported of resource limits. Clusters may have nodes of the same name. */
const collectLimits = ({ steps }: Order): LimitsFinding[] =>
  steps.filter(isRun).flatMap(({ work, cluster }) => {
    const findings = work?.life.is === "ended" ? (work.life.limits ?? []) : [];
    return findings.map((finding) => ({ ...finding, nodes: finding.nodes.map((node) => `${node} of ${cluster}`) }));
  });

/** The clusters whose run is done on every node. */
export const listReached = ({ steps }: Order): string[] =>
  steps
    .filter(isRun)
    .flatMap(({ cluster, state, work }) => (state === "done" && !work?.stop?.unverified.length ? cluster : []));

/** The power of an untouched host may have failed since the plan. */
export const listHostPower = ({ steps }: Order): (KnownPower & { readonly host: string })[] =>
  steps.filter(isPower).map(({ host, boot, known }) => ({
    host,
    power: "unconfirmed",
    stopped: false,
    detail: `not touched; its agent ${boot ? "answered" : "was silent"} when this was planned`,
    ...known,
  }));

/** Only a host with a device that was told to shut down, with its nodes seen stopped, and only once the order has paused. */
export function mayCutPower({ life, steps }: Order, step: PowerStep): boolean {
  const command = findCommand(step);
  if (!command?.hasDevice || command.last || step.state === "skipped" || !step.known?.stopped) return false;
  const isStuck = command.life.is === "running" || (command.action === "hard-off" && command.life.how === "failed");
  // The first such request resumes the order, and must not shut out one for the next host.
  return isStuck && (life.is === "paused" || steps.some((one) => "hardOffAtMs" in one));
}
