/** The state of an order, folded from its events. Without the state of its runs, which have logs of their own. */

import type { GivenApproval } from "../approvals/approval-events.ts";
import { RIGHTS_LOST } from "../approvals/lost-rights.ts";
import type { PlanOptions } from "../plan/plan-types.ts";
import type { Deadline } from "./deadline/deadline.ts";
import type { HostOrderVerb } from "./hosts/host-scope.ts";
import type { IssuedCommand, OrderEvent, Power } from "./order-events.ts";
import type { OrderVerb, SequencedStep } from "./sequence.ts";

type OrderLife =
  | { readonly is: "running" }
  | {
      readonly is: "paused";
      readonly rule: string;
      readonly reason: string;
      readonly step: number | null;
      readonly atMs: number;
    }
  | {
      readonly is: "ended";
      readonly how: "done" | "failed" | "aborted";
      readonly verdict: string;
      readonly atMs: number;
    };

export interface HostCommand extends IssuedCommand {
  readonly life: Exclude<OrderLife, { is: "paused" }>;
  readonly startedAtMs: number;
  /** Null unless it has exited. */
  readonly exit: number | null;
}

export interface KnownPower {
  readonly power: Power;
  /** All its nodes were seen stopped before it was told to shut down. */
  readonly stopped: boolean;
  readonly detail: string;
}

export interface Order {
  readonly id: string;
  readonly verb: OrderVerb | HostOrderVerb | "roll";
  /** Of an order of hosts: every cluster on them. */
  readonly clusters?: readonly string[];
  readonly steps: readonly SequencedStep[];
  readonly options: PlanOptions;
  readonly who: string;
  readonly reason: string;
  readonly ticket: string;
  readonly onPause: "ask" | "abort";
  /** Of the request that started it, if its caller chose one. */
  readonly key?: string;
  readonly approval?: GivenApproval;
  /** See Backing. */
  readonly adoptedBy?: readonly string[];
  readonly life: OrderLife;
  /** By step: the reason why a person skipped it. */
  readonly skipped: ReadonlyMap<number, string>;
  /** Failed runs whose steps a person had repeated. */
  readonly forgotten: ReadonlySet<string>;
  /** By step: its newest command on a host. */
  readonly commands?: ReadonlyMap<number, HostCommand>;
  /** By power step. */
  readonly power?: Readonly<Record<number, KnownPower>>;
  /** By step: when a person decided to cut its host's power. Removed once that is issued. */
  readonly hardOff?: Readonly<Record<number, number>>;
  /** The steps for which nodes were stopped again since the last resume, once for each time. */
  readonly repeatedFor?: readonly number[];
  /** By step: why it waits although it is due; empty once that is over. */
  readonly waiting?: Readonly<Record<number, string>>;
  readonly deadline?: Deadline;
  /** These three only with a deadline. By step: since when it waits, and why it was given up. */
  readonly waitingSince?: Readonly<Record<number, number>>;
  readonly givenUp?: Readonly<Record<number, string>>;
  readonly overtaken?: readonly number[];
  /** See `order-created`. */
  readonly digests?: Readonly<Record<string, string>>;
  /** Deadlines of commands count from here at the earliest. */
  readonly resumedAtMs?: number;
  readonly startedAtMs: number;
  readonly lastAtMs: number;
}

/** Throws TypeError if the log does not begin with `order-created`. */
export function evolveOrder(order: Order | null, event: OrderEvent): Order {
  if ("steps" in event) return created(event);
  if (!order) throw new TypeError("the order's log does not begin with order-created");
  return { ...order, ...changed(order, event), ...evolvePower(order, event), lastAtMs: event.atMs };
}

function changed(order: Order, event: Exclude<OrderEvent, { steps: unknown }>): Partial<Order> {
  switch (event.type) {
    case "order-paused":
      return {
        life: { is: "paused", rule: event.rule, reason: event.reason, step: event.step, atMs: event.atMs },
        ...(event.digests && { digests: event.digests }),
        ...(order.waiting && { waiting: {} }),
      };
    case "order-waiting":
      return {
        waiting: { ...order.waiting, [event.step]: event.reason },
        ...(order.deadline &&
          !order.waiting?.[event.step] && { waitingSince: { ...order.waitingSince, [event.step]: event.atMs } }),
      };
    case "order-gave-up":
      return { givenUp: { ...order.givenUp, [event.step]: event.reason } };
    case "order-overtook":
      return { overtaken: [...(order.overtaken ?? []), event.step] };
    case "order-resumed":
      return {
        life: { is: "running" },
        forgotten: new Set([...order.forgotten, ...event.anew]),
        ...(order.life.is === "paused" &&
          order.life.rule === RIGHTS_LOST && { adoptedBy: [...(order.adoptedBy ?? []), event.who] }),
        ...((order.verb === "patch" || order.options.powerOff || order.options.powerOn) && {
          resumedAtMs: event.atMs,
          repeatedFor: [],
        }),
      };
    case "order-skipped": {
      const steps = [event.step, ...(event.also ?? [])].map((step) => [step, event.reason] as const);
      return { life: { is: "running" }, skipped: new Map([...order.skipped, ...steps]) };
    }
    case "order-repeated":
      return {
        forgotten: new Set([...order.forgotten, ...event.anew]),
        repeatedFor: [...(order.repeatedFor ?? []), event.step],
      };
    case "power-checked": {
      const { step, how, verdict, atMs } = event;
      if (how === "skipped") return { skipped: new Map(order.skipped).set(step, verdict) };
      // Kept like a command, so that a resume repeats it.
      const attempt = (order.commands?.get(step)?.attempt ?? 0) + 1;
      const check: HostCommand = {
        ...{ step, attempt, id: `${order.id}/${step + 1}/host/check/${attempt}`, host: order.steps[step]?.host ?? "" },
        ...{ action: "await-agent", boot: "", argv: [], withinMs: 0, startedAtMs: atMs, exit: null },
        life: { is: "ended", how, verdict, atMs },
      };
      return { commands: new Map(order.commands).set(step, check) };
    }
    case "hard-off-asked":
      return {
        life: { is: "running" },
        resumedAtMs: event.atMs,
        forgotten: new Set(order.forgotten).add(order.commands?.get(event.step)?.id ?? ""),
        hardOff: { ...order.hardOff, [event.step]: event.atMs },
      };
    case "host-command-issued": {
      const { type: _, atMs: startedAtMs, ...issued } = event;
      return {
        commands: new Map(order.commands).set(event.step, {
          ...issued,
          startedAtMs,
          life: { is: "running" },
          exit: null,
        }),
      };
    }
    case "host-command-ended": {
      const { step, id, ended, how, verdict, atMs } = event;
      const command = order.commands?.get(step);
      if (command?.id !== id) return {};
      const exit = ended.outcome === "exited" ? ended.code : null;
      const commands = new Map(order.commands).set(step, {
        ...command,
        exit,
        life: { is: "ended", how, verdict, atMs },
      });
      // It never started and never will, so the step begins again.
      return ended.outcome === "void" || event.again
        ? { commands, forgotten: new Set(order.forgotten).add(id) }
        : { commands };
    }
    case "order-ended":
      return { life: { is: "ended", how: event.how, verdict: event.verdict, atMs: event.atMs } };
  }
}

export const GOES_LAST =
  "unconfirmed: it is told to shut down after this order has ended, because Muster depends on it";

function evolvePower({ steps, power, commands, hardOff }: Order, event: OrderEvent): Partial<Order> {
  const record = (step: number, now: Power, detail: string, stopped: boolean) => ({
    power: { ...power, [step]: { power: now, stopped, detail } },
  });
  if (event.type === "host-command-issued" && steps[event.step]?.verb.startsWith("power-")) {
    const { step, action, last } = event;
    const { [step]: _, ...undone } = hardOff ?? {};
    const detail = last ? GOES_LAST : (event.note ?? `${action} has no result`);
    return {
      ...record(step, "unconfirmed", detail, steps[step]?.verb === "power-off"),
      ...(hardOff && { hardOff: undone }),
    };
  }
  if (!("power" in event) || ("id" in event && commands?.get(event.step)?.id !== event.id)) return {};
  return record(event.step, event.power, event.verdict, event.power !== "on" && power?.[event.step]?.stopped === true);
}

function created({ type: _, order, atMs, ...about }: Extract<OrderEvent, { steps: unknown }>): Order {
  return {
    id: order,
    ...about,
    life: { is: "running" },
    skipped: new Map(),
    forgotten: new Set(),
    startedAtMs: atMs,
    lastAtMs: atMs,
  };
}

export const listClusters = ({ clusters, steps }: Order): readonly string[] =>
  clusters ?? [...new Set(steps.flatMap((step) => step.clusters ?? step.cluster))];

/** Those that the order waits for. */
export const listOpenCommands = ({ commands, skipped, givenUp }: Order): HostCommand[] =>
  [...(commands?.values() ?? [])].filter(
    ({ life, step }) => life.is === "running" && !skipped.has(step) && givenUp?.[step] === undefined,
  );
