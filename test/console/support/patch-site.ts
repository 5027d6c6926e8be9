/** An in-memory fleet of clusters with three hosts each. Its patches have the planner's steps, and advance as far as a test says. */

import type { PlanOptions } from "../../../controller/cluster/plan/plan-types.ts";
import { summarizeRun } from "../../../controller/cluster/run/earlier/summarize-run.ts";
import { JOB_KINDS } from "../../../controller/jobs/kinds.ts";
import { sequencePatch } from "../../../controller/jobs/patch/sequence-patch.ts";
import type { HostFacts } from "../../../controller/runtime/agents/agents.ts";
import { evolveJob, type Job, recordRun } from "../../../controller/store/jobs/job.ts";
import type { JobEvent, JobEventBody, PlannedCommand, PlannedStep } from "../../../controller/store/jobs/job-events.ts";
import { findOccupant } from "../../../controller/store/jobs/occupancy.ts";
import { resolveScope } from "../../../controller/store/jobs/scope.ts";
import { isHostAction } from "../../../shared/config/patching.ts";
import { FakeOffice, fleetOf, noJobs, planned, runOf } from "../../controller/api/fake-orchestrator.ts";
import { atscale, clusterOf, leader, listing, replica, upNode } from "../../support/atscale-sight.ts";

const NO_OPTIONS: PlanOptions = { overrides: [], without: [], leader: null };
const ROLES = ["coordinator", "engine", "engine"];
const STEP_MS = 20_000;
const DAY_SECONDS = 86_400;

const FACTS: HostFacts = {
  ...{ system: "Debian GNU/Linux 12", kernel: "6.1.0-27-amd64", uptimeSeconds: 41 * DAY_SECONDS },
  ...{ cores: 8, memoryBytes: 1, memoryFreeBytes: 1, load: 0, disks: [], automaticRestarts: null, bootUnits: [] },
};

/** The clusters are bi-1, bi-2 …, and their hosts db-1 to db-3, db-4 to db-6 … */
export class PatchSite extends FakeOffice {
  #startJob: Job | null = null;
  #steps: readonly PlannedStep[] = [];
  #events: JobEvent[] = [];
  #atMs = Date.now() - 4 * 3_600_000;

  constructor(hosts: number) {
    super();
    this.known = [];
    this.world = {};
    for (let n = 1; 3 * n <= hosts; n += 1) this.#addCluster(`bi-${n}`, 3 * n - 2);
    this.factsOfHosts = new Map(Object.keys(this.world).map((host) => [host, FACTS]));
    const all = () => (this.#startJob ? [this.#startJob] : []);
    this.readClusterRecord = (cluster) => ({
      ...this.remembered,
      openJobs: all()
        .filter(({ status, clusters }) => status.is !== "ended" && clusters.includes(cluster))
        .map(({ id, verb, status }) => ({ id, verb, job: id, isIdle: status.is === "paused" })),
    });
    this.jobs = {
      ...noJobs,
      all,
      find: (id) => all().find((job) => job.id === id),
      list: async () => all(),
      read: async () => this.#startJob as Job,
      findOccupant: (name) =>
        findOccupant(
          all().filter(({ status }) => status.is !== "ended"),
          name,
        ),
      plan: async (clusters, _verb, options) => ({
        ...{ id: "5d1e77a0", verb: "patch", warnings: [], steps: this.#sequence(clusters, options) },
        plans: await Promise.all(clusters.map((name) => this.plan(name, "stop", NO_OPTIONS))),
      }),
    };
  }

  #addCluster(name: string, first: number): void {
    const nodes = ROLES.map((role, i) => ({ node: `db-${first + i}`, role }));
    const lines = nodes.map(({ node, role }) => `  ${node}: { roles: [${role}] }`);
    const cluster = clusterOf([`cluster: ${name}`, "product: atscale", "nodes:", ...lines].join("\n"));
    const postgres = listing(leader(`db-${first + 2}`), replica(`db-${first + 1}`));
    const world = Object.fromEntries(
      nodes.map(({ node, role }) => [node, upNode(role, role === "engine" ? postgres : undefined)]),
    );
    this.known.push({ cluster, definition: atscale, text: "", version: 1, warning: "", behind: [] });
    this.world = { ...this.world, ...world };
    fleetOf(world, { cluster: name }, this.observations);
  }

  /** Replaces what is seen of a node. */
  observe(cluster: string, node: string, probes: Readonly<Record<string, unknown>>): void {
    for (const [key, { observation }] of this.observations.observations)
      if (observation.node === node) this.observations.observations.delete(key);
    fleetOf({ [node]: probes }, { cluster, agents: [] }, this.observations);
  }

  #sequence(names: readonly string[], asked: PlanOptions): PlannedStep[] {
    const { clusters, options } = resolveScope(
      JOB_KINDS,
      { verb: "patch", clusters: names, options: asked },
      this.known,
    );
    const { hosts = [], reboot = "if-needed", outage = [] } = options;
    const steps = sequencePatch({
      ...{ hosts, reboot, needs: new Map(), controlHosts: new Set(), askedHosts: new Set(hosts) },
      clusters: clusters.map((name) => {
        const { cluster } = this.cluster(name);
        const mode = outage.includes(name) ? "outage" : "roll";
        return { cluster, mode, hosts: cluster.nodes.map(({ host }) => host), leaderHost: null, isNoticed: false };
      }),
    });
    return steps.map((step) => (isHostAction(step.verb) ? { ...step, argv: ["/usr/sbin/patching", step.verb] } : step));
  }

  /** order.1, of every host. */
  beginPatch(asked: Partial<PlanOptions> = {}): this {
    const clusters = this.known.map(({ cluster }) => cluster.name);
    const options = { ...NO_OPTIONS, hosts: Object.keys(this.world), ...asked };
    this.#steps = this.#sequence(clusters, options);
    return this.record({
      ...{ type: "order-created", job: "order.1", verb: "patch", clusters, steps: this.#steps, options },
      ...{ who: "ann", reason: "kernel update", ticket: "CHG-7", onPause: "ask" },
    });
  }

  record(body: JobEventBody): this {
    const event = { ...body, atMs: this.#atMs };
    this.#startJob = evolveJob(this.#startJob, event);
    this.#events.push(event);
    this.logs.set("order.1", this.#events);
    return this;
  }

  /**
   * Carries out the host's next steps: each number is a command's exit code, or 0 for a run. Null leaves a command running.
   * As in a real patch, exit code 1 answers a question with no, and fails any other command.
   */
  advance(host: string, ...exits: readonly (number | null)[]): this {
    for (const exit of exits) {
      const step = this.#startJob?.steps.find((one) => (one.host ?? "") === host && one.state === "ahead");
      if (!step) throw new Error(`${host} has no step left`);
      if (step.kind === "run") this.#finishRun(step.index, step.cluster);
      else this.#runCommand(step.index, host, step.verb, exit);
    }
    return this;
  }

  /** Because of the step that has failed. */
  pause(): this {
    const step = this.#startJob?.steps.find(({ state }) => state === "broken");
    const reason = `patch ${step?.host} has failed: exited 100`;
    return this.record({ type: "order-paused", rule: "predecessor-failed", reason, step: step?.index ?? null });
  }

  #finishRun(step: number, cluster: string): void {
    const startedAtMs = this.#atMs;
    this.#atMs += STEP_MS;
    const status = { is: "ended", how: "done", verdict: "Done.", atMs: this.#atMs } as const;
    const about = { id: `${cluster}.${step}`, cluster, parentJob: { id: "order.1", step }, startedAtMs, status };
    this.#startJob = recordRun(this.#startJob as Job, { ...OUTLINE, ...about });
  }

  #runCommand(step: number, host: string, action: Job["steps"][number]["verb"], exit: number | null): void {
    if (!isHostAction(action)) throw new TypeError(`${action} is no command`);
    const [id, argv] = [`order.1/${step}`, (this.#steps[step] as PlannedCommand | undefined)?.argv ?? []];
    this.record({
      type: "host-command-issued",
      step,
      id,
      host,
      action,
      attempt: 1,
      boot: "b",
      argv,
      withinMs: 900_000,
    });
    if (exit === null) return;
    this.#atMs += STEP_MS;
    const isDone = exit === 0 || (exit === 1 && (action === "has-updates" || action === "reboot-needed"));
    this.record({
      ...{ type: "host-command-ended", step, id, ended: { outcome: "exited", code: exit }, tail: [] },
      ...{
        how: isDone ? "done" : "failed",
        verdict: isDone ? `exited ${exit}` : `exited ${exit}: dpkg was interrupted`,
      },
    });
  }
}

const OUTLINE = summarizeRun(runOf(planned("stop"), []));

/** Exit codes of a host's steps: two questions, drain, patch, reboot-needed, reboot, return. */
export const PATCHED = [0, 1, 0, 0, 0, 0, 0];
export const UP_TO_DATE = [1, 1];
export const PATCH_FAILS = [0, 1, 0, 100];
export const REBOOTING = [0, 1, 0, 0, 0, null];
