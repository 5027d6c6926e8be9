/**
 * Decides an order from its steps and its policy: which steps begin, and when it pauses or ends. Pure, and the same for every kind of order.
 * Recovery after a crash is folding the logs and calling this; there is no other recovery code.
 */

import { leavesDown } from "../../../shared/verbs.ts";
import { REVERIFY_GAP_MS } from "../../cluster/run/decide/reverify.ts";
import { isResting } from "../../store/jobs/occupancy.ts";
import {
  beganAfterResume,
  evolveOrder,
  INTERRUPTED_RULE,
  isRun,
  listOpenCommands,
  type Order,
  type OrderStep,
} from "../../store/jobs/order.ts";
import { FAILED_STEP_RULE, nameStep } from "../../store/jobs/order-events.ts";
import {
  describeWait,
  endOrder,
  explainOverdue,
  findTimeLimit,
  listDue,
  listInState,
  mayStillBoot,
  nameSubject,
  nameWork,
  type Obstacle,
  withdrawCommand,
} from "../../store/jobs/steps.ts";
import { append, type Decide, type OrderEffect, type PolicyKind, type Situation, selectPolicy } from "./policy.ts";

export interface OrderDecision {
  readonly sentence: string;
  readonly effects: readonly OrderEffect[];
}

/** The decisions of one turn. Each is made on what those before it have written. */
export const listDecisions = (kinds: readonly PolicyKind[], order: Order): readonly Decide[] => [
  decideOverdue,
  ...selectPolicy(kinds, order).decisions,
  (current, { isBeginning }) => decideOrder(kinds, current, (step) => isBeginning({ id: order.id, step })).effects,
];

/** `isBeginning`: whether a step is being checked and planned, which is not in the journal. */
export function decideOrder(
  kinds: readonly PolicyKind[],
  order: Order,
  isBeginning: (step: number) => boolean = () => false,
): OrderDecision {
  const { life } = order;
  if (life.is === "ended") return { sentence: life.verdict, effects: [] };
  const open = listInState(order, "open").map(nameWork).join(", ");
  // Its last run may finish while autostart interrupts it.
  const isFinished = (): boolean => listInState(order, "done").length === order.steps.length;
  if (life.is === "paused" && !(life.rule === INTERRUPTED_RULE && isFinished())) {
    const rest = open && ` Still running: ${open}.`;
    return { sentence: `Paused: ${life.reason}. No further cluster is touched.${rest}`, effects: [] };
  }
  const policy = selectPolicy(kinds, order);
  const ahead = listInState(order, "ahead");
  const [broken] = listInState(order, "broken");
  if (broken && !policy.persists && ahead.length > 0) return holdAfterFailure(order, broken, ahead);
  if (ahead.length === 0 && open === "") return conclude(order, ...policy.conclude(order));
  const { due = [], held = [] } = Object.groupBy(listDue(order), ({ waiting }) => (waiting ? "held" : "due"));
  const ready = policy.admit(order, due, isBeginning);
  const sentences = [
    ...ready.map((step) => `Beginning to ${nameStep(step)}`),
    ...(open ? [`Running: ${open}`] : []),
    ...new Set(held.map((step) => `${policy.persists ? `Cannot ${nameStep(step)} yet: ` : ""}${step.waiting?.reason}`)),
    ...ahead
      .filter((step) => step.kind === "run" && !step.unit && !ready.includes(step) && !held.includes(step))
      .map((step) => describeWait(order, step)),
    ...policy.describeProgress(order),
  ];
  return {
    sentence: sentences.map((one) => `${one}.`).join(" "),
    effects: [...ready, ...(policy.persists ? held : [])].map(({ index }) => ({ do: "begin", step: index })),
  };
}

/** After a step could not begin, or its command is overdue. */
export function decideObstacle(
  kinds: readonly PolicyKind[],
  order: Order,
  index: number,
  obstacle: Obstacle,
): OrderEffect[] {
  const step = order.steps[index];
  if (order.life.is !== "running" || !step || step.state === "skipped") return [];
  // Other work came first while the order rested: the next turn says so.
  if (obstacle.rule === "run-open" && isResting(order, step.kind === "run" ? step.cluster : "")) return [];
  return [append(selectPolicy(kinds, order).block(order, step, obstacle))];
}

function decideOverdue(order: Order, { kinds, wallMs, countWatchedMs }: Situation): OrderEffect[] {
  const command = listOpenCommands(order).find(
    (one) => !mayStillBoot(one, countWatchedMs(one)) && wallMs > findTimeLimit(order, one),
  );
  return command ? decideObstacle(kinds, order, command.step, explainOverdue(command)) : [];
}

/** What a new leader does first: an order that had no leader for long does not simply go on. */
export function decideTakeover(order: Order, { kinds, wallMs, findOpenRun }: Situation): OrderEffect[] {
  const commands = listOpenCommands(order);
  const withdrawals = commands.filter(({ last }) => last).map(withdrawCommand);
  const withdrawn = withdrawals.map(append);
  const times = order.steps.filter(isRun).map(({ cluster, work }) => {
    // A person has resumed the order since that run began, so a clock that was ahead then is no news.
    const isResumedSince = work?.life.is === "ended" && order.runsBeforeResume && !beganAfterResume(work, order);
    if (isResumedSince && work.lastAtMs > wallMs) return 0;
    const open = work?.life.is === "ended" ? null : findOpenRun(cluster);
    return (open?.id === work?.id ? open : work)?.lastAtMs ?? 0;
  });
  const gapMs = wallMs - Math.max(order.lastAtMs, ...times);
  if (order.life.is === "paused" || (gapMs >= 0 && gapMs < REVERIFY_GAP_MS) || isResting(order)) return withdrawn;
  // The command may have restarted this controller, or rebooted its host.
  if (commands.some((one) => wallMs < findTimeLimit(order, one))) return withdrawn;
  const settled = withdrawals.reduce((earlier, event) => evolveOrder(earlier, { ...event, atMs: wallMs }), order);
  const reason =
    gapMs < 0
      ? "the clock ran backwards since its last event, so it is unknown how long no controller was active"
      : `no controller was active: ${Math.round(gapMs / 60_000)} min have passed since its last event`;
  return [...withdrawn, ...selectPolicy(kinds, order).answerGap(settled, reason).map(append)];
}

/** No other step begins until a person has decided. */
function holdAfterFailure(order: Order, step: OrderStep, ahead: readonly OrderStep[]): OrderDecision {
  const left = [
    ...new Set(ahead.flatMap((one) => (one.unit && !one.opens ? [] : (one.unit ?? nameSubject(one))))),
  ].join(", ");
  const { how = "", verdict = "" } = step.work?.life.is === "ended" ? step.work.life : {};
  const waiting = step.unit ? "" : `, and ${left} ${left.includes(",") ? "wait" : "waits"}`;
  const reason =
    step.kind === "run" ? `${nameWork(step)} ended ${how}${waiting}` : `${nameStep(step)} failed: ${verdict}`;
  if (order.onPause === "abort")
    return end(order, "aborted", `Aborted instead of pausing: ${reason}; not touched: ${left || "no other host"}`);
  const event = { type: "order-paused", rule: FAILED_STEP_RULE, reason, step: step.index } as const;
  return { sentence: `Pausing: ${reason}.`, effects: [append(event)] };
}

const end = (order: Order, how: "done" | "failed" | "aborted", verdict: string): OrderDecision => ({
  sentence: verdict,
  effects: [append(endOrder(order, how, verdict))],
});

function conclude(order: Order, how: "done" | "failed", verdict: string): OrderDecision {
  if (!leavesDown(order.verb)) return end(order, how, verdict);
  return {
    sentence: "Checking what else runs on each host.",
    effects: [{ do: "conclude", event: endOrder(order, how, verdict) }],
  };
}
