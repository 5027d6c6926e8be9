/**
 * Executes one run: decides, writes the journal, then acts, and feeds results and observations back. All decisions are
 * made in controller/cluster/run.
 */

import type { Clock } from "../../../shared/clock.ts";
import { findNode, isLarge } from "../../../shared/cluster/cluster.ts";
import { routeProbes } from "../../../shared/definition/coordinator.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { visitInSlices } from "../../../shared/slices.ts";
import { describeError } from "../../../shared/text.ts";
import { trace } from "../../../shared/trace.ts";
import { findObservedBoot, type ObservationStore } from "../../cluster/observations/observation-store.ts";
import type { ProxyTarget } from "../../cluster/plan/proxies/proxy-target.ts";
import { isReboot } from "../../cluster/plan/reboots.ts";
import { scaledDeadline } from "../../cluster/run/base/deadlines.ts";
import type { DecisionInput, Effect, UnstampedEvent } from "../../cluster/run/base/decision.ts";
import { freshTimers, type Timers } from "../../cluster/run/base/timers.ts";
import { decide } from "../../cluster/run/decide/decide-run.ts";
import { findSendLimit } from "../../cluster/run/decide/send-limit.ts";
import { waitsForDatabase } from "../../cluster/run/log/database-wait.ts";
import { probesMayFollow, selectWritable } from "../../cluster/run/model/event-rules.ts";
import { currentPhase, getActingNode, type Run } from "../../cluster/run/model/run.ts";
import type { RunEvent } from "../../cluster/run/model/run-events.ts";
import { type OperatorRequest, validateRequest } from "../../cluster/run/operator-request.ts";
import { areKeyNodesUnchanged } from "../../cluster/run/preconditions/achieved-precondition.ts";
import type { Agents } from "../agents/agents.ts";
import { confirmReboot } from "../agents/await-reboot.ts";
import { type CommandDelivery, type Outcome, resolveCommand, sendCommand } from "../agents/command-delivery.ts";
import { nodeMessage } from "../agents/node-message.ts";
import { FOR_START, type ProbeScheduler, RUN_HEARTBEAT_MS, USUAL } from "../agents/probe-scheduler.ts";
import type { AskSite } from "../site-checks/ask-site.ts";
import { SiteCheckCalls } from "../site-checks/site-check-calls.ts";
import { CommandDeliveries } from "./command-deliveries.ts";
import { evaluateAhead } from "./evaluate-ahead.ts";
import { type CheckHostPower, HostPowerCall } from "./host-power-call.ts";
import { EVENTS_PER_WRITE, JournalledRun, type JournalledRunDependencies } from "./journalled-run.ts";
import { Alarm, DecisionPace, StallDetector } from "./pacing.ts";
import { isProxyCommand, ProxyCalls, SENT_WITHIN_MS } from "./proxy-calls.ts";
import { RequestQueue } from "./request-queue.ts";

/** Interval for checking timers and deadlines when nothing else happens and no probe is due sooner. */
const TICK_MS = 1_000;
/** The lower limit of that interval in real time, however much the clock is compressed. */
const TICK_FLOOR_MS = 50;
/** How long an abort waits for a reboot whose phase has no deadline. */
const REBOOT_WITHIN_MS = 15 * 60_000;

export interface RunExecutorDependencies extends JournalledRunDependencies {
  readonly agents: Agents;
  readonly probeScheduler: ProbeScheduler;
  readonly observations: ObservationStore;
  readonly clock: Clock;
  /** Real time, even in a rehearsal: for calls to agents. */
  readonly callClock: Clock;
  readonly speed: number;
  /** False as soon as this controller may not issue commands any more. */
  readonly mayIssue: () => boolean;
  /** Why this node's host must not be rebooted now; null if it may. */
  readonly findRebootBlocker: (run: Run, node: string, host: string) => Promise<string | null>;
  readonly checkHostPower: CheckHostPower;
  /** The decision function. The simulation replaces it to test deliberate bugs. */
  readonly decider?: typeof decide | undefined;
  /** The proxies that the plan uses. */
  readonly proxies?: readonly ProxyTarget[];
  /** The other clusters that the run may hurt. `request` probes them, and returns the milliseconds until the next probe is due. */
  readonly neighbours?: {
    readonly inspect: DecisionInput["inspectNeighbours"];
    readonly request: (effects: readonly Effect[]) => number;
  };
  readonly readFacts?: () => DecisionInput["clusterRecord"];
  readonly askSite?: AskSite | undefined;
  /** Called after each event, and with null when the run's status sentence changes. */
  readonly onChange: (event: RunEvent | null) => void;
}

export class RunExecutor {
  sentence = "";
  /** The other clusters whose observations the run waits for. */
  awaitedClusters: ReadonlySet<string> = new Set();
  readonly definition: Definition;
  readonly #dependencies: RunExecutorDependencies;
  readonly #run: JournalledRun;
  readonly #deliveries: CommandDeliveries;
  readonly #proxies: ProxyCalls;
  readonly #siteChecks: SiteCheckCalls;
  readonly #hostPower: HostPowerCall;
  readonly #requests = new RequestQueue();
  readonly #over = new AbortController();
  readonly #alarm: Alarm;
  readonly #stalls: StallDetector;
  readonly #pace: DecisionPace;
  #timers: Timers = freshTimers;

  constructor(run: Run, definition: Definition, dependencies: RunExecutorDependencies) {
    this.definition = definition;
    this.#dependencies = dependencies;
    this.#alarm = new Alarm(dependencies.clock, this.#over.signal);
    this.#stalls = new StallDetector(dependencies.clock, dependencies.speed);
    this.#pace = new DecisionPace(dependencies.callClock);
    const onEvent = (event: RunEvent) => {
      dependencies.onChange(event);
      // An operator has closed the commands of that host.
      if (event.type === "host-dead") this.#deliveries.keepOnly(this.#run.current.open);
    };
    this.#run = new JournalledRun(run, dependencies, onEvent, this.wake);
    this.#deliveries = new CommandDeliveries({
      ...dependencies,
      onAnswer: (id) => this.#run.acknowledge(id),
      onChange: this.wake,
    });
    this.#siteChecks = new SiteCheckCalls(dependencies, this.wake);
    this.#hostPower = new HostPowerCall(dependencies.checkHostPower, this.wake);
    this.#proxies = new ProxyCalls(dependencies.proxies ?? [], dependencies.probeScheduler, this.#deliveries);
  }

  /** The run as the journal has it. */
  get run(): Run {
    return this.#run.journalled;
  }

  /** Resolves when the run has ended or the signal aborts. Rejects if the lease is lost; nothing may be done then. */
  async driveRun(signal: AbortSignal): Promise<void> {
    const end = () => {
      this.#over.abort(signal.reason);
      this.#deliveries.stopAll(signal.reason);
      this.wake();
    };
    if (signal.aborted) end();
    else signal.addEventListener("abort", end);
    try {
      while (!signal.aborted) {
        if (this.#deliveries.failure) throw this.#deliveries.failure;
        if (this.#run.failure) throw this.#run.failure;
        await this.#pace.mayDecide();
        this.#alarm.reset();
        await this.#takeResults();
        await this.#takeRequests();
        if (isLarge(this.run.cluster) && this.run.status.is === "running") await this.#evaluateAhead();
        if (!(await this.#turn())) {
          if (this.run.status.is === "ended") break;
          this.#run.writeBehind();
          await this.#alarm.rest();
        }
      }
    } finally {
      signal.removeEventListener("abort", end);
      end();
      await this.#deliveries.ended();
      await this.#run.written().catch(() => undefined);
      this.#requests.answer();
      this.#requests.refuse(`this controller no longer drives run ${this.run.id}`);
    }
  }

  /** Validates an operator request. Resolves when it is in the journal and the next decision was made. */
  ask(request: OperatorRequest): Promise<void> {
    const answered = this.#requests.add(request);
    this.wake();
    return answered;
  }

  /** Call this when something changed, to decide again soon. */
  wake = (): void => this.#alarm.wake();

  /**
   * Fills the evaluation cache for the next decision. That may take seconds, which do not count as a stall as long as the event loop turns.
   */
  #evaluateAhead(): Promise<void> {
    return evaluateAhead(this.#dependencies.callClock, this.#run.current, () => {
      if (this.#stalls.turn()) this.#run.ignoreEarlierObservations();
      return this.#readInput();
    });
  }

  /** Makes one decision and carries it out. Returns whether anything was written to the journal. */
  async #turn(): Promise<boolean> {
    const { clock, probeScheduler, speed, decider = decide } = this.#dependencies;
    // Observations that arrived during a stall are older than their arrival time says.
    if (this.#stalls.turn()) this.#run.ignoreEarlierObservations();
    const began = performance.now();
    this.#pace.begins();
    const run = this.#run.current;
    const input = this.#readInput();
    const decision = decider(run, input);
    this.#run.noteWait(waitsForDatabase(run, input, decision));
    trace({ at: "decided", run: run.id, tookMs: performance.now() - began });
    this.#timers = decision.timers;
    this.#say(decision.sentence);
    this.#requests.answer();
    const wanted = decision.effects.flatMap((effect) =>
      effect.do === "probe" ? routeProbes({ cluster: run.cluster, definition: this.definition }, effect) : [],
    );
    const mode = currentPhase(run)?.phase.plan.part === "start" ? FOR_START : USUAL;
    probeScheduler.watch(run.cluster, this.definition, wanted);
    this.#siteChecks.request(run, decision.effects);
    this.#hostPower.request(run, decision.effects);
    const dueMs = Math.min(
      probeScheduler.request(run.cluster, this.definition, wanted, RUN_HEARTBEAT_MS, mode),
      this.#proxies.request(decision.effects),
      this.#dependencies.neighbours?.request(decision.effects) ?? Number.POSITIVE_INFINITY,
    );
    this.awaitedClusters = new Set(
      decision.effects.flatMap((one) => (one.do === "probe-neighbour" ? one.cluster : [])),
    );
    this.#alarm.set(clock.now() + Math.min(dueMs, this.#staggerEndsIn(run), Math.max(TICK_MS, TICK_FLOOR_MS * speed)));
    for (const { id, node } of decision.effects.filter((effect) => effect.do === "settle"))
      this.#deliveries.deliver(id, this.#hostOf(node), async (delivery) =>
        this.#confirm(delivery, await resolveCommand(delivery)),
      );
    this.#pace.ends(run.reverify ? run.cluster.nodes.length : (currentPhase(run)?.phase.steps.size ?? 0));
    return await this.#perform(decision.effects);
  }

  #readInput(): DecisionInput {
    const { observations, clock, speed } = this.#dependencies;
    const { definition } = this;
    const outside = {
      clusterRecord: this.#dependencies.readFacts?.(),
      proxies: this.#proxies.targets,
      siteAnswers: this.#siteChecks.answers,
      hostPower: this.#hostPower.answer,
      inspectNeighbours: this.#dependencies.neighbours?.inspect,
    };
    return { definition, observations, now: clock.now(), speed, timers: this.#timers, ...outside };
  }

  #staggerEndsIn(run: Run): number {
    const { issuedMs } = this.#timers;
    const staggerMs = currentPhase(run)?.phase.plan.staggerMs ?? 0;
    const leftMs = issuedMs === null ? 0 : issuedMs + staggerMs - this.#dependencies.clock.now();
    return leftMs > 0 ? leftMs : Number.POSITIVE_INFINITY;
  }

  /**
   * Writes all events of a decision to the journal at once, then delivers the issued commands. Events that only record what was seen are
   * written in the background. Returns whether to decide again at once.
   */
  async #perform(effects: readonly Effect[]): Promise<boolean> {
    // Operator requests take precedence over the next command.
    const mayIssue = this.#requests.isEmpty && this.#dependencies.mayIssue();
    const events = effects.flatMap((effect) => (effect.do === "append" ? [effect.event] : []));
    const drafts = selectWritable(events, mayIssue).map((draft) => this.#addSeenIn(this.#addBoot(draft)));
    if (drafts.length <= EVENTS_PER_WRITE && drafts.every(({ type }) => probesMayFollow(type))) {
      this.#run.note(drafts);
      return drafts.length > 0;
    }
    // A command must wait for the events that are being written. New observations may arrive meanwhile, so the run decides again.
    if (this.#run.isWriting) {
      await this.#run.written();
      return true;
    }
    const decidedMs = this.#dependencies.clock.now();
    const { clock, speed } = this.#dependencies;
    const isWanted = () => this.#dependencies.mayIssue() && clock.now() <= decidedMs + SENT_WITHIN_MS * speed;
    await this.#run.append(drafts);
    await visitInSlices(this.#dependencies.callClock, drafts, (draft) => {
      if (this.#over.signal.aborted) return;
      if (draft.type === "command-issued") this.#send(draft, decidedMs);
      if (draft.type === "proxy-command-issued") this.#proxies.send(draft, isWanted);
    });
    return drafts.length > 0;
  }

  #send(issued: Extract<UnstampedEvent, { type: "command-issued" }>, decidedMs: number): void {
    const { id, action, parameters = {}, boot } = issued;
    const node = getActingNode(id);
    const { clock, mayIssue } = this.#dependencies;
    // The observations before a command are valid for a limited time. If the journal or the agent takes longer, the
    // command is not sent any more.
    const goodUntilMs = decidedMs + findSendLimit(this.#run.current, this.#readInput(), issued.phase);
    const decidedIn = this.#dependencies.observations.agents.get(this.#hostOf(node))?.heartbeat.boot;
    const maySend = () =>
      this.#run.current.status.is === "running" &&
      this.#run.current.open.has(id) &&
      mayIssue() &&
      clock.now() <= goodUntilMs &&
      areKeyNodesUnchanged(this.#run.current, this.#readInput(), issued.phase);
    const delivery = { node: this.#message(node), action, parameters };
    this.#deliveries.deliver(id, this.#hostOf(node), async (carried) => {
      if (boot === undefined) return await sendCommand(carried, delivery, maySend, decidedIn);
      const reason = await this.#findRebootBlocker(node, boot);
      if (reason === null) return await this.#confirm(carried, await sendCommand(carried, delivery, maySend));
      return (
        (await resolveCommand(carried)) && { ended: { outcome: "refused", code: "wrong-run-state", reason }, tail: [] }
      );
    });
  }

  /** Adds the host's boot id to the event of a reboot command, so that the next leader can detect the reboot too. */
  #addBoot(draft: UnstampedEvent): UnstampedEvent {
    if (draft.type !== "command-issued" || !isReboot(this.definition, draft.action)) return draft;
    const agent = this.#dependencies.observations.agents.get(this.#hostOf(getActingNode(draft.id)));
    return { ...draft, boot: agent?.heartbeat.boot ?? "" };
  }

  /** Adds the boot in which the event's node was seen, so that the run and autostart can tell whether its host has rebooted since. */
  #addSeenIn(draft: UnstampedEvent): UnstampedEvent & Pick<RunEvent, "seenIn"> {
    const isOfStep = draft.type === "step-seen" || draft.type === "step-already" || draft.type === "command-issued";
    const node = isOfStep ? draft.node : draft.type === "command-performed" ? getActingNode(draft.id) : null;
    if (node === null) return draft;
    const { cluster, boots } = this.#run.current;
    const boot = findObservedBoot(this.#dependencies.observations, cluster.name, node)?.id;
    return boot && boot !== boots?.get(node) ? { ...draft, seenIn: { node, boot } } : draft;
  }

  async #findRebootBlocker(node: string, boot: string): Promise<string | null> {
    const { agents, findRebootBlocker } = this.#dependencies;
    const host = this.#hostOf(node);
    const blocker = await findRebootBlocker(this.run, node, host);
    if (blocker !== null) return blocker;
    // With an outdated boot id, the host would seem rebooted at once.
    return await agents.describe(host).then(
      (agent) => (agent.boot === boot ? null : `${host} has another boot id than in its last heartbeat`),
      (error: unknown) => `the boot id of ${host} is unknown: ${describeError(error)}`,
    );
  }

  /** Returns a command's outcome, for a reboot only once the host has a new boot id. An abort waits for that until the phase's deadline. */
  #confirm(delivery: CommandDelivery, outcome: Outcome | null): Promise<Outcome | null> | Outcome | null {
    const { clock, speed } = this.#dependencies;
    const command = this.#run.current.open.get(delivery.id);
    if (command?.boot === undefined) return outcome;
    const withinMs = scaledDeadline(this.run.phases[command.phase]?.plan.withinMs ?? REBOOT_WITHIN_MS, speed);
    const isWanted = () => this.#run.current.status.is !== "aborting" || clock.wall() - command.issuedAtMs < withinMs;
    return confirmReboot(delivery, command.boot, outcome, isWanted);
  }

  async #takeResults(): Promise<void> {
    // A result may arrive while the run's end is being written. It is dropped: the log is closed, and the next run names the hash of its
    // end.
    if (this.run.status.is === "ended") return;
    const results = this.#deliveries.takeResults();
    const typeOf = (id: string) => (isProxyCommand(this.#run.current, id) ? "proxy-command-ended" : "command-ended");
    await this.#run.append(results.map((result) => ({ type: typeOf(result.id), ...result })));
  }

  async #takeRequests(): Promise<void> {
    await this.#requests.carryOut(async (request) => {
      const draft = validateRequest(this.#run.current, request, this.definition);
      if (draft) await this.#run.append([draft]);
    });
  }

  /** When a node last showed progress towards its goal. Undefined if no condition measures that. */
  get movedAt(): number | undefined {
    const times = [...this.#timers.movements.values()].map(({ sinceMs }) => sinceMs);
    return times.length === 0 ? undefined : Math.max(...times);
  }

  #say(sentence: string): void {
    const text = `${sentence}${this.#deliveries.hindrances()}`;
    if (text === this.sentence) return;
    this.sentence = text;
    this.#dependencies.onChange(null);
  }

  #message(name: string) {
    const node = findNode(this.run.cluster, name);
    if (!node) throw new TypeError(`unknown node ${name}`);
    return nodeMessage(this.run.cluster, this.definition, node, this.run.digest);
  }

  #hostOf = (name: string): string => findNode(this.run.cluster, name)?.host ?? name;
}
