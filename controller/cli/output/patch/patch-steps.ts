/** Condenses the steps of a patch to one for each host. */
import type { Order } from "../../../../shared/wire/generated/muster/controller/v1/Order.ts";
import type { OrderPlan } from "../../../../shared/wire/generated/muster/controller/v1/OrderPlan.ts";
import type { OrderStep } from "../../../../shared/wire/generated/muster/controller/v1/OrderStep.ts";

/** The stop and the start of a whole cluster each stand alone. A host has the place of its turn, and not that of its download. */
function groupByHost(steps: readonly OrderStep[]): OrderStep[][] {
  const { downloads = [], others = [] } = Object.groupBy(steps, ({ verb }) =>
    verb === "download" ? "downloads" : "others",
  );
  const groups = Map.groupBy(others, ({ host }, i) => host || i);
  for (const step of downloads) groups.get(step.host)?.unshift(step);
  return [...groups.values()];
}

/** The same, but the hosts that are drained together share an entry. */
export function groupByTurn<T extends { readonly host: string }>(steps: readonly T[]): T[][] {
  const groups = new Map(
    steps.flatMap(({ host }) => (host.includes(", ") ? host.split(", ").map((one) => [one, host] as const) : [])),
  );
  return [...Map.groupBy(steps, ({ host }, i) => groups.get(host) ?? (host || i)).values()];
}

/** When a step begins that follows no other. */
export const describeBegin = ({ waitsForWindow }: OrderPlan): string => (waitsForWindow ? "in its window" : "at once");

const isOver = ({ state }: OrderStep): boolean => state === "done" || state === "skipped" || state === "unneeded";

/** Without steps that only wait for the one before. */
export const listReachedSteps = ({ steps }: Order): OrderStep[] =>
  steps.filter(
    ({ state, after }) =>
      (state !== "waiting" && state !== "untouched") || after.every((i) => steps[i] && isOver(steps[i])),
  );

const findDownloaded = (steps: readonly OrderStep[]): string =>
  steps.find(({ verb, state }) => verb === "download" && state === "done")?.sentence ?? "";

/** For each host its current step, or its result. With more than `max`, only hosts that are being worked on. */
export function condensePatch(job: Order, max: number): OrderStep[] {
  const reached = new Set(listReachedSteps(job));
  const rows = groupByHost(job.steps).flatMap((steps): OrderStep[] => {
    const patch = steps.find(({ verb }) => verb === "patch");
    // Of a group's drain and return, only the one that is due.
    if (!patch)
      return steps[0]?.host.includes(", ") ? steps.filter((step) => reached.has(step) && !isOver(step)) : steps;
    const current = steps.find((step) => !isOver(step));
    if (current && !reached.has(current) && patch.state === "done")
      return [{ ...current, sentence: "Patched; waiting for its turn." }];
    if (current) return [reached.has(current) ? current : { ...patch, sentence: findDownloaded(steps) }];
    const elapsedMs = steps.reduce((sum, step) => sum + Math.max(0, step.elapsedMs), 0);
    const skipped = steps.find(({ state }) => state === "skipped");
    if (skipped) return [{ ...skipped, elapsedMs }];
    if (patch.state === "unneeded") return [{ ...patch, elapsedMs, sentence: "left alone: no updates" }];
    const isRebooted = steps.some(({ verb, state }) => verb === "reboot" && state === "done");
    return [{ ...patch, elapsedMs, sentence: `patched, ${isRebooted ? "" : "not "}rebooted` }];
  });
  if (rows.length <= max) return rows;
  const isWaiting = ({ state }: OrderStep) => Number(state === "waiting");
  return rows
    .filter((step) => !isOver(step))
    .sort((a, b) => isWaiting(a) - isWaiting(b))
    .slice(0, max);
}
