/** Plans, captures and discovers clusters from new observations. Changes nothing. */

import type { Clock } from "../../../shared/clock.ts";
import type { Cluster } from "../../../shared/cluster/cluster.ts";
import { warnOfNearAgents } from "../../../shared/cluster/names.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { MusterError } from "../../../shared/errors.ts";
import {
  type AvailableDefinitions,
  definitionName,
  INVALID_DIGEST,
} from "../../../shared/products/available-definitions.ts";
import { type Definitions, describeInvalid } from "../../../shared/products/load-products.ts";
import { suggestProduct } from "../../../shared/products/suggest-product.ts";
import type { Verb } from "../../../shared/verbs.ts";
import { VERSION } from "../../../shared/version.ts";
import type { DiscoveredSite } from "../../cluster/discovery/discovered-site.ts";
import { listAgentFaults } from "../../cluster/observations/agent-faults.ts";
import { agentPresence } from "../../cluster/observations/agent-presence.ts";
import { noObservations, type ObservationReader } from "../../cluster/observations/observation-reader.ts";
import type { ObservationStore } from "../../cluster/observations/observation-store.ts";
import { versionGaps } from "../../cluster/observations/version-gap.ts";
import { foldUnknowns } from "../../cluster/plan/checks/fold-unknowns.ts";
import { warnOfUnusedOverrides } from "../../cluster/plan/checks/overrides.ts";
import { plan as createPlan } from "../../cluster/plan/create-plan.ts";
import { isDeadlineStep, isHostStep, isRestartStep } from "../../cluster/plan/origin.ts";
import type { ClusterRecord, Plan, PlanOptions, PlanRequest, Refusal } from "../../cluster/plan/plan-types.ts";
import { resolvePlanOptions, withRunOptions } from "../../cluster/plan/run-options.ts";
import { narrowToUndo } from "../../cluster/plan/tasks/requested-tasks.ts";
import { waiveOutdated } from "../../cluster/plan/unfinished/outdated-tasks.ts";
import { readHistory, sumTimings, timePhases } from "../../cluster/run/earlier/estimate-run.ts";
import { listed } from "../../cluster/run/model/truncate-evidence.ts";
import { applyWindowRule } from "../../cluster/windows/window-rule.ts";
import type { ClusterRegistry, KnownCluster } from "../../store/cluster-registry.ts";
import { findUpsStart, type OpenWork } from "../../store/jobs/occupancy.ts";
import { mustFitRun } from "../../store/jobs/scope.ts";
import type { Agents } from "../agents/agents.ts";
import type { PresenceCollector } from "../agents/presence-collector.ts";
import type { ProbeScheduler } from "../agents/probe-scheduler.ts";
import type { Leadership } from "../leadership.ts";
import type { RunRegistry } from "../run-registry.ts";
import { type AskSite, connectSiteChecks } from "../site-checks/ask-site.ts";
import { describeTicket } from "../site-checks/check-tickets.ts";
import { addSiteAnswers } from "../site-checks/plan-site-checks.ts";
import type { JobThread } from "../thread/job-thread.ts";
import { addDependentUnits } from "./ask-dependent-units.ts";
import { awaitRest } from "./await-rest.ts";
import { type DiscoveryRequest, liveDiscovery } from "./live-discovery.ts";
import { type LiveNode, liveNodes, probeForPlan } from "./live-planner.ts";
import { refuseObservingHosts } from "./observing-hosts.ts";
import { refuseOutdatedAgents } from "./outdated-agents.ts";
import { planTasks } from "./plan-tasks.ts";
import {
  type CapturedNode,
  type ChosenProbes,
  liveCapture,
  type ProbeAllDependencies,
  type ProbeResults,
  type ProbeRound,
  probeAll,
} from "./probe-all.ts";
import { addRebootChecks } from "./reboot-check.ts";
import { planWithDependencyCheck } from "./related-clusters.ts";

export interface PlannerDependencies {
  readonly leadership: Leadership;
  readonly clusters: ClusterRegistry;
  readonly runs: RunRegistry;
  readonly agents: Pick<Agents, "describe" | "addressOf">;
  readonly jobRegistry: OpenWork;
  readonly definitions: ReadonlyMap<string, Definition>;
  readonly held: AvailableDefinitions;
  readonly readClusterRecord: (cluster: string) => ClusterRecord;
  readonly observations: ObservationStore;
  readonly probeScheduler: ProbeScheduler;
  /** Without it, only heartbeats show which agents are there. */
  readonly presence?: Pick<PresenceCollector, "collect">;
  readonly thread?: JobThread;
  readonly askSite?: AskSite | undefined;
  readonly clock: Clock;
  /** Real time, even in a rehearsal. */
  readonly realTime: Clock;
  readonly signal: AbortSignal;
  /** Calls the handler after every observation. Returns a function that removes it. */
  readonly onChange: (handler: () => void) => () => void;
}

/**
 * For this long after a plan, its start reuses its observations. With `--yes` the start follows that soon; a person who reads takes longer.
 */
const STARTED_WITHIN_MS = 500;
/** Observations are not reused later than this after planning began, because the first answers of a slow plan are too old. */
const PLANNED_WITHIN_MS = 5_000;

interface ShownPlan {
  /** The plan's id and everything that its observations depend on. */
  readonly key: string;
  readonly watermark: number;
  readonly untilMs: number;
}

export class Planner {
  /** The last plan of any cluster. */
  #shown: ShownPlan | null = null;
  readonly #dependencies: PlannerDependencies;

  constructor(dependencies: PlannerDependencies) {
    this.#dependencies = dependencies;
  }

  /**
   * Plans a verb for one cluster. `handled` names the clusters that the same job stops or starts first, so that their current state causes
   * no refusal. `pin` is the id of the plan that is being started. If that plan was made a moment ago, the nodes are not probed a second
   * time; the run probes before each command anyway.
   */
  async plan(
    name: string,
    verb: Verb,
    options: PlanOptions,
    handled: ReadonlySet<string> = new Set(),
    pin = "",
  ): Promise<Plan> {
    const { clusters, runs, clock, observations, jobRegistry } = this.#dependencies;
    const readClusterRecord = (cluster: string): ClusterRecord =>
      waiveOutdated(this.#dependencies.readClusterRecord(cluster), options.overrides);
    const planning = {
      ...(await this.#probing()),
      readClusterRecord,
      held: this.#dependencies.held,
      thread: this.#dependencies.thread,
      wall: () => clock.wall(),
      known: clusters.known,
      unusable: clusters.listUnusable(),
      openRun: (other: string) => runs.openOf(other)?.id ?? null,
      // Two jobs of the UPS keep the sequence that a single one would have.
      findStartingJob: (other: string) =>
        findUpsStart(jobRegistry.openJobs, name) && findUpsStart(jobRegistry.openJobs, other)?.id,
    };
    // Only a job can wait for a window, but a plan may show what it would wait for, so `inWindow` is not refused here.
    mustFitRun(verb, { ...options, inWindow: false, at: "" });
    await awaitRest(clock, runs.all(name)[0], options, () =>
      this.observeNodes(name, undefined, undefined, { verb, options }),
    );
    clusters.review(name);
    const known = clusters.get(name);
    const forRun = { ...known, cluster: withRunOptions(known.cluster, known.definition, options.set) };
    const context = JSON.stringify([known.text, options, runs.all(name)[0]?.id, runs.openOf(name)?.id]);
    const beganMs = clock.now();
    const shown = this.#shown;
    const shownWatermark = shown?.key === `${pin} ${context}` && beganMs <= shown.untilMs ? shown.watermark : undefined;
    const watermark = planning.nextToken();
    const request = {
      ...forRun,
      verb,
      clusterRecord: readClusterRecord(name),
      options: resolvePlanOptions(known.cluster, known.definition, options),
    };
    const bare = await planWithDependencyCheck({ ...planning, shownWatermark }, forRun, {
      verb,
      options: narrowToUndo(request),
      handled,
    });
    const made = await planTasks(this.#dependencies.agents, request, bare, runs.all(name));
    const sources = { ...this.#dependencies, observeNodes: this.observeNodes.bind(this) };
    const ofReboots = await addRebootChecks(
      sources,
      made.rollout ? await addSiteAnswers(made, this.#dependencies.askSite ?? connectSiteChecks({})) : made,
      options,
    );
    // The roll of a patch stands for its drains.
    const isOfJob = handled.size > 0 || (verb === "roll" && isHostStep(options));
    const checked = await addDependentUnits(sources, forRun, ofReboots, options, isOfJob);
    const isForPerson =
      options.origin?.is === "unattended" ? options.origin.isShown === true : !isDeadlineStep(options);
    const folded = isForPerson ? foldUnknowns(checked, this.#describeCall) : checked;
    const usualMs = sumTimings(timePhases(made, readHistory(runs.all(name)))).ms;
    // A freeze may have been applied while the nodes were probed.
    const plan = applyWindowRule(folded, clusters.get(name).cluster, options, usualMs, clock.wall());
    const untilMs = Math.min(clock.now() + STARTED_WITHIN_MS, beganMs + PLANNED_WITHIN_MS);
    this.#shown = pin === "" ? { key: `${plan.id} ${context}`, watermark, untilMs } : null;
    const hosts = known.cluster.nodes.map(({ host }) => host);
    const { product, file, warnings = [] } = known.definition;
    const used = known.cluster.nodes.flatMap((node) => (plan.without.includes(node.name) ? [] : node.host));
    const invalid = refuseInvalidDefinition(product, this.#dependencies.definitions, observations, used);
    const faults = isForPerson ? listAgentFaults(observations, used, beganMs) : [];
    const outdated = refuseOutdatedAgents(observations, used, options);
    // The plan's own refusals and warnings are dropped: they only result from what these agents could not be asked.
    if (outdated.length > 0) return { ...plan, warnings: [], notes: [], refused: outdated };
    if (faults.length > 0 && plan.refused.length > 0) return { ...plan, warnings: [], notes: [], refused: faults };
    const observing = refuseObservingHosts(observations, known.cluster, plan, options);
    // The overrides of a job may be meant for another of its clusters or steps.
    const isAlone =
      isForPerson && handled.size === 0 && !isHostStep(options) && !isRestartStep(options) && !options.resumes;
    return {
      ...plan,
      // The roll call would say that the hosts that only observe may run the commands.
      ...(observing.length > 0 && { rollCall: [] }),
      // Other refusals would come from a definition that the user has replaced.
      refused: invalid.length > 0 ? invalid : [...observing, ...plan.refused],
      warnings: [
        ...warnOfNearAgents(hosts, observations.agents),
        ...plan.warnings,
        ...(isAlone && plan.refused.length === 0 ? warnOfUnusedOverrides(plan) : []),
        ...warnings.map((warning) => `${file}: ${warning}`),
      ],
      notes: [
        ...(isForPerson ? describeTicket(known.cluster, verb) : []),
        ...notNewest(known),
        ...versionGaps(observations, hosts, VERSION),
        ...plan.notes,
      ],
    };
  }

  async probe(cluster: Cluster, definition: Definition, round: ProbeRound): Promise<ProbeResults> {
    return await probeAll(await this.#probing(), cluster, definition, round);
  }

  /** New observations of every node. */
  observe = async ({ cluster, definition }: KnownCluster): Promise<ObservationReader> =>
    probeForPlan(await this.#probing(), cluster, definition, this.#dependencies.readClusterRecord(cluster.name), {
      without: [],
      verb: "ok-to-stop",
    });

  /** The state of each node, from new observations. */
  async observeNodes(
    name: string,
    hosts?: readonly string[],
    upWhen?: string,
    planned?: Pick<PlanRequest, "verb" | "options">,
  ): Promise<LiveNode[]> {
    const { clusters, clock, readClusterRecord } = this.#dependencies;
    const { cluster, definition } = clusters.get(name);
    return await liveNodes(
      { ...(await this.#probing()), wall: () => clock.wall() },
      cluster,
      definition,
      readClusterRecord(name),
      hosts,
      upWhen,
      planned,
    );
  }

  /** Plans the start of a cluster whose hosts cannot be asked, from its file and from the node that was last seen leading. */
  previewStart(name: string, asked: PlanOptions): Plan {
    const { cluster: declared, definition } = this.#dependencies.clusters.get(name);
    const cluster = withRunOptions(declared, definition, asked.set);
    const clusterRecord = this.#dependencies.readClusterRecord(name);
    const options = resolvePlanOptions(declared, definition, asked);
    const request = {
      cluster,
      definition,
      clusterRecord,
      verb: "start",
      readObservation: noObservations,
      probing: "none",
    } as const;
    const made = createPlan({ ...request, options });
    const [remembered] = Object.values(clusterRecord.bindings);
    if (!remembered || made.bindings[remembered.binding]) return made;
    const { phases } = createPlan({ ...request, options: { ...options, leader: remembered.node } });
    return { ...made, phases };
  }

  /** What every probe prints on every node. */
  async capture(name: string): Promise<readonly CapturedNode[]> {
    const { cluster, definition } = this.#dependencies.clusters.get(name);
    return await this.captureProbes(cluster, definition);
  }

  async captureProbes(cluster: Cluster, definition: Definition, only?: ChosenProbes): Promise<readonly CapturedNode[]> {
    return await liveCapture(await this.#probing(), cluster, definition, only);
  }

  /** The clusters that run on the hosts. Throws not-found, bad-input. */
  async discover(request: DiscoveryRequest): Promise<DiscoveredSite> {
    const { definitions, observations, presence, clock, clusters } = this.#dependencies;
    const definition = definitions.get(request.product);
    if (!definition && request.product !== "") {
      const meant = suggestProduct(request.product, [...definitions.values()]);
      throw new MusterError("not-found", `there is no product "${request.product}" here; ${meant}`);
    }
    if (definition?.proxy)
      throw new MusterError(
        "bad-input",
        `${request.product} is a proxy: muster discover finds it with the cluster behind it`,
      );
    const probing = await this.#probing();
    const now = () => clock.now();
    const present = [...observations.agents.keys()].filter(
      (host) => agentPresence(observations, host, now()).is !== "silent",
    );
    await presence?.collect(present);
    const managed = clusters.all().map(({ cluster }) => cluster);
    const { proxies = [], products = [] } = Object.groupBy(definitions.values(), (one) =>
      one.proxy ? "proxies" : "products",
    );
    return await liveDiscovery({ ...probing, managed, proxies }, definition ? [definition] : products, request);
  }

  readonly #describeCall = (host: string): string => {
    const { agents, probeScheduler } = this.#dependencies;
    const error = probeScheduler.silent.get(host) ?? "no answer in time";
    const why = error.startsWith(`${host}: `) ? error.slice(host.length + 2) : error;
    return `The last call to its agent at ${agents.addressOf?.(host) ?? host} failed: ${why}`;
  };

  async #probing(): Promise<ProbeAllDependencies> {
    const { leadership, probeScheduler, observations, onChange, signal, clock, realTime } = this.#dependencies;
    await leadership.awaitRenewal();
    const lease = leadership.mustLead();
    return {
      probeScheduler,
      observations,
      onChange,
      signal,
      realTime,
      now: () => clock.now(),
      nextToken: () => lease.nextToken(),
    };
  }
}

/** Refuses a plan while its product's definition is invalid on the controller or on one of its hosts. Pure. */
function refuseInvalidDefinition(
  product: string,
  definitions: Definitions,
  { agents }: ObservationStore,
  hosts: readonly string[],
): Refusal[] {
  const affected = [...new Set(hosts)].filter(
    (host) => agents.get(host)?.heartbeat.digests[product] === INVALID_DIGEST,
  );
  const onHosts = `the definition of ${product} is invalid on ${listed(affected)}; muster hosts shows file and line`;
  const message = describeInvalid(definitions, product) ?? (affected.length > 0 ? onHosts : null);
  const passesWhen = "that file is corrected or removed; muster check FILE lists its errors";
  return message === null ? [] : [{ rule: "definition-invalid", message, passesWhen, override: null }];
}

/**
 * Says why a cluster does not use the newest definition of its product. Pure.
 * Empty if it does.
 */
export function notNewest({ cluster: { product }, definition, behind }: KnownCluster): string[] {
  if (behind.length === 0) return [];
  const lack = behind.length === 1 ? "does" : "do";
  return [
    `${listed(behind)} ${lack} not have the newest definition of ${product} yet: until then runs use ${definitionName(product, definition.digest)}`,
  ];
}
