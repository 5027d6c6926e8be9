/** Plans and creates jobs, and passes the API's other calls on to the registry and the executor. */

import type { Clock } from "../../../shared/clock.ts";
import { MusterError } from "../../../shared/errors.ts";
import { takesHosts } from "../../../shared/verbs.ts";
import type { GivenApproval } from "../../cluster/approvals/approval.ts";
import { validateWindowOptions } from "../../cluster/windows/window-rule.ts";
import { type RequestedBefore, RequestKeys } from "../../runtime/execution/run-starter.ts";
import type { StartJobRequest } from "../../runtime/run-requests.ts";
import type { CheckTickets, TicketVerdict } from "../../runtime/site-checks/check-tickets.ts";
import type { ClusterRegistry } from "../../store/cluster-registry.ts";
import { type Job, listBatches, readSteps } from "../../store/jobs/job.ts";
import { NO_CLUSTER } from "../../store/jobs/job-events.ts";
import { findOccupant, waitsForWindows } from "../../store/jobs/occupancy.ts";
import { getKind, hasDeadline, type JobScope, resolveScope, type ScopedKind } from "../../store/jobs/scope.ts";
import { estimateJob } from "./estimate-job.ts";
import { evaluateUnitDependencies } from "./evaluate-unit-dependencies.ts";
import type { JobApi } from "./job-api.ts";
import type { JobExecutor } from "./job-executor.ts";
import type { JobRegistry } from "./job-registry.ts";
import type { JobContext } from "./kind.ts";
import { type PlannedJob, pinTasks } from "./planned-job.ts";
import { digestClusters, refuseUnfitWindows, reviewWindows } from "./windows.ts";

export interface JobServiceDependencies {
  readonly kinds: readonly ScopedKind[];
  readonly jobRegistry: JobRegistry;
  readonly executor: JobExecutor;
  readonly clusters: Pick<ClusterRegistry, "all" | "get">;
  readonly plan: (scope: JobScope) => Promise<PlannedJob>;
  readonly clock: Pick<Clock, "wall">;
  /** Throws MusterError("not-leader"). */
  readonly mustLead: () => void;
  /** Returns the request's approval, or null if no cluster needs a second person. Throws approval-needed, own-approval, approval-over. */
  readonly mustBeApproved: (request: StartJobRequest) => GivenApproval | null;
  readonly checkTickets: CheckTickets;
}

type StartedJob = Awaited<ReturnType<JobApi["start"]>>;

export class JobService implements JobApi {
  readonly #dependencies: JobServiceDependencies;
  readonly #keys = new RequestKeys<StartedJob>();
  /** One job is created at a time, so that no two take the same cluster. */
  #creating: Promise<unknown> = Promise.resolve();

  constructor(dependencies: JobServiceDependencies) {
    this.#dependencies = dependencies;
  }

  all: JobApi["all"] = () => this.#dependencies.jobRegistry.all();
  find: JobApi["find"] = (id) => this.#dependencies.jobRegistry.find(id);
  read: JobApi["read"] = (id) => this.#dependencies.jobRegistry.read(id);
  list: JobApi["list"] = (cluster) => this.#dependencies.jobRegistry.list(cluster);
  listSwitches: JobApi["listSwitches"] = () => this.#dependencies.jobRegistry.listSwitches();
  findOccupant: JobApi["findOccupant"] = (cluster) => findOccupant(this.#dependencies.jobRegistry.openJobs, cluster);
  isBeginning: JobApi["isBeginning"] = (step) => this.#dependencies.executor.isBeginning(step);
  whyRefused: JobApi["whyRefused"] = (step) => this.#dependencies.executor.whyRefused(step);
  refuseUnfitWindows: NonNullable<JobApi["refuseUnfitWindows"]> = (job) =>
    refuseUnfitWindows(job, this.#dependencies.jobRegistry.readSituation());
  request: JobApi["request"] = (id, request) => this.#dependencies.executor.request(id, request);
  plan: JobApi["plan"] = (clusters, verb, options) => this.#dependencies.plan({ clusters, verb, options });

  async start(request: StartJobRequest): Promise<StartedJob> {
    const { kinds, clusters, jobRegistry, checkTickets, mustLead } = this.#dependencies;
    mustLead();
    // This comes before the request takes its turn, so that a ticket system that hangs holds up no other job.
    const isRepeated = request.key !== undefined && jobRegistry.findIdByKey(request.key) !== undefined;
    const checking = isRepeated ? null : checkTickets(resolveScope(kinds, request, clusters.all()));
    const addTicketVerdict = checking && (await checking);
    const started = this.#creating.then(() =>
      this.#keys.once(
        request,
        () => this.#findCreated(request),
        () => this.#create(request, addTicketVerdict),
      ),
    );
    this.#creating = started.catch(() => undefined);
    return await started;
  }

  /** Checks that the job's clusters are free for it. A job with a deadline waits for them instead. Throws not-found, run-open, in-order. */
  mustAdmit({ clusters: names, verb, options }: JobScope): void {
    const { jobRegistry, clusters } = this.#dependencies;
    jobRegistry.mustAdmitUndo(options.undo);
    for (const name of hasDeadline(options) ? [] : names)
      jobRegistry.mustAdmitJob(clusters.get(name).cluster.name, verb);
  }

  /** Finds the job that a request with the same key has created before. Of its plan, only the steps are still known. */
  async #findCreated({ key = "" }: StartJobRequest): Promise<RequestedBefore<StartedJob> | null> {
    this.#dependencies.mustLead();
    const id = this.#dependencies.jobRegistry.findIdByKey(key);
    if (id === undefined) return null;
    const job = await this.read(id);
    const steps = job.steps.map((step) => ({ ...NO_CLUSTER, ...step }));
    return { ...job, answer: { job, plan: { id: "", verb: job.verb, steps, plans: [], warnings: [] } } };
  }

  async #create(asked: StartJobRequest, addTicketVerdict: TicketVerdict | null): Promise<StartedJob> {
    const { jobRegistry, executor, clock, mustLead, mustBeApproved } = this.#dependencies;
    const request = resolveScope(this.#dependencies.kinds, asked, this.#dependencies.clusters.all());
    const { clusters, pin, approval: _, ...about } = request;
    mustLead();
    const deadlineMs = clock.wall() + (about.options.withinMs ?? 0);
    this.mustAdmit(request);
    validateWindowOptions(request);
    const waits = waitsForWindows(request);
    if (waits) this.#mustNotWaitTwice(request);
    const approval = mustBeApproved(request);
    const made = await this.plan(clusters, about.verb, about.options);
    const plan = addTicketVerdict ? { ...made, plans: addTicketVerdict(made.plans) } : made;
    if (plan.plans.some(({ refused }) => refused.length > 0)) return { job: null, plan };
    if (pin !== "" && pin !== plan.id)
      throw new MusterError(
        "plan-changed",
        `the plan is ${plan.id} now, not ${pin}: the state of the cluster has changed`,
      );
    // Planning takes time, and somebody may have started a run of one of the clusters meanwhile.
    this.mustAdmit(request);
    const { id, ...gap } = jobRegistry.nextId();
    const { verb, steps } = plan;
    await executor.write(id, {
      type: "order-created",
      ...(takesHosts(verb) && { clusters }),
      ...((waits || (about.options.without.length > 0 && !plan.deadline)) && {
        digests: digestClusters(
          { verb, options: about.options, batches: listBatches(readSteps(steps)) },
          jobRegistry.readSituation(),
        ),
      }),
      ...(plan.deadline && { deadline: { ...plan.deadline, atMs: deadlineMs } }),
      job: id,
      ...gap,
      ...about,
      verb,
      steps,
      ...(approval ? { approval } : {}),
    });
    executor.turn();
    return { job: await this.read(id), plan };
  }

  /** Throws in-order if a job with this verb already waits for a window there: a repeated request must not cause a second outage. */
  #mustNotWaitTwice({ verb, clusters, options: { hosts } }: JobScope): void {
    const overlaps = (job: Job) =>
      hosts?.length
        ? hosts.some((host) => job.options.hosts?.includes(host))
        : job.clusters.some((name) => clusters.includes(name));
    const { id } =
      this.#dependencies.jobRegistry.openJobs.find(
        (job) => job.verb === verb && waitsForWindows(job) && overlaps(job),
      ) ?? {};
    if (id)
      throw new MusterError("in-order", `${id} already waits for a window to ${verb} there; see: muster why ${id}`);
  }
}

/** Has the job's kind plan it, then adds tasks, windows and the estimate. Throws needs-cycle, bad-input, and planning errors. */
export async function planJob(context: JobContext, scope: JobScope): Promise<PlannedJob> {
  const { kinds, jobRegistry, runs, clusters } = context;
  const kind = getKind(kinds, scope);
  const sequenced = await kind.plan(context, kind.resolveScope ? resolveScope(kinds, scope, clusters.all()) : scope);
  // A job with a deadline has no tasks, waits for no window, and has its forecast as an estimate.
  if (sequenced.deadline) return sequenced;
  const planned = evaluateUnitDependencies(sequenced, scope.options.overrides);
  const situation = jobRegistry.readSituation();
  const runsOf = (cluster: string) => runs.all(cluster);
  const reviewed = reviewWindows(pinTasks(planned, scope.options), scope.options, situation, runsOf);
  const definitionOf = (cluster: string) => clusters.get(cluster).definition;
  return estimateJob(kind, reviewed, scope.options, { past: situation.past, runsOf, definitionOf });
}
