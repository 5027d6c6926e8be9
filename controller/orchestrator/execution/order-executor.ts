/**
 * Executes the open orders: starts the run of each step when the steps before it are done. All state is in the journal,
 * so the next leader continues from the same logs.
 */

import type { Clock } from "../../../shared/clock.ts";
import { MusterError } from "../../../shared/errors.ts";
import type { Logger } from "../../../shared/log.ts";
import type { GivenApproval } from "../../approvals/approval-events.ts";
import { accountFor } from "../../orders/deadline/account.ts";
import { hasDeadline } from "../../orders/deadline/deadline.ts";
import { completeAccount, decideOrder, listDue, type RunOfStep, stepNow } from "../../orders/decide-order.ts";
import { type HostOrderVerb, isHostOrder, type OrderScope, omitPower } from "../../orders/hosts/host-scope.ts";
import { findDeadline, findOverdue } from "../../orders/hosts/patch-progress.ts";
import type { Needs } from "../../orders/needs.ts";
import { listClusters, listOpenCommands, type Order } from "../../orders/order.ts";
import { nameStep, type OrderEventBody } from "../../orders/order-events.ts";
import { type OperatorOrderRequest, validateOrderRequest } from "../../orders/order-request.ts";
import { switchesPower } from "../../orders/power/power-account.ts";
import type { SequencedStep } from "../../orders/sequence.ts";
import { waitsForWindows } from "../../orders/windows/units.ts";
import type { Plan, PlanOptions } from "../../plan/plan-types.ts";
import { REVERIFY_GAP_MS } from "../../run/decide/reverify.ts";
import type { OfOrder } from "../../run/model/run-events.ts";
import { type StoredState, stepKey } from "../../store/projection.ts";
import { validateWindowOptions } from "../../windows/window-rule.ts";
import { beginWithin } from "../deadline/begin-within.ts";
import type { DeadlineKeeper } from "../deadline/deadline-keeper.ts";
import type { PlanSteps } from "../deadline/plan-within.ts";
import type { HostCommandRunner } from "../hosts/host-command-runner.ts";
import type { OrderApi, StartOrderRequest } from "../orchestrator-api.ts";
import { type HeldStep, OrderRegistry } from "../order-registry.ts";
import { type PlannedOrder, planOrder, planRollOrder } from "../planning/order-planner.ts";
import { CLUSTER_CHANGED, type WindowGate } from "../planning/window-gate.ts";
import { withdrawCommand } from "../power/follow-power.ts";
import { type BegunStep, beginStep } from "./begin-step.ts";
import { type RequestedBefore, RequestKeys } from "./request-keys.ts";

/** A command that was not sent this soon after its checks is settled, and checked again. */
const SEND_WITHIN_MS = 10_000;

export interface OrderExecutorDependencies {
  readonly store: { readonly state: StoredState; write(log: string, event: object): Promise<void> };
  readonly clock: Pick<Clock, "wall" | "sleep">;
  readonly log: Logger;
  /** False as soon as this controller may not start anything any more. */
  readonly mayIssue: () => boolean;
  readonly needs: () => Needs;
  /** Throws MusterError("not-leader"). */
  readonly mustLead: () => void;
  /** Throws not-found, run-open or in-order if the cluster cannot be part of a new order now. */
  readonly mustBeFree: (cluster: string, verb: string) => void;
  /** Null if no cluster needs a second person. Throws approval-needed, own-approval, approval-over. */
  readonly mustBeApproved: (request: StartOrderRequest) => GivenApproval | null;
  /** `handled`: clusters that the same order stops or starts first, so that their current state does not matter. */
  readonly plan: (cluster: string, verb: string, options: PlanOptions, handled: ReadonlySet<string>) => Promise<Plan>;
  /**
   * Plans one step and starts its run. `run` is null if the plan is refused. Throws the same errors as starting a run.
   */
  readonly begin: (order: Order, step: SequencedStep, of: OfOrder) => Promise<BegunStep>;
  readonly resolveScope: <T extends OrderScope>(request: T) => T;
  readonly planHosts: (scope: OrderScope & { readonly verb: HostOrderVerb }) => Promise<PlannedOrder>;
  readonly addPower: (planned: PlannedOrder, options: PlanOptions) => Promise<PlannedOrder>;
  readonly hostCommands: Pick<HostCommandRunner, "follow" | "close">;
  readonly windows: Pick<WindowGate, "reviewPlan" | "digestClusters" | "findHolds">;
  readonly planWithin: (scope: OrderScope, planSteps: PlanSteps) => Promise<PlannedOrder>;
  readonly deadlines: Pick<DeadlineKeeper, "attend">;
  /** Real time, even in a rehearsal. */
  readonly technical: Pick<Clock, "sleep">;
  readonly onChange: () => void;
  /** Aborts all waiting. */
  readonly signal: AbortSignal;
}

interface StartedOrder {
  readonly order: Order | null;
  readonly plan: PlannedOrder;
}

export class OrderExecutor implements OrderApi {
  readonly #dependencies: OrderExecutorDependencies;
  readonly #orders: OrderRegistry;
  /** Steps whose run is being planned now, with why the last attempt was refused. */
  readonly #beginning = new Map<string, string>();
  readonly #keys = new RequestKeys<StartedOrder>();
  /** Creates orders one at a time, so that no two take the same cluster. */
  #making: Promise<unknown> = Promise.resolve();
  /** Runs one turn at a time, so that nothing is decided twice. */
  #turning: Promise<unknown> = Promise.resolve();

  constructor(dependencies: OrderExecutorDependencies) {
    this.#dependencies = dependencies;
    this.#orders = new OrderRegistry(dependencies.store);
  }

  all = (): readonly Order[] => this.#orders.all();
  get = (id: string): Order => this.#orders.get(id);
  runOf = (order: Order): RunOfStep => this.#orders.runOf(order);
  holding = (cluster: string): HeldStep | null => this.#orders.holding(cluster);
  whyRefused = (of: OfOrder): string => this.#beginning.get(stepKey(of)) ?? "";
  isBeginning = (of: OfOrder): boolean => this.#beginning.has(stepKey(of));

  /**
   * Probes and plans every cluster in sequence. Changes nothing. Throws needs-cycle, bad-input, and planning errors.
   */
  async plan(clusters: readonly string[], verb: string, options: PlanOptions): Promise<PlannedOrder> {
    if (hasDeadline(options))
      return await this.#dependencies.planWithin({ clusters, verb, options }, (names, plan) =>
        this.#planSteps(names, verb, options, plan),
      );
    return this.#dependencies.windows.reviewPlan(await this.#planSteps(clusters, verb, options), options);
  }

  async #planSteps(
    clusters: readonly string[],
    verb: string,
    options: PlanOptions,
    plan = this.#dependencies.plan,
  ): Promise<PlannedOrder> {
    const { needs, planHosts, resolveScope } = this.#dependencies;
    if (switchesPower(options))
      return await this.#dependencies.addPower(
        await this.#planSteps(clusters, verb, omitPower(options), plan),
        options,
      );
    if (isHostOrder(verb)) return await planHosts(resolveScope({ verb, clusters, options }));
    if (verb === "roll" && options.inWindow && clusters.length === 1)
      return planRollOrder(await plan(clusters[0] ?? "", verb, options, new Set()));
    return await planOrder(verb, clusters, needs(), (cluster, get, handled) => plan(cluster, get, options, handled));
  }

  /** `order` is null if a plan is refused. Throws run-open, in-order, plan-changed, and the errors of `plan`. */
  start(request: StartOrderRequest): Promise<StartedOrder> {
    const started = this.#making.then(() =>
      this.#keys.once(
        request,
        () => this.#madeBefore(request),
        () => this.#make(request),
      ),
    );
    this.#making = started.catch(() => undefined);
    return started;
  }

  /** What the same request has started before. Its plan has been carried out: only its steps are still known. */
  async #madeBefore({ key }: StartOrderRequest): Promise<RequestedBefore<StartedOrder> | null> {
    this.#dependencies.mustLead();
    const order = this.all().find((one) => one.key === key);
    if (!order) return null;
    const { verb, steps } = order;
    return { ...order, answer: { order, plan: { id: "", verb, steps, plans: [], warnings: [] } } };
  }

  async #make(asked: StartOrderRequest): Promise<StartedOrder> {
    const request = this.#dependencies.resolveScope(asked);
    const { clusters, pin, approval: _, ...about } = request;
    this.#dependencies.mustLead();
    const deadlineMs = this.#dependencies.clock.wall() + (about.options.withinMs ?? 0);
    const locked = hasDeadline(about.options) ? [] : clusters;
    for (const name of locked) this.#dependencies.mustBeFree(name, about.verb);
    validateWindowOptions(request, true);
    const waits = waitsForWindows(request);
    if (waits) this.#mustNotWaitTwice(request);
    const approval = this.#dependencies.mustBeApproved(request);
    const plan = await this.plan(clusters, about.verb, about.options);
    if (plan.plans.some(({ refused }) => refused.length > 0)) return { order: null, plan };
    if (pin !== "" && pin !== plan.id)
      throw new MusterError(
        "plan-changed",
        `the order is ${plan.id} now, not ${pin}: the state of the cluster has changed`,
      );
    // Planning takes time, and somebody may have started a run of one of the clusters meanwhile.
    for (const name of locked) this.#dependencies.mustBeFree(name, about.verb);
    const { id, ...gap } = this.#orders.nextId();
    const { verb, steps } = plan;
    await this.#write(id, {
      ...(isHostOrder(verb)
        ? { type: "host-order-created", clusters }
        : { type: waits ? "window-order-created" : "order-created" }),
      ...(switchesPower(about.options) && { type: "power-order-created" }),
      ...(waits && { digests: this.#dependencies.windows.digestClusters(plan) }),
      ...(plan.deadline && { type: "deadline-order-created", deadline: { ...plan.deadline, atMs: deadlineMs } }),
      order: id,
      ...gap,
      ...about,
      verb,
      steps,
      ...(approval ? { approval } : {}),
    });
    this.turn();
    return { order: this.get(id), plan };
  }

  /** A request that is sent again must not cause a second outage. Throws in-order. */
  #mustNotWaitTwice({ verb, clusters, options: { hosts } }: OrderScope): void {
    const overlaps = (order: Order) =>
      hosts?.length
        ? hosts.some((host) => order.options.hosts?.includes(host))
        : listClusters(order).some((name) => clusters.includes(name));
    const { id } =
      this.#orders.allOpen().find((order) => order.verb === verb && waitsForWindows(order) && overlaps(order)) ?? {};
    if (id)
      throw new MusterError("in-order", `${id} already waits for a window to ${verb} there; see: muster why ${id}`);
  }

  /** Validates an operator request. Resolves when it is in the journal. */
  async request(id: string, request: OperatorOrderRequest): Promise<Order> {
    return await this.#inTurn(async () => {
      const order = this.get(id);
      const event = validateOrderRequest(order, request, this.runOf(order));
      if (event) await this.#write(id, event);
      this.turn();
      return this.get(id);
    });
  }

  /** Called before runs are taken over: an order that had no leader for long waits for a person. */
  async takeOver(): Promise<void> {
    for (const order of this.#orders.allOpen()) {
      for (const command of listOpenCommands(order))
        if (command.last) await this.#write(order.id, withdrawCommand(command));
      const gapMs = this.#dependencies.clock.wall() - this.#orders.lastAtMs(order);
      if (order.life.is === "paused" || (gapMs >= 0 && gapMs < REVERIFY_GAP_MS)) continue;
      if (this.#orders.isResting(order)) continue;
      // The command may have restarted this controller, or rebooted its host.
      if (listOpenCommands(order).some((one) => this.#dependencies.clock.wall() < findDeadline(order, one))) continue;
      const text = gapMs < 0 ? "the clock ran backwards" : `${Math.round(gapMs / 60_000)} min have passed`;
      const reason = `no controller led meanwhile: ${text} since its last event`;
      if (!order.deadline)
        await this.#write(order.id, { type: "order-paused", rule: "resume-gap", reason, step: null });
      else if (order.verb === "stop") {
        const { text: account } = accountFor(
          order,
          order.steps.map((_, step) => stepNow(order, this.runOf(order), step)),
        );
        await this.#write(order.id, {
          type: "order-ended",
          how: "failed",
          verdict: `Given up, because ${reason}. ${account}`,
        });
      }
    }
  }

  /** Decides again. Call this when a run ended, a step did not start, or the lease is held again. */
  turn(): void {
    this.#inTurn(async () => {
      for (const order of this.#orders.allOpen()) await this.#turnOf(order.id);
    }).catch((error: unknown) => this.#dependencies.log.error({ err: error }, "cannot continue the orders"));
  }

  async #turnOf(id: string): Promise<void> {
    if (!this.#dependencies.mayIssue() || this.get(id).life.is === "ended") return;
    this.#followCommands(id);
    const overdue = findOverdue(this.get(id), this.#dependencies.clock.wall());
    if (overdue) await this.#pause(id, overdue.step, overdue.rule, overdue.why);
    if (this.get(id).deadline) await this.#dependencies.deadlines.attend(id, (log, event) => this.#write(log, event));
    else await this.#recordHolds(this.get(id));
    const order = this.get(id);
    const { effects } = decideOrder(order, this.runOf(order), (step) => this.isBeginning({ id, step }));
    for (const effect of effects) {
      if (effect.do === "append") await this.#write(id, effect.event);
      else this.#begin(order, effect.step);
    }
  }

  /** Journals which steps wait for a window. A pause is put off while a unit is under way: it would leave that host down. */
  async #recordHolds(order: Order): Promise<void> {
    if (order.life.is !== "running") return;
    const { id, steps, waiting } = order;
    const due = listDue(
      order,
      steps.map((_, step) => stepNow(order, this.runOf(order), step)),
    );
    const holds = this.#dependencies.windows.findHolds(order, due);
    const isIdle = () => !this.#orders.isUnderWay(order) && !due.some((step) => this.isBeginning({ id, step }));
    for (const step of due) {
      const { rule, reason = "" } = holds.get(step) ?? {};
      if (rule && isIdle()) return await this.#pause(id, step, rule, reason);
      if (reason !== (waiting?.[step] ?? "")) await this.#write(id, { type: "order-waiting", step, reason });
    }
  }

  #begin(order: Order, index: number): void {
    const step = order.steps[index];
    const of = { id: order.id, step: index };
    if (!step || this.isBeginning(of)) return;
    this.#beginning.set(stepKey(of), "");
    const { begin, clock, signal } = this.#dependencies;
    const isWanted = () =>
      this.get(order.id).life.is === "running" &&
      !this.get(order.id).skipped.has(index) &&
      this.get(order.id).givenUp?.[index] === undefined;
    const isHeld = () => this.#dependencies.windows.findHolds(this.get(order.id), [index]).size > 0;
    const attempt = async (): Promise<BegunStep> => {
      const begun = await begin(this.get(order.id), step, of);
      const { event } = begun;
      this.#beginning.set(stepKey(of), begun.plan.refused[0]?.message ?? "");
      const checkedMs = clock.wall();
      if (event)
        await this.#inTurn(async () => {
          if (!isWanted() || isHeld() || !this.#dependencies.mayIssue()) return;
          await this.#write(order.id, event);
          const isFresh = () => Math.abs(clock.wall() - checkedMs) < SEND_WITHIN_MS;
          this.#followCommands(order.id, (one) => one === index && isWanted() && isFresh());
          this.turn();
        });
      return begun;
    };
    const isPatch = order.verb === "patch" || order.options.powerOn === true;
    const beginning = { clock, signal, isWanted, begin: attempt, isPatch };
    const recordWait = (reason: string) =>
      this.#inTurn(async () => {
        if (isWanted() && this.#dependencies.mayIssue())
          await this.#write(order.id, { type: "order-waiting", step: index, reason });
      });
    (order.deadline && step.cluster
      ? beginWithin(beginning, this.#dependencies.technical, order.waiting?.[index] ?? "", recordWait)
      : beginStep(beginning)
    )
      .then(async (stop) => {
        // The window has closed meanwhile, or other work came first: the next turn says so.
        if (
          stop &&
          (isHeld() || (stop.rule === "run-open" && this.#orders.isResting(this.get(order.id), step.cluster)))
        )
          return;
        // A stopping controller cannot probe any more, which says nothing about the step: the next leader will start
        // it.
        if (stop && !signal.aborted) await this.#inTurn(() => this.#pause(order.id, index, stop.rule, stop.why));
      })
      .catch((error: unknown) => this.#dependencies.log.error({ order: order.id, err: error }, "cannot begin a step"))
      .finally(() => {
        this.#beginning.delete(stepKey(of));
        this.#dependencies.onChange();
      });
  }

  /** Only whoever has just issued a command sends it. All others are settled. */
  #followCommands(id: string, maySend: (step: number) => boolean = () => false): void {
    const { hostCommands, mayIssue } = this.#dependencies;
    const record = (end: OrderEventBody) =>
      this.#inTurn(async () => {
        if (mayIssue() && this.get(id).life.is !== "ended") await this.#write(id, end);
        this.turn();
      });
    for (const command of listOpenCommands(this.get(id)))
      hostCommands.follow(command, () => mayIssue() && maySend(command.step), record);
  }

  async #pause(id: string, index: number, rule: string, why: string): Promise<void> {
    const { life, steps, skipped, onPause, deadline } = this.get(id);
    if (life.is !== "running" || skipped.has(index)) return;
    if (deadline) return await this.#write(id, { type: "order-gave-up", step: index, reason: why });
    const reason = `${nameStep(steps[index])}: ${why}`;
    if (onPause === "abort") {
      const verdict = `Aborted instead of pausing: ${reason}`;
      await this.#write(id, { type: "order-ended", how: "aborted", verdict });
    } else {
      const seen = rule === CLUSTER_CHANGED && { digests: this.#dependencies.windows.digestClusters(this.get(id)) };
      await this.#write(id, { type: "order-paused", rule, reason, step: index, ...seen });
    }
  }

  async #write(id: string, event: OrderEventBody): Promise<void> {
    const account =
      event.type === "order-ended" && completeAccount(this.get(id), this.runOf(this.get(id)), event.verdict);
    await this.#dependencies.store.write(id, { atMs: this.#dependencies.clock.wall(), ...event, ...account });
    this.#dependencies.log.info({ order: id, type: event.type }, event.type);
    if (event.type === "order-ended") this.#dependencies.hostCommands.close(this.get(id));
    this.#dependencies.onChange();
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#turning.then(work);
    this.#turning = done.catch(() => undefined);
    return done;
  }
}
