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

  /** A person may have paused or ended the order while its step was planned. Throws wrong-run-state. */
  mustStillWant({ id }: OfOrder): void {
    const { life } = this.#orders.get(id);
    if (life.is !== "running") throw new MusterError("wrong-run-state", `${id} is already ${life.is}`);
  }
}
