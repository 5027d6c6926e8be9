/** The orders of the journal, with the runs that their steps have become. */

import { MusterError } from "../../shared/errors.ts";
import { numberNext } from "../journal/chain.ts";
import { stepNow } from "../orders/decide-order.ts";
import type { Order } from "../orders/order.ts";
import { ORDER } from "../orders/order-events.ts";
import type { SequencedStep } from "../orders/sequence.ts";
import { listUnits, type Unit, waitsForWindows } from "../orders/windows/units.ts";
import type { RunOutline } from "../run/earlier/run-outline.ts";
import { outlineIn, type StoredState, stepKey } from "../store/projection.ts";

export interface HeldStep {
  readonly order: Order;
  readonly step: SequencedStep;
  readonly index: number;
  /** The order waits for windows, and leaves the cluster to others until its next unit there begins. */
  readonly rests?: boolean;
}

export class OrderRegistry {
  readonly #store: { readonly state: StoredState };

  constructor(store: { readonly state: StoredState }) {
    this.#store = store;
  }

  /** Newest first. */
  all(): readonly Order[] {
    return [...this.#store.state.orders.values()].toSorted((a, b) => numberOf(b.id) - numberOf(a.id));
  }

  allOpen(): readonly Order[] {
    return this.all().filter(({ life }) => life.is !== "ended");
  }

  /** Throws MusterError("not-found"). */
  get(id: string): Order {
    const order = this.#store.state.orders.get(id);
    if (order) return order;
    throw new MusterError("not-found", `there is no order "${id}"`);
  }

  nextId(): ReturnType<typeof numberNext> {
    const newest = this.all()[0];
    return numberNext(ORDER, newest ? numberOf(newest.id) : 0, this.#store.state.restored?.skipTo ?? 0);
  }

  /** The newest run of each step that still counts. */
  runOf(order: Order): (step: number) => RunOutline | null {
    const { state } = this.#store;
    return (step) => {
      const ids = state.orderRuns.get(stepKey({ id: order.id, step })) ?? [];
      return outlineIn(state, ids.findLast((id) => !order.forgotten.has(id)) ?? "");
    };
  }

  /** The open order with an unfinished step of this cluster; one that rests only if there is no other. */
  holding(cluster: string): HeldStep | null {
    let resting: HeldStep | null = null;
    // An order with a deadline is admitted beside older ones, and waits for those that run.
    let queued: HeldStep | null = null;
    for (const order of this.allOpen()) {
      const runOf = this.runOf(order);
      const index = order.steps.findIndex((step, i) => {
        if (
          step.cluster !== cluster &&
          !(step.verb === "power-off" && !step.leftOn && step.clusters?.includes(cluster))
        )
          return false;
        const { is } = stepNow(order, runOf, i);
        // A cluster that only shares the host is held while that host goes down.
        return is === "open" || (is === "ahead" && order.steps.some((one) => one.cluster === cluster));
      });
      const step = order.steps[index];
      if (!step) continue;
      if (queued && order.life.is === "paused") continue;
      if (order.deadline) queued = { order, step, index };
      else if (this.isResting(order, cluster)) resting = { order, step, index, rests: true };
      else return { order, step, index };
    }
    return queued ?? resting;
  }

  /** Also if its runs are being repeated. */
  hasBegun({ id, commands }: Order, { steps }: Unit): boolean {
    return steps.some((step) => commands?.has(step) || this.#store.state.orderRuns.has(stepKey({ id, step })));
  }

  /** Whether a unit has begun and is not finished; with `cluster`, one that may concern it. */
  isUnderWay(order: Order, cluster?: string): boolean {
    const isLeft = (step: number) => ["ahead", "open", "broken"].includes(stepNow(order, this.runOf(order), step).is);
    const units = listUnits(order.steps);
    // A patch has no run of a stopped cluster.
    const own = units.filter(({ clusters }) => clusters.includes(cluster ?? ""));
    return (own.length > 0 ? own : units).some((unit) => this.hasBegun(order, unit) && unit.steps.some(isLeft));
  }

  isResting = (order: Order, cluster?: string): boolean => waitsForWindows(order) && !this.isUnderWay(order, cluster);

  /** When the newest event of this order or of one of its runs was written. */
  lastAtMs(order: Order): number {
    const runOf = this.runOf(order);
    return Math.max(order.lastAtMs, ...order.steps.map((_, step) => runOf(step)?.lastAtMs ?? 0));
  }
}

const numberOf = (id: string) => Number(id.slice(id.lastIndexOf(".") + 1));
