/** Carries out the decisions of the open orders: writes their events and begins their steps. All state is in the journal, so any leader can continue. */

import type { Logger } from "../../../shared/log.ts";
import { memoizeLast } from "../../../shared/memoize-last.ts";
import type { OfOrder } from "../../cluster/run/model/run-events.ts";
import type { ExecutorRegistry } from "../../runtime/execution/executor-registry.ts";
import type { EventStore } from "../../store/event-store.ts";
import { listClusters, listOpenCommands, type Order } from "../../store/jobs/order.ts";
import type { OrderEventBody } from "../../store/jobs/order-events.ts";
import { addPowerVerdict, type OrderEnd } from "../../store/jobs/results.ts";
import { type Attempt, type AttemptClocks, beginStep } from "./begin-step.ts";
import { decideObstacle, decideTakeover, listDecisions } from "./decide-order.ts";
import type { OrderRegistry } from "./order-registry.ts";
import { type OperatorOrderRequest, validateOrderRequest } from "./order-request.ts";
import { type Decide, type PolicyKind, selectPolicy } from "./policy.ts";
import type { StepRunner } from "./step-runner.ts";

/** A command that was not sent this soon after its checks is settled, and checked again. */
const SEND_WITHIN_MS = 10_000;

export interface OrderExecutorDependencies extends AttemptClocks {
  readonly store: Pick<EventStore, "write" | "state">;
  readonly kinds: readonly PolicyKind[];
  readonly orderRegistry: OrderRegistry;
  readonly executors: Pick<ExecutorRegistry, "of">;
  readonly steps: Pick<StepRunner, "attempt" | "follow" | "close">;
  /** What speaks against a power-off of its hosts. Never rejects. */
  readonly checkHosts: (order: Order) => Promise<Parameters<typeof addPowerVerdict>[2]>;
  /** False as soon as this controller may not start anything any more. */
  readonly mayIssue: () => boolean;
  readonly announce: () => void;
  readonly log: Logger;
}

export class OrderExecutor {
  readonly #dependencies: OrderExecutorDependencies;
  readonly #orders: OrderRegistry;
  /** The steps that are being checked and planned now, with why their last attempt was refused. */
  readonly #beginning = new Map<string, string>();
  /** By the units of an order, which stay the same object for as long as it is kept. */
  readonly #causesOf = memoizeLast((_: Order["units"]) => new Map<number, string>());
  /** The orders whose hosts are being checked for their verdicts. */
  readonly #concluding = new Set<string>();
  /** One turn at a time, so that nothing is decided twice. */
  #turning: Promise<unknown> = Promise.resolve();

  constructor(dependencies: OrderExecutorDependencies) {
    this.#dependencies = dependencies;
    this.#orders = dependencies.orderRegistry;
  }

  whyRefused = (of: OfOrder): string => this.#beginning.get(keyOf(of)) ?? "";
  isBeginning = (of: OfOrder): boolean => this.#beginning.has(keyOf(of));

  /** Resolves when the request is in the journal. Throws not-found, wrong-run-state. */
  async request(id: string, request: OperatorOrderRequest): Promise<Order> {
    const known = this.#orders.find(id) ?? (await this.#orders.read(id));
    return await this.#inTurn(async () => {
      await this.#answer(known, request);
      this.turn();
      return this.#reread(known);
    });
  }

  /** Call it before runs are taken over. */
  async takeOver(): Promise<void> {
    for (const order of this.#orders.openOrders) await this.#carryOut(order, decideTakeover);
  }

  /** Decides again. Call it when a run has ended, a step did not begin, or the lease is held again. */
  turn(): void {
    this.#inTurn(async () => {
      for (const order of this.#orders.openOrders) {
        if (!this.#dependencies.mayIssue() || this.#reread(order).life.is === "ended") continue;
        this.#followCommands(order);
        for (const decide of listDecisions(this.#dependencies.kinds, order)) await this.#carryOut(order, decide);
      }
    }).catch((err: unknown) => this.#dependencies.log.error({ err }, "cannot continue open work"));
  }

  async write(id: string, event: OrderEventBody): Promise<void> {
    const { store, clock, log, steps, announce } = this.#dependencies;
    await store.write(id, { atMs: clock.wall(), ...this.#addRunsBefore(id, event) });
    log.info({ order: id, type: event.type }, event.type);
    const order = this.#orders.find(id);
    if (order?.life.is === "ended") steps.close(order);
    announce();
  }

  #addRunsBefore(id: string, event: OrderEventBody): OrderEventBody {
    if (!("steps" in event) && event.type !== "order-resumed") return event;
    const clusters = "steps" in event ? listClusters(event) : (this.#orders.find(id)?.clusters ?? []);
    const { newest } = this.#dependencies.store.state;
    return { ...event, runsBefore: Object.fromEntries(clusters.map((name) => [name, newest.get(name) ?? 0])) };
  }

  async #carryOut(known: Order, decide: Decide): Promise<void> {
    const { executors, log } = this.#dependencies;
    const order = this.#reread(known);
    for (const effect of decide(order, this.#orders.readSituation(this.isBeginning))) {
      if (effect.do === "append") await this.write(order.id, effect.event);
      else if (effect.do === "conclude") this.#conclude(order, effect.event);
      else if (effect.do === "begin") this.#begin(order, effect.step);
      else if (effect.do === "ask-order") await this.#answer(effect.order, effect.request);
      else if (effect.do === "decide-again") await this.#carryOut(order, decide);
      // Not awaited: one run must not hold up the order.
      else
        executors
          .of(effect.run)
          ?.ask(effect.request)
          .catch((err: unknown) => log.warn({ run: effect.run, err }, `cannot ${effect.request.do} a run`));
    }
  }

  /** Other orders go on while the hosts are checked. If this one changes meanwhile, the next turn decides again. */
  #conclude(order: Order, end: OrderEnd): void {
    const { checkHosts, mayIssue, signal, log } = this.#dependencies;
    if (this.#concluding.has(order.id)) return;
    this.#concluding.add(order.id);
    checkHosts(order)
      .then((obstacles) =>
        this.#inTurn(async () => {
          const { life, lastAtMs } = this.#reread(order);
          if (life.is !== order.life.is || lastAtMs !== order.lastAtMs || signal.aborted || !mayIssue()) return;
          await this.write(order.id, addPowerVerdict(order, end, obstacles));
        }),
      )
      .catch((err: unknown) => log.error({ order: order.id, err }, "cannot record the end"))
      .finally(() => this.#concluding.delete(order.id));
  }

  async #answer(order: Order, request: OperatorOrderRequest): Promise<void> {
    const event = validateOrderRequest(this.#dependencies.kinds, this.#reread(order), request);
    if (event) await this.write(order.id, event);
  }

  #begin(order: Order, index: number): void {
    const { kinds, mayIssue, signal, log, announce } = this.#dependencies;
    const [step, of] = [order.steps[index], { id: order.id, step: index }];
    if (!step || this.isBeginning(of)) return;
    this.#beginning.set(keyOf(of), "");
    const isWanted = () => this.#orders.wants(of);
    const recordWait = (reason: string) =>
      this.#inTurn(async () => {
        if (isWanted() && mayIssue()) await this.write(order.id, { type: "order-waiting", step: index, reason });
      });
    beginStep(this.#dependencies, selectPolicy(kinds, order), step, {
      step: index,
      causes: this.#causesOf(order.units),
      attempt: () => this.#attempt(order, of),
      isWanted,
      recordWait,
    })
      .then(async (obstacle) => {
        // A stopping controller cannot probe any more, which says nothing about the step. A new hold is for the next turn to record.
        if (!obstacle || signal.aborted || this.#orders.findHold(of) !== null) return;
        await this.#inTurn(() => this.#carryOut(order, (current) => decideObstacle(kinds, current, index, obstacle)));
      })
      .catch((err: unknown) => log.error({ order: order.id, err }, "cannot begin a step"))
      .finally(() => {
        this.#beginning.delete(keyOf(of));
        announce();
      });
  }

  async #attempt(order: Order, of: OfOrder): Promise<Attempt> {
    const { steps, clock, mayIssue } = this.#dependencies;
    const attempt = await steps.attempt(this.#reread(order), of.step);
    const { event, refused } = attempt;
    this.#beginning.set(keyOf(of), refused[0]?.message ?? "");
    const checkedMs = clock.wall();
    const maySend = () => this.#orders.wants(of) && Math.abs(clock.wall() - checkedMs) < SEND_WITHIN_MS;
    if (event)
      await this.#inTurn(async () => {
        if (!this.#orders.wants(of) || this.#orders.findHold(of) !== null || !mayIssue()) return;
        await this.write(order.id, event);
        this.#followCommands(order, (step) => step === of.step && maySend());
        this.turn();
      });
    return attempt;
  }

  /** Only whoever has just issued a command sends it. All others are settled. */
  #followCommands(order: Order, maySend: (step: number) => boolean = () => false): void {
    const { steps, mayIssue } = this.#dependencies;
    const record = (end: OrderEventBody) =>
      this.#inTurn(async () => {
        if (mayIssue() && this.#reread(order).life.is !== "ended") await this.write(order.id, end);
        this.turn();
      });
    for (const command of listOpenCommands(this.#reread(order)))
      steps.follow(order, command, () => mayIssue() && maySend(command.step), record);
  }

  /** An order that is forgotten has ended, whatever was last seen of it. */
  #reread(order: Order): Order {
    const ended = { is: "ended", how: "aborted", verdict: "", atMs: order.lastAtMs } as const;
    return this.#orders.find(order.id) ?? (order.life.is === "ended" ? order : { ...order, life: ended });
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#turning.then(work);
    this.#turning = done.catch(() => undefined);
    return done;
  }
}

const keyOf = ({ id, step }: OfOrder): string => `${id}/${step}`;
