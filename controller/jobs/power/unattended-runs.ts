/** Begins the runs of an unattended job: it decides in a person's place which nodes to leave out, and when to give up. */

import { isUnattendedRequest, type Origin, readStepOrigin } from "../../cluster/plan/origin.ts";
import type { Plan, PlanOptions } from "../../cluster/plan/plan-types.ts";
import { LEADERLESS } from "../../cluster/plan/run-options.ts";
import { awaitWithin } from "../../runtime/await-within.ts";
import type { Job, RunStep } from "../../store/jobs/job.ts";
import { isByUps } from "../../store/jobs/occupancy.ts";
import { listSilentNodes } from "../clusters/plan-deadline.ts";
import type { Attempt } from "../engine/begin-step.ts";
import type { JobContext, StartStepRun } from "../engine/kind.ts";
import { needsLeaderlessStop } from "./autostart/leaderless-stop.ts";

/** How long a stop on battery waits for a power device, before it asks the agents again. Real time. */
const DEVICE_WITHIN_MS = 10_000;

/**
 * Lists the hosts of left-out nodes whose power device reports off. A dead host's device may hang, so it is asked only if its answer could
 * lift a refusal.
 */
async function listHostsOff({ clusters, power, realTime }: JobContext, plan: Plan): Promise<string[]> {
  const { rules } = clusters.get(plan.cluster).definition;
  if (!plan.refused.some(({ rule }) => rules[rule]?.unlessOff)) return [];
  const hosts = new Set(plan.nodes.flatMap(({ node, host }) => (plan.without.includes(node) ? host : [])));
  let isWanted = true;
  const readings = [...hosts].map(async (host) => {
    const asking = power.devices.call(host, "status", () => isWanted);
    return (await awaitWithin(asking, DEVICE_WITHIN_MS, realTime))?.is === "off" ? [host] : [];
  });
  const off = (await Promise.all(readings)).flat();
  isWanted = false;
  return off;
}

/** Leaves silent nodes out of an unattended stop. A start, or a stop that prepares one, keeps them: they may have the newest data. */
export function leaveOutSilentNodes(
  { jobRegistry }: JobContext,
  job: Job,
  step: RunStep,
  options: PlanOptions,
): PlanOptions {
  if (!job.deadline || !isUnattendedRequest(job.options) || step.verb !== "stop" || options.set?.[LEADERLESS])
    return options;
  const silent = listSilentNodes(jobRegistry.readSituation(), step.cluster, step.waiting !== null);
  return { ...options, without: [...new Set([...silent, ...(step.without ?? [])])] };
}

export async function startUnattendedRun(
  context: JobContext,
  job: Job,
  step: RunStep,
  startRun: StartStepRun,
): Promise<Attempt> {
  let plan = await startRun();
  const seenOff = isUnattendedRequest(job.options) && step.verb === "stop" ? await listHostsOff(context, plan) : [];
  if (seenOff.length > 0)
    plan = await startRun((options) => ({
      ...options,
      origin: { ...readStepOrigin(options), is: "deadline-step", seenOff } as Origin,
    }));
  const waitedMs = step.waiting ? Math.abs(context.clock.wall() - step.waiting.sinceMs) : 0;
  const isUpsStart = isByUps(job) && step.verb === "start";
  if (!isUpsStart || !needsLeaderlessStop(context.clusters.get(step.cluster).definition, plan, waitedMs))
    return { refused: plan.refused };
  // Waiting would not help. The UPS stops the nodes that run without a leader, and asks for the start again.
  const reason = "some of its nodes run without a leader";
  return { refused: [], event: { type: "order-gave-up", step: step.index, reason } };
}
