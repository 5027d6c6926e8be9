/** What may differ from one order to another, and how an order behaves that asks for nothing special. Pure. */

import type { Cluster } from "../../../shared/cluster/cluster.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { MusterError } from "../../../shared/errors.ts";
import { capitalize } from "../../../shared/text.ts";
import type { Rights } from "../../access/roles.ts";
import type { agentPresence } from "../../cluster/observations/agent-presence.ts";
import type { RunOutline } from "../../cluster/run/earlier/run-outline.ts";
import type { OfOrder } from "../../cluster/run/model/run-events.ts";
import type { OperatorRequest } from "../../cluster/run/operator-request.ts";
import type { OpenWork } from "../../store/jobs/occupancy.ts";
import { type HostCommand, isRun, type Order, type OrderStep } from "../../store/jobs/order.ts";
import { nameStep, type OrderEventBody, type OrderPauseRule } from "../../store/jobs/order-events.ts";
import type { PastOrders } from "../../store/jobs/past-orders.ts";
import type { OrderEnd } from "../../store/jobs/results.ts";
import { getKind, type ScopedKind } from "../../store/jobs/scope.ts";
import { endOrder, isSettled, listInState, nameSubject, nameWork, type Obstacle } from "../../store/jobs/steps.ts";

export type OrderEffect =
  | { readonly do: "append"; readonly event: OrderEventBody }
  /** Checks whether the hosts may lose power, and appends the event with that answer. */
  | { readonly do: "conclude"; readonly event: OrderEnd }
  | { readonly do: "begin"; readonly step: number }
  | { readonly do: "ask-run"; readonly run: string; readonly request: OperatorRequest }
  | {
      readonly do: "ask-order";
      readonly order: Order;
      readonly request: { readonly do: "abort" | "pause"; readonly who: string; readonly reason: string };
    }
  /** The same decision is made again, on what was written. */
  | { readonly do: "decide-again" };

export const append = (event: OrderEventBody): OrderEffect => ({ do: "append", event });

/** All that a decision reads beside its order, at one moment. */
export interface Situation extends OpenWork {
  readonly kinds: readonly PolicyKind[];
  readonly wallMs: number;
  /** For how long this controller has waited for the command, by its monotonic clock. */
  readonly countWatchedMs: (command: HostCommand) => number;
  readonly clusters: ReadonlyMap<string, { readonly cluster: Cluster; readonly definition: Definition }>;
  readonly past: PastOrders;
  /** Whether the step is being checked and planned, which is not in the journal. */
  readonly isBeginning: (step: OfOrder) => boolean;
  /** By a name in the journal. Null where there are no members. */
  readonly rightsOf: ((who: string) => Rights | null) | null;
  readonly findLastRun: (cluster: string) => RunOutline | null;
  /** `running` also if the node runs only in part. */
  readonly observeNode: (cluster: string, node: string) => "running" | "stopped" | "unknown";
  /** By the UPS. Its stop may then have less time than the deadline says. */
  readonly isShutdownForced: boolean;
  readonly isTakenDown: (cluster: string) => boolean;
  /** Why autostart's order for this cluster must not go on; null if it may. */
  readonly findAutostartChange: (cluster: string) => string | null;
  /** Undefined if its agent has not been heard. */
  readonly findBoot: (host: string) => string | undefined;
  readonly findPresence: (host: string) => ReturnType<typeof agentPresence>["is"];
}

export type Decide = (order: Order, situation: Situation) => readonly OrderEffect[];

export interface Policy {
  /** Made at each turn, before steps begin. */
  readonly decisions: readonly Decide[];
  /** Whether it goes on after a step has failed, and plans a refused run again at every turn. */
  readonly persists: boolean;
  /** Otherwise: after how many refusals in a row a step is blocked. `rule`: of the last one. */
  readonly countTries: (rule: OrderPauseRule) => number;
  /** Of the steps that are due, those that begin now. */
  readonly admit: (
    order: Order,
    due: readonly OrderStep[],
    isBeginning: (step: number) => boolean,
  ) => readonly OrderStep[];
  /** Why a step must not begin after all; null if it may. Asked again after its checks, which take time. */
  readonly findHold: (order: Order, step: number, situation: Situation) => string | null;
  readonly block: (order: Order, step: OrderStep, obstacle: Obstacle) => OrderEventBody;
  /** After a long time without a leader. */
  readonly answerGap: (order: Order, reason: string) => OrderEventBody[];
  /** What a person leaves out by naming a cluster or host. Throws wrong-run-state, not-found. */
  readonly skip: (order: Order, name: string) => { readonly step: number; readonly also?: readonly number[] };
  readonly describeProgress: (order: Order) => string[];
  /** Follows "Aborted by NAME". */
  readonly describeAbort: (order: Order) => string;
  /** Once no step is left. */
  readonly conclude: (order: Order) => readonly [how: "done" | "failed", verdict: string];
}

export interface PolicyKind extends ScopedKind {
  readonly selectPolicy: (order: Order) => Policy;
}

export const selectPolicy = (kinds: readonly PolicyKind[], order: Order): Policy =>
  getKind(kinds, order).selectPolicy(order);

/** A late observation can refuse a plan too, so a refused step is planned again before a person is asked. */
const MOST_TRIES = 3;

export const BASE_POLICY: Policy = {
  decisions: [],
  persists: false,
  countTries: () => MOST_TRIES,
  admit: (_, due) => due,
  findHold: () => null,
  block: pauseAt,
  answerGap: (_, reason) => [{ type: "order-paused", rule: "resume-gap", reason, step: null }],
  skip: skipNext,
  describeProgress: () => [],
  describeAbort: (order) => `; not begun: ${nameSteps(listInState(order, "ahead")) || "nothing"}${describeOpen(order)}`,
  conclude,
};

export function pauseAt(order: Order, step: OrderStep, { rule, why }: Obstacle): OrderEventBody {
  const reason = `${nameStep(step)}: ${why}`;
  if (order.onPause === "abort") return endOrder(order, "aborted", `Aborted instead of pausing: ${reason}`);
  return { type: "order-paused", rule, reason, step: step.index };
}

export function describeOpen(order: Order): string {
  const open = listInState(order, "open").map(nameWork);
  return open.length > 0 ? `; still running: ${open.join(", ")}` : "";
}

/** The first step of a cluster that is neither done nor in progress. A host's may be in progress. */
function skipNext({ id, steps }: Order, name: string): { step: number } {
  const own = steps.filter((step) => nameSubject(step) === name);
  if (own.length === 0) throw new MusterError("not-found", `${id} has no step of ${name}`);
  const next = own.find((step) => !isSettled(step) && (step.state !== "open" || step.kind !== "run"));
  if (!next) throw new MusterError("wrong-run-state", `${id} has no step of ${name} left to skip`);
  return { step: next.index };
}

function conclude(order: Order): ReturnType<Policy["conclude"]> {
  const broken = listInState(order, "broken");
  const parts = Object.entries({
    // The account of the hosts follows the verdict.
    "done in order": listInState(order, "done").filter(isRun),
    skipped: listInState(order, "skipped"),
    "not done": broken,
  }).flatMap(([title, steps]) => (steps.length > 0 ? `${title}: ${nameSteps(steps)}` : []));
  return [broken.length > 0 ? "failed" : "done", capitalize(parts.join("; ") || "nothing was left to stop")];
}

const nameSteps = (steps: readonly OrderStep[]): string => steps.map(nameStep).join(", ");
