/** One roll, drain, patch or restart of a cluster with autostart, which changes at a chosen point. Nobody answers a pause. */

import { attentionNow } from "../../../controller/api/messages/status-message.ts";
import { goalOf } from "../../../controller/cluster/plan/node-states.ts";
import { isUnattendedRequest } from "../../../controller/cluster/plan/origin.ts";
import type { RunEvent } from "../../../controller/cluster/run/model/run-events.ts";
import type { Orchestrator } from "../../../controller/server/orchestrator.ts";
import type { JobEvent } from "../../../controller/store/jobs/job-events.ts";
import { PatchDesk } from "../cases/patch-desk.ts";
import { findSubject } from "../judge/relied.ts";
import { dice } from "../kernel/dice.ts";
import { Operator } from "../operator.ts";
import { AnyHosts } from "../products/any-product.ts";
import type { ProductModel, ProductScene } from "../products/model.ts";
import { SingleStoreHosts } from "../products/singlestore.ts";
import { Stage } from "../stage.ts";
import type { SiteOptions } from "../storm/storm-site.ts";

export const VERBS = ["roll", "drain", "patch", "restart"] as const;
export type Verb = (typeof VERBS)[number];

/** A moment right before or after a command, as the number of journalled results until then. */
export interface Point {
  readonly results: number;
  readonly name: string;
  /** The node or host of the command. */
  readonly subject: string;
  readonly successors: readonly string[];
}

const RESULTS = ["phase-ended", "command-ended", "host-command-issued", "host-command-ended"];
/** Longer than autostart waits between two tries. */
const QUIET_MS = 70_000;

/** The smallest cluster of a product that can be rolled. */
export function chooseScene(model: ProductModel): () => ProductScene {
  const draw = (seed: number) => model.draw(dice(seed));
  const countNodes = (seed: number) => draw(seed).declared.nodes.length;
  const seeds = Array.from({ length: 40 }, (_, i) => i + 1).filter((seed) => draw(seed).verb === "roll");
  const [seed = 0] = seeds.toSorted((a, b) => countNodes(a) - countNodes(b));
  return () => draw(seed);
}

export class ChangedRun {
  readonly stage: Stage;
  readonly desk: PatchDesk;
  readonly operator: Operator;
  readonly nodes: string[];
  readonly points: Point[] = [];
  readonly pauses: string[] = [];
  /** The nodes that the person's runs have stopped, and the hosts whose patch has ended well, with repetitions. */
  readonly stopped: string[] = [];
  readonly patched: string[] = [];
  readonly verb: Verb;
  /** Called after each result. */
  onResult: (results: number) => void = () => undefined;
  #results = 0;
  readonly #ownRuns = new Set<string>();

  constructor(model: ProductModel, scene: ProductScene, verb: Verb, options: SiteOptions = {}) {
    const stage = new Stage({ ...options, model, scene, dice: dice(1), controllers: 1, looksOnBeat: true });
    this.stage = stage;
    this.verb = verb;
    this.desk = new PatchDesk(stage);
    this.operator = new Operator(stage, dice(2));
    this.nodes = Object.keys(scene.hosts);
    stage.world.runOnHost = async (host, action) => {
      if (action === "patch" && this.listNodesOn(host).some(this.isRunning))
        stage.witness.fault(`${host} was patched under a running node`);
      await stage.clock.sleep(5_000);
      return 0;
    };
    stage.witness.onEvent.add((log, _n, event) => this.#takeEvent(log, event));
    stage.witness.onJobEvent.add((event, log) => this.#takeEvent(log, event));
  }

  get office(): Orchestrator {
    const office = this.stage.leader?.office;
    if (!office) throw new TypeError("no controller leads");
    return office;
  }

  /** Of the person's order or run. */
  get status() {
    const isJob = this.verb === "drain" || this.verb === "patch";
    const run = this.office.runs(this.stage.scene.cluster).find(({ id }) => id.endsWith(".1"));
    return (isJob ? this.office.jobs.find("order.1") : run)?.status;
  }

  isRunning = (node: string): boolean => this.stage.world.isRunning?.(node) ?? false;
  listNodesOn = (host: string): string[] => this.nodes.filter((node) => this.stage.scene.hosts[node] === host);
  listAlarms = (): string[] =>
    attentionNow(this.office, this.stage.leader?.process.clock.wall() ?? 0).map(
      ({ reason, message }) => `${reason}: ${message}`,
    );

  /** `host`: the one to drain. */
  async begin(host = "", mode?: "step" | "manual", settings = ""): Promise<void> {
    const { stage, desk, verb } = this;
    await desk.apply(`${stage.scene.text}autostart: true\n${settings}`);
    await stage.pass(QUIET_MS);
    let refused: readonly unknown[];
    if (verb === "drain") refused = await desk.start([], { hosts: [host] }, verb);
    else if (verb === "patch") refused = await desk.start([stage.scene.cluster], { reboot: "never" });
    else {
      const answer = await this.operator.start(verb, null, [], mode);
      refused = answer.is === "done" ? answer.value.refused : [answer];
    }
    if (refused.length > 0) throw new Error(`the ${verb} is refused: ${JSON.stringify(refused)}`);
  }

  async abortAll(): Promise<void> {
    for (const { id } of this.office.jobs.all().filter(({ status }) => status.is !== "ended"))
      await this.desk.call((office) => office.jobs.request(id, { do: "abort", who: "ann", reason: "" }));
    if (this.operator.open) await this.operator.ask({ do: "abort", who: "ann", reason: "" });
    await this.settle(0);
  }

  async returnHosts(): Promise<string[]> {
    const hosts = [...this.office.drainedHosts().keys()];
    const refused = hosts.length > 0 ? await this.desk.start([], { hosts }, "return") : [];
    await this.settle(0);
    return refused;
  }

  killNode(node: string): void {
    const { world } = this.stage;
    // Only the server dies. No boot follows that would start an enabled unit.
    if (world instanceof SingleStoreHosts) for (const host of Object.values(world.world.hosts)) host.autostart = false;
    world.killed?.(node);
    world.revived?.(node);
  }

  /** The hosts boot one after the other, the last of the file first. */
  cutPower(): void {
    for (const [i, host] of [...this.stage.hosts.values()].toReversed().entries()) host.losePower(8_000 + 2_000 * i);
  }

  /** Until nothing has been at work for this time. */
  async settle(quietMs = QUIET_MS): Promise<void> {
    const { stage, operator } = this;
    const isBusy = () => {
      const run = operator.open?.run;
      const jobs = stage.leader?.office?.jobs.all().filter(({ status }) => status.is === "running");
      if (!jobs) return true;
      return run?.status.is === "paused"
        ? jobs.some(({ options }) => isUnattendedRequest(options))
        : !!run || jobs.length > 0;
    };
    const endMs = stage.clock.nowMs + 4 * 3_600_000;
    for (let idleMs = 0; idleMs <= quietMs; idleMs = isBusy() ? 0 : idleMs + 5_000) {
      await stage.pass(5_000);
      if (stage.clock.nowMs > endMs) throw new Error(`no end: ${operator.sentence}`);
    }
  }

  #takeEvent(log: string, event: RunEvent | JobEvent): void {
    const { model, witness } = this.stage;
    if (event.type === "run-created" && event.approval?.is !== "autostart") this.#ownRuns.add(log);
    if (!this.#ownRuns.has(log) && log !== "order.1") return;
    // A unit that starts at boot has undone the drain. The host must be drained again before its patch.
    if (event.type === "order-repeated" && model.name === "singlestore") this.stopped.pop();
    if (event.type === "paused" || event.type === "order-paused") this.pauses.push(`${event.rule}: ${event.reason}`);
    if (event.type === "command-issued") this.#addPoint(`before ${event.id}`, event.node);
    if (event.type === "host-command-issued") this.#addPoint(`before ${event.id}`, event.host);
    if (!RESULTS.includes(event.type)) return;
    this.#results += 1;
    if (event.type === "host-command-issued") this.#addPoint(`during ${event.id}`, event.host);
    if (event.type === "command-ended" || event.type === "host-command-ended") {
      const host = witness.starts.find(({ id }) => id === event.id)?.host;
      const subject = event.type === "command-ended" ? findSubject(event.id) : (host ?? "");
      this.#addPoint(`after ${event.id}`, subject);
      const goal = model.definition.actions[event.id.split("/")[3] ?? ""]?.goal;
      if (host && goal === goalOf(model.definition, "stop")) this.stopped.push(subject);
      if (event.type === "host-command-ended" && event.how === "done") this.patched.push(subject);
    }
    this.onResult(this.#results);
  }

  #addPoint(name: string, subject: string): void {
    const { world } = this.stage;
    const successors = world instanceof AnyHosts ? world.listSuccessors() : [];
    if (this.points.at(-1)?.results !== this.#results)
      this.points.push({ results: this.#results, name, subject, successors });
  }
}
