/** The kind of job that stops or starts clusters and switches their hosts' power, or that the UPS or autostart creates by itself. */

import { isVerbAmong } from "../../../shared/verbs.ts";
import { isUnattendedRequest } from "../../cluster/plan/origin.ts";
import type { CommandDelivery } from "../../runtime/agents/command-delivery.ts";
import type { CommandStep, HostCommand, Job, PowerStep } from "../../store/jobs/job.ts";
import { CLUSTER_VERBS, type JobEventBody } from "../../store/jobs/job-events.ts";
import { type JobScope, omitPower, switchesPower } from "../../store/jobs/scope.ts";
import { CLUSTERS, planClusters, takeShortcuts } from "../clusters/kind.ts";
import { type PlanCluster, planClusterSteps } from "../clusters/plan-clusters.ts";
import type { Attempt } from "../engine/begin-step.ts";
import type { JobContext, JobKind } from "../engine/kind.ts";
import type { PlannedJob } from "../engine/planned-job.ts";
import { BOOT_POLICY } from "../hosts/boot-order.ts";
import { AutostartExecutor } from "./autostart/autostart-executor.ts";
import { listPowerChoices } from "./choices.ts";
import { addPowerSteps } from "./plan-power.ts";
import { attemptPowerOff, attemptPowerOn, deferCommand, followPowerOff, followPowerOn } from "./power-step.ts";
import { AUTOSTART_POLICY, UNATTENDED_POLICY } from "./unattended.ts";
import { leaveOutSilentNodes, startUnattendedRun } from "./unattended-runs.ts";
import { UpsExecutor } from "./ups/ups-executor.ts";

export const POWER: JobKind = {
  ...CLUSTERS,
  takes: ({ verb, options }) =>
    isVerbAmong(verb, CLUSTER_VERBS) && (switchesPower(options) || isUnattendedRequest(options)),
  plan: (context, scope) =>
    planClusters(context, scope, switchesPower(scope.options) ? planWithPower : planClusterSteps),
  selectPolicy: (job) => ({
    ...CLUSTERS.selectPolicy(job),
    ...(job.deadline && isUnattendedRequest(job.options) && UNATTENDED_POLICY),
    ...(job.approval?.is === "autostart" && AUTOSTART_POLICY),
    ...(job.options.powerOn && BOOT_POLICY),
  }),
  runSteps: {
    adaptOptions: (context, job, step, options) =>
      leaveOutSilentNodes(context, job, step, takeShortcuts(context, job, step, options)),
    start: startUnattendedRun,
  },
  hostSteps: { attempt: attemptSwitch, follow: followSwitch },
  listChoices: listPowerChoices,
  selectNotices: ({ verb, options }) => (verb === "stop" || switchesPower(options) ? "both" : "runs"),
  createServices: (context) => {
    const ups = new UpsExecutor(context);
    return { ups, autostart: new AutostartExecutor({ ...context, ups }) };
  },
};

async function planWithPower(context: JobContext, scope: JobScope, planCluster: PlanCluster): Promise<PlannedJob> {
  const { options } = scope;
  const planRun: PlanCluster = (name, verb, _given, handled) =>
    planCluster(name, verb, omitPower(options, context.clusters.get(name).cluster), handled);
  const planned = await planClusterSteps(context, { ...scope, options: omitPower(options) }, planRun);
  return await addPowerSteps(context, planned, options);
}

/** For each controller, a promise that resolves when the next host may be switched on. */
const switching = new WeakMap<JobContext, Promise<unknown>>();

function attemptSwitch(context: JobContext, job: Job, step: CommandStep | PowerStep): Promise<Attempt> {
  if (step.kind !== "power") throw new TypeError(`${job.id} switches power, and runs no other command on a host`);
  if (step.verb === "power-off") return attemptPowerOff(context, job, step);
  // Hosts are checked together, and switched on in the order of their steps.
  const checking = attemptPowerOn(context, job, step);
  const attempt = Promise.allSettled([checking, switching.get(context)]).then(() => checking);
  const staggering = attempt.then(({ event }) => {
    const isSwitchedOn = event?.type === "host-command-issued" && event.action === "power-on";
    return isSwitchedOn ? context.clock.sleep(context.power.staggerMs, context.signal) : undefined;
  });
  switching.set(
    context,
    staggering.catch(() => undefined),
  );
  return attempt;
}

function followSwitch(
  { power: { devices } }: JobContext,
  delivery: CommandDelivery,
  command: HostCommand,
  maySend: () => boolean,
): Promise<JobEventBody | null> {
  if (command.last) return deferCommand(delivery, command, maySend);
  const isOff = command.action === "power-off" || command.action === "hard-off";
  return (isOff ? followPowerOff : followPowerOn)(delivery, devices, command, maySend);
}
