/** How far a patch has come, which hosts may follow, and what is overdue. Pure. */
import { inTwoUnits } from "../../../shared/duration-text.ts";
import { listed } from "../../run/model/truncate-evidence.ts";
import { type HostCommand, listOpenCommands, type Order } from "../order.ts";

/** Bounds how many hosts a bad patch reaches before its first failure pauses the order. */
const HOSTS_AT_ONCE = 10;

type Steps = readonly { readonly is: string; readonly run?: { readonly life: { readonly is: string } } }[];

/** Of the steps that are due, those that begin. No further host does while a run waits for a person. */
export function admitUnits(
  order: Order,
  steps: Steps,
  due: readonly number[],
  isBeginning: (step: number) => boolean,
): number[] {
  const listUnits = (matches: (step: number) => unknown) =>
    new Set(order.steps.flatMap(({ unit }, i) => (matches(i) ? [unit] : [])));
  const unfinished = listUnits((i) => steps[i]?.is === "ahead" || steps[i]?.is === "open");
  const begun = listUnits((i) => steps[i]?.run || isBeginning(i) || order.repeatedFor?.includes(i));
  const active = new Set([...begun].filter((unit) => unfinished.has(unit)));
  const solitary = listUnits((i) => order.steps[i]?.alone);
  const isPaused = steps.some(({ run }) => run?.life.is === "paused");
  return due.filter((i) => {
    const unit = order.steps[i]?.unit;
    if (active.has(unit)) return true;
    const most = [unit, ...active].some((one) => solitary.has(one)) ? 1 : (order.options.parallel ?? HOSTS_AT_ONCE);
    if (isPaused || active.size >= most) return false;
    active.add(unit);
    return true;
  });
}

/** "2 of 3 hosts patched, 1 rebooted; skipped: db-3", without the full stop. */
export function summarizePatch(order: Order, steps: Steps): string {
  const all = order.steps.map((step, i) => ({ ...step, ...steps[i] }));
  const count = (verb: string) => all.filter((one) => one.verb === verb && one.is === "done").length;
  const list = (label: string, some: readonly { host?: string; cluster: string }[]) =>
    some.length === 0 ? [] : [`${label}: ${listed([...new Set(some.map(({ host, cluster }) => host ?? cluster))])}`];
  const begun = new Set(all.flatMap(({ run, host, cluster }) => (run ? [host ?? cluster] : [])));
  const away = all.filter(({ is, host, cluster }) => is !== "done" && begun.has(host ?? cluster));
  return [
    `${count("patch")} of ${order.options.hosts?.length} hosts patched, ${count("reboot")} rebooted`,
    ...list(
      "skipped",
      all.filter(({ is }) => is === "skipped"),
    ),
    ...list(
      "not returned by this order",
      away.filter(({ verb }) => verb === "return"),
    ),
    ...list(
      "not started",
      away.filter(({ verb }) => verb === "start"),
    ),
  ].join("; ");
}

export const findDeadline = ({ resumedAtMs = 0 }: Order, { startedAtMs, withinMs }: HostCommand): number =>
  Math.max(startedAtMs, resumedAtMs) + withinMs;

export function findOverdue(order: Order, wallMs: number): { step: number; rule: string; why: string } | null {
  const command = listOpenCommands(order).find((one) => wallMs > findDeadline(order, one));
  if (!command) return null;
  const { step, action, withinMs } = command;
  if (order.steps[step]?.verb === "power-off")
    return { step, rule: "still-on", why: `it has not gone off within ${inTwoUnits(withinMs)}` };
  if (order.steps[step]?.verb === "power-on")
    return {
      step,
      rule: "host-down",
      why: `its agent has not answered within ${inTwoUnits(withinMs)}${command.note ? `; ${command.note}` : ""}. Check its power device and its console, then resume`,
    };
  return action === "reboot"
    ? {
        step,
        rule: "host-down",
        why: `its agent has not answered with a new boot id within ${inTwoUnits(withinMs)}. If the host never went down, reboot it yourself, then resume`,
      }
    : {
        step,
        rule: "command-overdue",
        why: `no result within ${inTwoUnits(withinMs)}; the command may still be running. If you see on the host that it is not, reboot it yourself, then resume`,
      };
}
