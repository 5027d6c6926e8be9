/** Which run or order has a cluster. Reads only the stored state, so that what starts runs and what starts orders need not know each other. */
import { MusterError } from "../../../shared/errors.ts";
import { occupied, type Wanting } from "../../orders/occupied.ts";
import type { OfOrder } from "../../run/model/run-events.ts";
import type { StoredState } from "../../store/projection.ts";
import { OrderRegistry } from "../order-registry.ts";
import { findOpenRun } from "../run-registry.ts";

export class Occupancy {
  readonly #store: { readonly state: StoredState };
  readonly #orders: OrderRegistry;

  constructor(store: { readonly state: StoredState }) {
    this.#store = store;
    this.#orders = new OrderRegistry(store);
  }

  /** Null if the cluster is free. */
  findRefusal(cluster: string, wanting: Wanting): MusterError | null {
    return occupied(cluster, findOpenRun(this.#store.state, cluster), this.#orders.holding(cluster), wanting);
  }

  /** Throws run-open or in-order. */
  mustBeFree(cluster: string, wanting: Wanting): void {
    const refusal = this.findRefusal(cluster, wanting);
    if (refusal) throw refusal;
  }

  /** For a new order, or one that has rested. Two patches never share a host, even while one rests: the end of the later would close both in its ledger. */
  findOrderRefusal(cluster: string, verb: string, own = ""): MusterError | null {
    const refusal = this.findRefusal(cluster, verb === "return" ? "a return" : "an order");
    if (refusal || verb !== "patch") return refusal;
    const other = this.#orders
      .allOpen()
      .find(
        (one) =>
          one.id !== own &&
          one.verb === verb &&
          one.clusters?.includes(cluster) &&
          !this.#orders.isResting(one, cluster),
      );
    return other
      ? new MusterError("in-order", `${other.id} patches ${cluster}; follow it: muster watch ${other.id}`)
      : null;
  }

  /** Throws run-open or in-order. */
  mustAdmitOrder(cluster: string, verb: string): void {
    const refusal = this.findOrderRefusal(cluster, verb);
    if (refusal) throw refusal;
  }

  /** A person may have paused or ended the order while its step was planned. Throws wrong-run-state. */
  mustStillWant({ id, step }: OfOrder): void {
    const { life, skipped, givenUp } = this.#orders.get(id);
    if (skipped.has(step) || givenUp?.[step] !== undefined)
      throw new MusterError("wrong-run-state", `that step of ${id} was skipped`);
    if (life.is !== "running") throw new MusterError("wrong-run-state", `${id} is already ${life.is}`);
  }
}
