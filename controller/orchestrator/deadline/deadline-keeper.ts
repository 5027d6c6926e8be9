/** Keeps an order with a deadline moving: chooses the options of each run, gives steps up, and acts for the person that an unattended order lacks. */
import type { Clock } from "../../../shared/clock.ts";
import { isEnabledHere } from "../../../shared/definition/feature-flags.ts";
import type { Logger } from "../../../shared/log.ts";
import { agentPresence } from "../../observations/agent-presence.ts";
import type { ObservationStore } from "../../observations/observation-store.ts";
import { applyShortcuts } from "../../orders/deadline/deadline.ts";
import { decideDeadline } from "../../orders/deadline/decide-deadline.ts";
import { mergeFlags, needsShortcuts } from "../../orders/deadline/estimate.ts";
import { answerPause, mustYield } from "../../orders/deadline/unattended.ts";
import { stepNow } from "../../orders/decide-order.ts";
import { listClusters, type Order } from "../../orders/order.ts";
import type { OrderEventBody } from "../../orders/order-events.ts";
import { validateOrderRequest } from "../../orders/order-request.ts";
import type { PlanOptions } from "../../plan/plan-types.ts";
import type { Run } from "../../run/model/run.ts";
import type { OperatorRequest } from "../../run/operator-request.ts";
import type { ClusterRegistry } from "../../store/cluster-registry.ts";
import { type StoredState, stepKey } from "../../store/projection.ts";
import type { ExecutorRegistry } from "../execution/executor-registry.ts";
import { OrderRegistry } from "../order-registry.ts";
import { findOpenRun } from "../run-registry.ts";

interface DeadlineKeeperDependencies {
  readonly store: { readonly state: StoredState };
  readonly clusters: ClusterRegistry;
  readonly executors: ExecutorRegistry;
  readonly observations: ObservationStore;
  readonly clock: Clock;
  readonly log: Logger;
}

type WriteEvent = (order: string, event: OrderEventBody) => Promise<void>;

export class DeadlineKeeper {
  readonly #dependencies: DeadlineKeeperDependencies;
  readonly #orders: OrderRegistry;

  constructor(dependencies: DeadlineKeeperDependencies) {
    this.#dependencies = dependencies;
    this.#orders = new OrderRegistry(dependencies.store);
  }

  /** For the run of a step that begins now. */
  chooseOptions(
    { id, deadline, steps, waiting, options: asked }: Order,
    step: number,
    options: PlanOptions,
  ): PlanOptions {
    if (!deadline) return options;
    const { cluster = "", verb } = steps[step] ?? {};
    const timing = deadline.clusters[cluster];
    const leftMs = deadline.atMs - this.#dependencies.clock.wall();
    const isShort =
      needsShortcuts(timing, asked.withinMs ?? 0) ||
      (timing?.fullMs ?? 0) + (timing?.afterMs ?? 0) > leftMs ||
      this.#countRuns(id, step) > 0;
    const chosen = applyShortcuts(options, timing, isShort);
    // Never in a start: the silent node may hold the newest data.
    if (!asked.unattended || verb !== "stop") return chosen;
    return { ...chosen, without: this.#listSilent(cluster, Boolean(waiting?.[step])) };
  }

  /** Call this before each decision of the order. */
  async attend(id: string, write: WriteEvent): Promise<void> {
    for (;;) {
      const order = this.#orders.get(id);
      const event = decideDeadline(order, this.#orders.runOf(order), this.#dependencies.clock.wall());
      if (!event) break;
      await write(id, event);
    }
    const order = this.#orders.get(id);
    if (!order.options.unattended || order.life.is !== "running") return;
    if (order.verb === "stop") await this.#abortOtherOrders(order, write);
    for (const [step, { cluster }] of order.steps.entries()) {
      const run = findOpenRun(this.#dependencies.store.state, cluster);
      if (!run) continue;
      const { is } = stepNow(order, this.#orders.runOf(order), step);
      if (is === "open") await this.#answerPause(order, step, run, write);
      const isUnattended = this.#dependencies.store.state.orders.get(run.order?.id ?? "")?.options.unattended === true;
      if (is === "ahead" && mustYield(run, order.verb, isUnattended))
        this.#ask(run, { do: "abort", who: order.who, reason: `${id} must ${order.verb} ${cluster}` });
    }
  }

  async #abortOtherOrders(order: Order, write: WriteEvent): Promise<void> {
    const own = listClusters(order).filter(Boolean);
    for (const other of this.#orders.allOpen()) {
      const isAlike = other.options.unattended && other.verb === "stop";
      if (isAlike || this.#orders.isResting(other) || !listClusters(other).some((name) => own.includes(name))) continue;
      const request = { do: "abort", who: order.who, reason: `${order.id} stops its clusters` } as const;
      const event = validateOrderRequest(other, request, this.#orders.runOf(other));
      if (event) await write(other.id, event);
    }
  }

  async #answerPause({ id, verb, who, deadline }: Order, step: number, run: Run, write: WriteEvent): Promise<void> {
    const { clusters, clock } = this.#dependencies;
    const { name, options } = run.cluster;
    const definition = clusters.known.get(name)?.definition;
    if (run.life.is !== "paused" || !definition) return;
    const procedure = definition.procedures[verb];
    const shortened = { ...options, ...mergeFlags(deadline?.clusters[name]?.shortcuts ?? []) };
    const phases = procedure && "phases" in procedure ? procedure.phases : [];
    const kept = phases.filter((phase) => isEnabledHere(definition, phase, shortened)).map(({ phase }) => phase);
    const answer = answerPause(run, {
      runs: this.#countRuns(id, step),
      silent: verb === "stop" ? this.#listSilent(name, true) : [],
      dropped: phases.flatMap(({ phase }) => (kept.includes(phase) ? [] : phase)),
      wallMs: clock.wall(),
    });
    if (answer === "resume")
      this.#ask(run, { do: "resume", who, accept: run.life.rule === "roles-changed" ? [run.life.rule] : [] });
    // The step is ahead again then, and the next turn aborts the run.
    if (answer === "replan") await write(id, { type: "order-repeated", step, anew: [run.id], reason: run.life.reason });
  }

  /** None if all are silent. `wasAsked`: a new leader has not heard every agent before it has probed them. */
  #listSilent(cluster: string, wasAsked: boolean): string[] {
    const { clusters, observations, clock } = this.#dependencies;
    const { nodes } = clusters.get(cluster).cluster;
    const silent = nodes.filter(({ host }) => {
      const { is } = agentPresence(observations, host, clock.now());
      return is === "silent" || (wasAsked && is === "never-seen");
    });
    return silent.length < nodes.length ? silent.map(({ name }) => name) : [];
  }

  #countRuns = (id: string, step: number): number =>
    this.#dependencies.store.state.orderRuns.get(stepKey({ id, step }))?.length ?? 0;

  /** Not awaited: one run must not hold up the order. */
  #ask({ id }: Run, request: OperatorRequest): void {
    const { executors, log } = this.#dependencies;
    executors
      .of(id)
      ?.ask(request)
      .catch((err: unknown) => log.warn({ run: id, err }, `cannot ${request.do} a run`));
  }
}
