/** The policy of a patch: how many hosts go at once, what a skip leaves out, and what its verdict says. Pure. */

import { MusterError } from "../../../shared/errors.ts";
import { hasTasks } from "../../../shared/tasks.ts";
import type { PlanOptions } from "../../cluster/plan/plan-types.ts";
import { listed } from "../../cluster/run/model/truncate-evidence.ts";
import { hasWork, isRun, listRuns, type Order, type OrderStep, type RunStep } from "../../store/jobs/order.ts";
import { nameStep, type OrderEventBody } from "../../store/jobs/order-events.ts";
import { listLeftOut } from "../../store/jobs/order-tasks.ts";
import { listDue, listInState, nameSubject } from "../../store/jobs/steps.ts";
import { append, BASE_POLICY, describeOpen, type OrderEffect, type Policy, type Situation } from "../engine/policy.ts";
import { WINDOW_POLICY } from "../engine/windows.ts";
import { BOOT_POLICY } from "../hosts/boot-order.ts";
import { MOST_REPEATS, repeatUndoneDrains } from "../hosts/undone-drains.ts";
import { pauseForUnplannedNode } from "../hosts/unplanned-nodes.ts";

/** Bounds how many hosts a bad patch reaches before its first failure pauses the order. */
const HOSTS_AT_ONCE = 10;
export const PATCH_POLICY: Policy = {
  ...BASE_POLICY,
  ...BOOT_POLICY,
  decisions: [skipLeftOutHosts, repeatDrainsOfOpenHosts, ...(WINDOW_POLICY.decisions ?? []), pauseForUnplannedNode],
  admit: (order, due, isBeginning) => admitUnits(order, admitCommands(order, due, isBeginning), isBeginning),
  findHold: (order, step, situation) =>
    findRepeatedStop(order, step) ?? WINDOW_POLICY.findHold?.(order, step, situation) ?? null,
  skip: skipHost,
  describeProgress: (order) => [summarizePatch(order)],
  describeAbort: (order) => `; ${summarizePatch(order)}${describeHolds(order)}${describeOpen(order)}`,
  conclude: (order) => [listInState(order, "broken").length > 0 ? "failed" : "done", summarizePatch(order)],
};

/** Once all nodes of a host are drained, the check before each command takes over. */
function repeatDrainsOfOpenHosts(order: Order, situation: Situation): OrderEffect[] {
  const open = new Set(
    order.steps.flatMap(({ verb, state, host }) => (verb === "drain" && state === "ahead" ? host : [])),
  );
  return repeatUndoneDrains(order, situation, ({ host }) => open.has(host));
}

/** No further host begins while a run waits for a person. */
function admitUnits(
  { steps, options }: Order,
  due: readonly OrderStep[],
  isBeginning: (step: number) => boolean,
): OrderStep[] {
  const findUnits = (matches: (step: OrderStep) => unknown) => new Set(steps.filter(matches).map(({ unit }) => unit));
  const unfinished = findUnits(({ state }) => state === "ahead" || state === "open");
  const active = findUnits(
    (step) => unfinished.has(step.unit) && (hasWork(step) || isBeginning(step.index) || step.repeats > 0),
  );
  const solitary = findUnits(({ alone }) => alone);
  const isPaused = steps.some(({ state, work }) => state === "open" && work?.life.is === "paused");
  return due.filter(({ unit }) => {
    if (active.has(unit)) return true;
    const hasSolitary = [unit, ...active].some((one) => solitary.has(one));
    if (isPaused || active.size >= countUnitsAtOnce(options, hasSolitary)) return false;
    active.add(unit);
    return true;
  });
}

export const countUnitsAtOnce = ({ parallel = HOSTS_AT_ONCE }: PlanOptions, hasSolitary: boolean): number =>
  hasSolitary ? 1 : parallel;

/** Within a unit: a canary goes alone, staggered reboots are checked one by one, and no stop is repeated under a running command. */
function admitCommands(
  { steps }: Order,
  due: readonly OrderStep[],
  isBeginning: (step: number) => boolean,
): OrderStep[] {
  const nameKind = ({ unit, verb }: OrderStep): string => `${unit} ${verb}`;
  const findKinds = (matches: (step: OrderStep) => boolean) => new Set(steps.filter(matches).map(nameKind));
  const beginning = findKinds(({ index }) => isBeginning(index));
  const open = findKinds(({ state }) => state === "open");
  const tried = findKinds(({ state }) => state === "done");
  return due.filter((step) => {
    if (step.kind !== "command") return !open.has(`${step.unit} patch`) && !open.has(`${step.unit} reboot`);
    const kind = nameKind(step);
    if (isBeginning(step.index)) return true;
    const isTrial = step.triesOneFirst && !tried.has(kind);
    if ((isTrial && open.has(kind)) || ((isTrial || step.staggerMs) && beginning.has(kind))) return false;
    beginning.add(kind);
    return true;
  });
}

/** Another host of its wave may have found a running node while this one was checked. */
function findRepeatedStop(order: Order, index: number): string | null {
  const step = order.steps[index];
  if (step?.kind !== "command" || step.wave === undefined) return null;
  return listDue(order).includes(step) ? null : "its nodes are stopped again first";
}

/** "2 of 3 hosts patched, 1 rebooted; skipped: db-3", without the full stop. */
function summarizePatch(order: Order): string {
  const { steps, options } = order;
  const namePlace = (step: OrderStep) => step.host ?? nameSubject(step);
  const count = (wanted: string) => steps.filter(({ verb, state }) => verb === wanted && state === "done").length;
  const begun = new Set(steps.filter((step) => hasWork(step) && !step.asks).map(namePlace));
  const away = steps.filter((step) => step.state !== "done" && begun.has(namePlace(step)));
  const lists = Object.entries({
    "left alone, no updates": listInState(order, "unneeded").filter(({ verb }) => verb === "patch"),
    skipped: listInState(order, "skipped"),
    "not returned by this job": away.filter(({ verb }) => verb === "return"),
    "not started": away.filter(({ verb }) => verb === "start"),
  }).flatMap(([title, some]) => (some.length > 0 ? `${title}: ${listed([...new Set(some.map(namePlace))])}` : []));
  const upgraded = new Set(
    listRuns(order).flatMap(({ cluster, rollout }) => (rollout?.acceptedSeries.length ? cluster : [])),
  );
  if (upgraded.size > 0) lists.push(`now in another release: ${listed([...upgraded])}`);
  const done = options.undo
    ? `undo of ${options.undo}; packages stay as they are`
    : `${count("patch")} of ${options.hosts?.length} hosts patched, ${count("reboot")} rebooted`;
  return [done, ...lists].join("; ");
}

/** Names the clusters with a reboot that no start or return has followed. */
function describeHolds({ steps }: Order): string {
  const starts = steps
    .filter(isRun)
    .filter(({ verb, state }) => (verb === "start" || verb === "return") && state === "done");
  const held = steps.flatMap((step) =>
    step.kind === "command" && step.work
      ? (step.holds ?? []).filter((name) => !starts.some(({ unit, cluster }) => unit === step.unit && cluster === name))
      : [],
  );
  return held.length > 0 ? `; units held until their start: ${listed([...new Set(held)])}` : "";
}

/**
 * A host that was not begun is left alone. One that is drained is returned without further commands, unless one of them
 * may still be running, or only its return is left: then it stays drained.
 */
function skipHost({ id, steps, life }: Order, host: string): { step: number; also: number[] } {
  const { own = [], questions = [] } = Object.groupBy(
    steps.filter((step) => step.host === host),
    ({ asks }) => (asks ? "questions" : "own"),
  );
  if (own.length === 0) throw new MusterError("not-found", `${id} patches no host ${host}`);
  const unit = own[0]?.unit;
  const open = own.filter(({ state, kind }) => state === "open" && kind === "command");
  if (open.length > 0 && (life.is !== "paused" || unit !== host))
    throw new MusterError("wrong-run-state", `${nameStep(open[0])} has no result yet: wait for it, or abort ${id}`);
  const left = own.filter(({ state }) => state === "ahead" || state === "broken");
  const work = left.filter(({ verb }) => verb !== "return");
  const isBegun = own.some(({ state, repeats }) => state !== "ahead" || repeats > 0);
  const [first, ...others] = isBegun && open.length === 0 && work.length > 0 ? work : [...open, ...left];
  if (!first) throw new MusterError("wrong-run-state", `${id} has no step of ${host} left to skip`);
  // An outage without a host to patch is not begun.
  const rest = steps.filter((step) => step.unit === unit && step.host !== host && !isLeftOut(step));
  const isPointless = !isBegun && rest.every((step) => !step.host && step.state === "ahead");
  const also = [...questions.filter(({ state }) => state !== "done"), ...others, ...(isPointless ? rest : [])];
  return { step: first.index, also: also.map(({ index }) => index) };
}

/** A node that a person has skipped at its task takes its host out of the patch. If the task has left it down, it stays drained. */
function skipLeftOutHosts(order: Order): OrderEffect[] {
  const leftOut = order.life.is === "running" && hasTasks(order.options) ? listLeftOut(order) : [];
  for (const { host, who, reason } of leftOut) {
    const [step, ...also] = listInState(order, "ahead")
      .filter((one) => one.host === host && (one.verb !== "return" || returnsNoNode(order, one)))
      .map(({ index }) => index);
    if (step !== undefined) return [append({ type: "order-skipped", who, reason, step, also }), { do: "decide-again" }];
  }
  return [];
}

const returnsNoNode = (order: Order, { cluster, nodes = [] }: RunStep): boolean =>
  nodes.every((name) => listLeftOut(order, cluster).some(({ node, isDown }) => node === name && isDown));

const isLeftOut = ({ state }: OrderStep): boolean => state === "skipped" || state === "unneeded";

/** Stops nodes again that a package or a boot has started. Null if this unit has not stopped these clusters, or has done so often enough. */
export function repeatStops(
  order: Order,
  step: OrderStep,
  clusters: readonly string[],
  reason: string,
): OrderEventBody | null {
  const anew = order.steps.filter(isRun).flatMap(({ unit, cluster, verb, host, work }) => {
    const stops = verb === "stop" || (verb === "drain" && (host === step.host || order.options.byGroup));
    return unit === step.unit && stops && clusters.includes(cluster) ? (work?.id ?? []) : [];
  });
  return anew.length > 0 && step.repeats < MOST_REPEATS
    ? { type: "order-repeated", step: step.index, anew, reason }
    : null;
}
