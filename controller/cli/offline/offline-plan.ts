/** Makes a plan from the cluster file alone or with a capture, without controller and agents. */

import { type Cluster, findNode } from "../../../shared/cluster/cluster.ts";
import { loadCluster, readCluster } from "../../../shared/cluster/load-cluster.ts";
import { hasTasks } from "../../../shared/tasks.ts";
import type { Verb } from "../../../shared/verbs.ts";
import { FleetClient } from "../../../shared/wire/fleet-client.ts";
import type { OrderPlan } from "../../../shared/wire/generated/muster/controller/v1/OrderPlan.ts";
import type {
  Plan as PlanMessage,
  PlanInput as PlanSent,
} from "../../../shared/wire/generated/muster/controller/v1/Plan.ts";
import { planView } from "../../api/messages/plan-message.ts";
import { encodeSteps } from "../../cluster/codec/stored-events.ts";
import { candidates } from "../../cluster/observations/bindings.ts";
import { noObservations } from "../../cluster/observations/observation-reader.ts";
import { decodeCapturedRecord, loadCapture, loadClusterFileIn } from "../../cluster/plan/capture-file.ts";
import { captureReader } from "../../cluster/plan/capture-reader.ts";
import { foldUnknowns } from "../../cluster/plan/checks/fold-unknowns.ts";
import { plan } from "../../cluster/plan/create-plan.ts";
import type { Plan, PlanOptions, PlanRequest } from "../../cluster/plan/plan-types.ts";
import { listProxyTargets } from "../../cluster/plan/proxies/proxy-target.ts";
import { resolvePlanOptions, withRunOptions } from "../../cluster/plan/run-options.ts";
import { runbookWork } from "../../cluster/plan/runbook/runbook-work.ts";
import { addTasks } from "../../cluster/plan/tasks/add-tasks.ts";
import { validateTaskOptions } from "../../cluster/plan/tasks/requested-tasks.ts";
import { needsOf, unknownNeeds } from "../../cluster/related/needs.ts";
import { addCanarySteps, sequenceClusters } from "../../jobs/clusters/sequence-clusters.ts";
import { digestPlan } from "../../jobs/engine/planned-job.ts";
import { CLUSTER_VERBS } from "../../store/jobs/job-events.ts";
import { mustFitJob } from "../../store/jobs/scope.ts";
import { UsageError } from "../context/exit-codes.ts";
import { isOneFile } from "./given-files.ts";
import { knownProducts } from "./known-products.ts";
import { replayDisagreements } from "./replay-disagreements.ts";
import { loadSite, type SiteFile } from "./site-files.ts";

export interface OfflineRequest {
  readonly verb: Verb;
  /** The cluster file, or the capture itself if it contains one. */
  readonly file: string;
  readonly capture: string | null;
  readonly options: PlanOptions;
  /** Include the runbook work of each phase. */
  readonly byHand?: boolean;
}

const UNREAD_TASK = { argv: ["THE-COMMAND-IN-AGENT-YAML"], withinMs: 600_000, problem: "" };

/** Throws InputError with every problem of the files and of the given names. */
export const offlinePlan = (request: OfflineRequest): PlanMessage => asReceived(planFile(request).message);

/** The order of several files, or of a folder. Null for one file. Throws InputError, and MusterError for a cycle of needs. */
export function planSite(
  paths: readonly string[],
  request: Omit<OfflineRequest, "file">,
  warn: (line: string) => void,
): OrderPlan | null {
  if (isOneFile(paths)) return null;
  const verb = CLUSTER_VERBS.find((one) => one === request.verb);
  if (!verb || request.byHand || request.capture)
    throw new UsageError("a quiesce, a runbook and a capture are for one cluster", "name one file with -f");
  const site = loadSite(paths, warn);
  const names = site.map(({ cluster }) => cluster.name);
  const needs = needsOf(site.map(({ cluster }) => cluster));
  mustFitJob({ verb, clusters: names, options: request.options }, site);
  const sequenced = sequenceClusters(verb, names, needs);
  const findPlace = ({ cluster }: SiteFile): number => sequenced.findIndex((step) => step.cluster === cluster.name);
  const planned = site
    .toSorted((a, b) => findPlace(a) - findPlace(b))
    .map((one) =>
      planWithAnyLeader(
        { ...request, file: one.file, options: selectOwnNodes(request.options, one.cluster, site) },
        one,
      ),
    );
  const steps = addCanarySteps(
    sequenced,
    planned.map(({ made }) => made),
  );
  const { responseSerialize, responseDeserialize } = FleetClient.service.PlanOrder;
  const message = {
    id: digestPlan(
      encodeSteps(steps),
      planned.map(({ made }) => made.id),
    ),
    verb,
    steps: steps.map(({ cluster, verb, after }) => ({ cluster, verb, after: [...after] })),
    plans: planned.map((one) => one.message),
    warnings: unknownNeeds(needs, names),
  };
  return responseDeserialize(responseSerialize(message));
}

/** The order of a site does not depend on who leads each cluster. */
function planWithAnyLeader(request: OfflineRequest, { cluster, definition }: SiteFile): ReturnType<typeof planFile> {
  const planned = planFile(request);
  const [, binding] =
    Object.entries(definition.bindings).find(([name]) =>
      planned.made.refused.some(({ rule }) => rule === `${name}-unknown`),
    ) ?? [];
  const leader = binding && candidates(cluster, binding)[0]?.name;
  if (!leader) return planned;
  const { made, message } = planFile({ ...request, options: { ...request.options, leader } });
  const warning = `AN EXAMPLE: the file does not say who leads, so this assumes --leader ${leader}. Do not follow it by hand.`;
  return { made, message: { ...message, warnings: [warning, ...(message.warnings ?? [])] } };
}

/** Leaves out the names of other clusters' nodes. One that no cluster has stays, and is an error. */
function selectOwnNodes(options: PlanOptions, own: Cluster, site: readonly SiteFile[]): PlanOptions {
  const isKept = (name: string): boolean =>
    Boolean(findNode(own, name)) || !site.some(({ cluster }) => findNode(cluster, name));
  return {
    ...options,
    leader: isKept(options.leader ?? "") ? options.leader : null,
    without: options.without.filter(isKept),
  };
}

function planFile(request: OfflineRequest): { readonly made: Plan; readonly message: PlanSent } {
  const definitions = knownProducts(request.file);
  const { cluster: declared, definition } =
    request.file === request.capture
      ? readCluster(`${request.file}, clusterFile`, loadClusterFileIn(request.file), definitions)
      : loadCluster(request.file, definitions);
  const proxies = listProxyTargets(declared, ({ product }) => definitions.get(product));
  const cluster = withRunOptions(declared, definition, request.options.set);
  const capture = request.capture === null ? null : loadCapture(request.capture, cluster, definition);
  const asked: PlanRequest = {
    cluster,
    definition,
    verb: request.verb,
    readObservation: capture ? captureReader(capture, definition) : noObservations,
    probing: capture ? "capture" : "none",
    clusterRecord: decodeCapturedRecord(capture?.facts),
    proxies: proxies.map((target) => ({ ...target, state: null })),
    options: resolvePlanOptions(cluster, definition, request.options),
  };
  validateTaskOptions(asked.verb, asked.options);
  const whole = hasTasks(asked.options) ? addTasks(asked, plan(asked), () => UNREAD_TASK) : plan(asked);
  const planned = capture ? foldUnknowns(whole, () => "when it was captured") : whole;
  const replayed = capture ? replayDisagreements(capture, cluster, definition) : [];
  const made = { ...planned, warnings: [...replayed.map(({ sentence }) => sentence), ...planned.warnings] };
  const byHand = request.byHand ? { byHand: runbookWork(made, asked) } : {};
  return { made, message: planView(made, cluster, definition, { madeMs: 0, earlier: [], ...byHand }) };
}

/** Converts the plan to what a client receives, so that offline and live plans print the same. */
function asReceived(message: PlanSent): PlanMessage {
  const { responseSerialize, responseDeserialize } = FleetClient.service.MakePlan;
  return responseDeserialize(responseSerialize(message));
}
