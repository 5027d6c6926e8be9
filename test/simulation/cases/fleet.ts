/** Single cases on the simulation's stage: one controller, and only the faults that the test causes. The witness judges them too. */

import type { ObservationStore } from "../../../controller/cluster/observations/observation-store.ts";
import type { ClusterRecord, Plan, PlanOptions } from "../../../controller/cluster/plan/plan-types.ts";
import type { RunSummary } from "../../../controller/cluster/run/earlier/summarize-run.ts";
import { evolve, fold } from "../../../controller/cluster/run/model/evolve-run.ts";
import type { Run } from "../../../controller/cluster/run/model/run.ts";
import type { RunEvent } from "../../../controller/cluster/run/model/run-events.ts";
import type { OperatorRequest } from "../../../controller/cluster/run/operator-request.ts";
import type { Agents, WireCommand } from "../../../controller/runtime/agents/agents.ts";
import type { Orchestrator } from "../../../controller/server/orchestrator.ts";
import type { Cluster } from "../../../shared/cluster/cluster.ts";
import { withFeatureFlags } from "../../../shared/definition/feature-flags.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { MusterError } from "../../../shared/errors.ts";
import type { Observation } from "../../../shared/state/observation.ts";
import { readVerb } from "../../../shared/verbs.ts";
import { sound, soundController } from "../bugs/flaws.ts";
import { BLANK_COMMAND } from "../controllers/calls.ts";
import type { SimController } from "../controllers/controller.ts";
import type { SimHost } from "../hosts/host.ts";
import type { SimClock } from "../kernel/clock.ts";
import { dice } from "../kernel/dice.ts";
import { buildScene, type ProductWorld, type Site } from "../products/model.ts";
import { EPOCH_MS } from "../products/model-hosts.ts";
import { Stage } from "../stage.ts";

/** A standby takes over after this. */
export const TAKEOVER_MS = 3_000;
/** Longer than any automatic wait. */
const SETTLES_WITHIN_MS = 4 * 3_600_000;
const NO_OPTIONS: PlanOptions = { overrides: [], without: [], leader: null };

type CallKind = "look" | "execute" | "settle" | "watch";
/** `epoch` counts the controller's processes. */
export type Delivered = { readonly atMs: number; readonly epoch: number; readonly observation: Observation };
export type Journalled = { readonly atMs: number; readonly epoch: number; readonly event: RunEvent };

export class Fleet<H extends ProductWorld = ProductWorld> {
  readonly stage: Stage;
  readonly clock: SimClock;
  readonly hosts: H;
  readonly cluster: Cluster;
  readonly controller: SimController;
  readonly delivered: Delivered[] = [];
  readonly log: Journalled[] = [];
  readonly sentences: string[] = [];
  /** The states of the run that somebody has seen who reads it after each change. */
  readonly shown = new Set<Run["status"]["is"]>();
  /** A call succeeds, its request is lost, or its reply is. */
  fate: (host: string, kind: CallKind) => "through" | "lost" | "unanswered" = () => "through";
  /** False loses the observation on its way. */
  delivers: (observation: Observation) => boolean = () => true;
  /** Called when an event is in the journal and not yet acknowledged: the place for a crash. */
  onWritten: (log: string, n: number, event: RunEvent) => void = () => undefined;
  readonly #reported = new Map<string, WireCommand>();
  #journalled: Run | null = null;
  #epoch = 1;

  /** `looksOnBeat`: agents also probe when nobody asks. */
  constructor(definition: Definition, text: string, build: (site: Site) => H, looksOnBeat = false) {
    const scene = buildScene(definition, { text, verb: "" }, build);
    const model = { name: definition.product, definition, draw: () => scene, measured: scene };
    const flaws = {
      ...sound,
      controller: () => ({ ...soundController, agents: this.#intercept, office: this.#follow }),
    };
    this.stage = new Stage({ model, scene, dice: dice(1), controllers: 1, looksOnBeat, flaws });
    this.clock = this.stage.clock;
    this.hosts = this.stage.world as H;
    this.cluster = scene.declared;
    this.controller = this.stage.controllers[0] as SimController;
    for (const one of [this.controller, ...this.stage.hosts.values()]) one.wallOffsetMs = EPOCH_MS;
    this.controller.receives = (observation, retained) =>
      retained ||
      (this.delivers(observation) &&
        this.delivered.push({ atMs: this.clock.nowMs, epoch: this.#epoch, observation }) > 0);
    // A controller that ends by itself has a bug, which a restart would hide.
    this.controller.kill = () => this.stage.witness.fault("the controller has ended by itself");
    this.stage.witness.onEvent.add((log, n, event) => {
      this.log.push({ atMs: this.clock.nowMs, epoch: this.#epoch, event });
      this.onWritten(log, n, event);
      this.#journalled = n === 1 || !this.#journalled ? fold([event]) : evolve(this.#journalled, event);
    });
  }

  get run(): Run {
    const run = this.#open?.run ?? this.#journalled;
    if (!run) throw new TypeError("no run has begun");
    return run;
  }

  get sentence(): string {
    const status = this.#journalled?.status;
    return this.#open?.sentence ?? (status?.is === "ended" ? status.verdict : "");
  }

  get definition(): Definition {
    return this.#open?.definition ?? withFeatureFlags(this.stage.model.definition, this.cluster.options);
  }

  get alive(): boolean {
    return this.controller.process.alive;
  }

  get view(): ObservationStore {
    return this.#office.observations;
  }

  readClusterRecord = (): ClusterRecord => this.#office.readClusterRecord(this.cluster.name);
  events = (): RunEvent[] => this.log.map(({ event }) => event);
  /** The runs before this one. */
  earlier = (): RunSummary[] => this.#office.runs(this.cluster.name).filter(({ id }) => id !== this.run.id);
  host = (name: string): SimHost => this.stage.hosts.get(name) as SimHost;
  /** Ids in the order in which they really started there. */
  startedOn = (name: string): string[] =>
    this.stage.witness.starts.flatMap(({ host, id }) => (host === name ? [id] : []));
  isSettled = (): boolean => ["paused", "ended"].includes(this.run.status.is);
  pass = (ms: number): Promise<boolean> => this.stage.pass(ms);
  crash = (): void => this.controller.stop();

  takeOver(): void {
    this.crash();
    this.#epoch += 1;
    this.controller.start();
  }

  cutOff(host: string, isCut = true): void {
    if (isCut) this.host(host).breakCalls();
    for (const other of ["nats", this.controller.name]) this.stage.network[isCut ? "cut" : "join"](host, other);
    this.host(host).flush();
  }

  /** From now on the agent reports this ending, whatever the command does. */
  report(host: string, id: string, ending: Partial<WireCommand>): void {
    this.#reported.set(id, { ...BLANK_COMMAND, id, ...ending });
    this.host(host).breakCalls();
  }

  async plan(verb: string, options: Partial<PlanOptions> = {}): Promise<Plan> {
    return (await this.#call((office) =>
      office.plan(this.cluster.name, readVerb(verb), { ...NO_OPTIONS, ...options }),
    )) as Plan;
  }

  /** The rules that speak against stopping these hosts together. */
  async listStopRules(...hosts: string[]): Promise<string[]> {
    const verdict = await this.#call((office) => office.okToStop(hosts));
    if (!verdict) throw new Error("the controller has died");
    return [...new Set(verdict.reasons.map(({ rule }) => rule))];
  }

  /** Throws unless the order ends as done. */
  async runOnHost(verb: "drain" | "return", host: string): Promise<void> {
    const about = { clusters: [this.cluster.name], pin: "", who: "a test", reason: "a test", ticket: "" };
    const options = { ...NO_OPTIONS, hosts: [host] };
    const started = await this.#call((office) => office.jobs.start({ ...about, verb, options, onPause: "abort" }));
    if (!started?.job)
      throw new Error(
        JSON.stringify(started)
          .match(/"refused":\[.*?\]/g)
          ?.join(),
      );
    const { id } = started.job;
    await this.until(() => this.#office.jobs.find(id)?.status.is === "ended", `${id} ends`);
    const { status } = this.run;
    if (status.is !== "ended" || status.how !== "done") throw new Error(this.sentences.slice(-3).join("\n"));
  }

  /** Plans and starts a run; throws if the plan is refused. */
  async start(verb: string, some: Partial<PlanOptions> = {}, onPause: "ask" | "abort" = "ask"): Promise<Plan> {
    const about = { cluster: this.cluster.name, pin: "", who: "a test", reason: "a test", ticket: "" };
    const options = { ...NO_OPTIONS, ...some };
    const { plan } =
      (await this.#call((office) => office.start({ ...about, verb: readVerb(verb), options, onPause }))) ?? this.run;
    if (plan.refused.length > 0) throw new Error(plan.refused.map((one) => `${one.rule}: ${one.message}`).join("; "));
    return plan;
  }

  /** Returns the sentence that the caller gets in the response. */
  async ask(request: OperatorRequest): Promise<string> {
    return (await this.#call((office) => office.request(this.run.id, request)))?.sentence ?? "";
  }

  /** Waits until the run is paused or has ended, or the controller is dead. */
  async settled(): Promise<Run> {
    await this.until(
      () => !this.alive || (this.controller.leads && this.isSettled()),
      "the run is paused or has ended",
    );
    return this.run;
  }

  /** Waits for the next event of that kind. */
  async journalled(what: string, matches: (event: RunEvent) => boolean): Promise<void> {
    const before = this.log.length;
    await this.until(() => this.log.slice(before).some(({ event }) => matches(event)), what);
  }

  async until(condition: () => boolean, what: string, withinMs = SETTLES_WITHIN_MS): Promise<void> {
    const { faults } = this.stage.witness;
    const came = await this.clock.until(() => faults.length > 0 || condition(), withinMs);
    if (faults.length > 0) throw new Error(faults.join("\n"));
    if (!came) throw new Error(`never came: ${what}; ${this.#journalled?.status.is}: ${this.sentence}`);
  }

  get #open() {
    return this.controller.office?.openRuns(this.cluster.name)[0];
  }

  get #office(): Orchestrator {
    if (!this.controller.office) throw new TypeError("no controller leads");
    return this.controller.office;
  }

  /** Null if the controller dies before it answers. */
  async #call<T>(work: (office: Orchestrator) => Promise<T>): Promise<T | null> {
    await this.until(() => this.controller.leads, "the controller leads");
    const office = this.#office;
    const applied = office.clusters().length > 0 ? null : office.apply("cluster.yaml", this.stage.scene.text, "a test");
    const answer = Promise.resolve(applied).then(() => work(office));
    let isAnswered = false;
    void Promise.allSettled([answer]).then(() => {
      isAnswered = true;
    });
    await this.until(() => isAnswered || !this.alive, "the controller answers");
    return isAnswered ? await answer : null;
  }

  readonly #follow = (office: Orchestrator): Orchestrator => {
    office.onChange(
      () =>
        void Promise.resolve().then(() => {
          const open = this.#open;
          if (open) this.shown.add(open.run.status.is);
          if (open && open.sentence !== this.sentences.at(-1)) this.sentences.push(open.sentence);
        }),
    );
    return office;
  };

  readonly #intercept = (agents: Agents): Agents => {
    const { clock } = this.controller.process;
    const reported = this.#reported;
    const call = async <T>(host: string, kind: CallKind, send: () => T | Promise<T>): Promise<T> => {
      const fate = this.fate(host, kind);
      if (fate === "through") return await send();
      if (fate === "unanswered") await send();
      await clock.sleep(1_000);
      throw new MusterError("agent-away", `${host} does not answer`);
    };
    return {
      ...agents,
      probe: (host, request) => call(host, "look", () => agents.probe(host, request)),
      execute: (host, request) =>
        call(host, "execute", () => agents.execute(host, request)).then((one) => reported.get(one.id) ?? one),
      resolveCommands: async (host, ids) =>
        (await call(host, "settle", () => agents.resolveCommands(host, ids))).map((one) => reported.get(one.id) ?? one),
      async *watch(host, id, offset, signal) {
        const command = reported.get(id);
        if (command) yield { offset, output: Buffer.alloc(0), command };
        else yield* await call(host, "watch", () => agents.watch(host, id, offset, signal));
      },
    };
  };
}
