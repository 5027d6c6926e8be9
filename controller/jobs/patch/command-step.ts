/**
 * Issues a patch or a reboot, and follows it to its end. A package or a boot may have started a node again, so finished drains and stops
 * prove nothing: they are repeated where a node is seen running.
 */

import type { Cluster } from "../../../shared/cluster/cluster.ts";
import { isQuestion } from "../../../shared/config/patching.ts";
import type { PlannedNode } from "../../cluster/plan/plan-types.ts";
import { outcomeOf } from "../../cluster/run/log/command-entry.ts";
import { awaitOutcome, awaitReboot } from "../../runtime/agents/await-reboot.ts";
import { type CommandDelivery, sendCommand } from "../../runtime/agents/command-delivery.ts";
import { refuseUnreadClusters } from "../../runtime/planning/reboot-check.ts";
import { type CommandStep, type HostCommand, type Job, nameAttempt } from "../../store/jobs/job.ts";
import type { JobEventBody } from "../../store/jobs/job-events.ts";
import { listLeftOut } from "../../store/jobs/job-tasks.ts";
import { type Attempt, refuse } from "../engine/begin-step.ts";
import type { JobContext } from "../engine/kind.ts";
import { refuseUncheckedHost } from "../engine/removed-nodes.ts";
import { placeBootHolds } from "../hosts/boot-holds.ts";
import { checkBootOrder, refuseFreshBoot, STILL_STARTING } from "../hosts/boot-order.ts";
import { refuseOwnMajority } from "../hosts/plan-hosts.ts";
import { inspectHost } from "./inspect-host.ts";
import { selectPatchRunOptions } from "./patch-scope.ts";
import { repeatStops } from "./policy.ts";

/** Other hosts may answer long after the one that gets the command. */
const PROBE_AGAIN_AFTER_MS = 1_000;

type RunningNode = Awaited<ReturnType<typeof findRunningNodes>>[number];

/** Throws run-open, in-order, and planning errors. */
export async function attemptCommand(context: JobContext, job: Job, step: CommandStep): Promise<Attempt> {
  const { verb: action, host, index } = step;
  await awaitStagger(context, job, step);
  // Before the probes: the agent refuses the command if it has rebooted since.
  const { agent, refused } = await inspectHost(context.agents, host, [action]);
  refused.push(...refuseUnreadClusters(context.clusters, job.options.overrides));
  if (action === "reboot") refused.push(...refuseOwnMajority(context, [host], job.options));
  const command = agent?.hostCommands.find((one) => one.action === action);
  if (!agent || !command?.argv.length || refused.length > 0)
    return {
      refused:
        refused.length > 0
          ? refused
          : [
              refuse(
                "cannot-patch",
                `${host}: its agent lacks ${action}`,
                "agent.yaml sets it, and that agent is upgraded",
              ),
            ],
    };
  const ofRemoved = isQuestion(action) ? [] : refuseUncheckedHost(context, job, step);
  if (ofRemoved.length > 0) return { refused: ofRemoved };
  // Before the probes, so that no unit can start after them.
  const ofHolds = await placeBootHolds(context, job, step);
  const probedMs = context.clock.now();
  const running = isQuestion(action) ? [] : await findRunningNodes(context, job, step);
  if (running.length === 0 && context.clock.now() - probedMs > PROBE_AGAIN_AFTER_MS)
    running.push(...(await findStartedNodes(context, host)));
  if (running.length > 0 && running.every(({ isInOrder }) => isInOrder)) {
    const message = `${running.map(({ node }) => node).join(", ")} started at boot, and is not up yet`;
    return { refused: [refuse(STILL_STARTING, message, "it is up, or stopped")] };
  }
  if (running.length > 0) {
    const message = running
      .map(({ cluster, node, isNow }) => `${node} of ${cluster} is ${isNow}, not stopped`)
      .join("; ");
    // An unknown node may be up, and need the one that is: its stop is repeated too, and comes first.
    const again = running.some(({ isUnseen }) => !isUnseen) ? running.map(({ cluster }) => cluster) : [];
    const event = repeatStops(job, step, again, message);
    return event
      ? { refused: [], event }
      : { refused: [refuse("not-stopped", message, "it is seen stopped, and nothing starts it again")] };
  }
  const ofFreshBoot = isQuestion(action) ? [] : refuseFreshBoot(context, host, probedMs);
  const ofBoot = [...ofHolds, ...ofFreshBoot, ...(action === "reboot" ? await checkBootOrder(context, job, step) : [])];
  if (ofBoot.length > 0) return { refused: ofBoot };
  const { id, attempt } = nameAttempt(job, step, action);
  const { argv, withinMs } = command;
  return {
    refused: [],
    event: { type: "host-command-issued", step: index, id, host, action, attempt, boot: agent.boot, argv, withinMs },
  };
}

async function awaitStagger({ clock, signal }: JobContext, { steps }: Job, step: CommandStep): Promise<void> {
  const { staggerMs, batch } = step;
  if (!staggerMs) return;
  const issued = steps.flatMap((one) => (one.batch === batch && one.verb === "reboot" && one.work?.startedAtMs) || []);
  const leftMs = Math.max(...issued) + staggerMs - clock.wall();
  if (leftMs > 0) await clock.sleep(Math.min(leftMs, staggerMs), signal).catch(() => undefined);
}

/**
 * Of every cluster that is on the host now, planned or not. Where the order of a start matters, the whole of a stopped
 * cluster counts: two nodes that have started at boot might elect the wrong leader.
 */
async function findRunningNodes({ clusters, planner, jobRegistry }: JobContext, job: Job, step: CommandStep) {
  const { host } = step;
  const here = clusters.all().filter(({ cluster }) => cluster.nodes.some((node) => node.host === host));
  const found = here.map(async ({ cluster, definition }) => {
    const { name } = cluster;
    const { start } = definition.procedures;
    const isDrained = job.steps.some((one) => one.batch === step.batch && one.verb === "drain" && one.cluster === name);
    const isWhole = !isDrained && !(start && "adopts" in start && start.adopts);
    const without = [...selectPatchRunOptions(job, cluster).without, ...listLeftOut(job, name).map(({ node }) => node)];
    const nodes = await planner.observeNodes(
      name,
      isDrained && job.options.byGroup ? [host] : listObservedHosts(job, step, cluster, isWhole),
    );
    jobRegistry.mustBeFree(name, { job: job.id });
    const isInOrder =
      isWhole &&
      hasStartedInOrder(
        job,
        step,
        nodes.filter(({ node }) => !without.includes(node)),
      );
    return nodes
      .filter((one) => !isInOrder || one.isNow !== "up")
      .filter((one) => one.isNow !== "stopped" && (one.host === host || (isWhole && !without.includes(one.node))))
      .map((one) => ({ ...one, cluster: name, isInOrder }));
  });
  return (await Promise.all(found)).flat();
}

/** Probes only this host, so a state that needs other nodes is unknown, and says nothing new. */
async function findStartedNodes({ clusters, planner }: JobContext, host: string): Promise<RunningNode[]> {
  const known = clusters.listOn(host).filter((name) => clusters.known.has(name));
  const found = known.map(async (cluster) =>
    (await planner.observeNodes(cluster, [host]))
      .filter((one) => one.host === host && one.isNow !== "stopped" && !one.isUnseen)
      .map((one) => ({ ...one, cluster, isInOrder: false })),
  );
  return (await Promise.all(found)).flat();
}

/** Undefined for all. The other hosts of a wave may be rebooting, and each is checked before its own command. */
function listObservedHosts(job: Job, step: CommandStep, { nodes }: Cluster, isWhole: boolean): string[] | undefined {
  if (step.wave === undefined) return undefined;
  if (!isWhole) return [step.host];
  const beside = job.steps.filter(
    (one) => one.kind === "command" && one.batch === step.batch && one.wave === step.wave,
  );
  const others = new Set(beside.map(({ host }) => host));
  return nodes.flatMap(({ host }) => (host === step.host || !others.has(host) ? host : []));
}

/** Whether exactly the hosts before this one run. An outage of one cluster takes them in the order of its start. */
function hasStartedInOrder(job: Job, step: CommandStep, nodes: readonly PlannedNode[]): boolean {
  const steps = job.steps.filter(({ batch }) => batch === step.batch);
  const lastOf = new Map(steps.flatMap((one) => (one.kind === "command" ? [[one.host, one.index] as const] : [])));
  if (steps.filter(({ verb }) => verb === "start").length !== 1) return false;
  // A resume that stops nothing follows the hosts that are done.
  const others = steps.some(({ verb }) => verb === "stop") ? undefined : -1;
  return nodes.every(({ host, isNow }) => {
    const last = lastOf.get(host) ?? others;
    return last !== undefined && last < step.index === (isNow !== "stopped");
  });
}

/** Only a new boot id proves a reboot. `maySend` false: the command is only settled, so that it never starts on old observations. Null if the signal aborts. */
export async function followHostCommand(
  delivery: CommandDelivery,
  { id, step, action, boot }: HostCommand,
  maySend: () => boolean,
): Promise<JobEventBody | null> {
  const first = await sendCommand(delivery, { node: {}, action, parameters: { boot } }, maySend);
  const outcome = await awaitOutcome(delivery, boot, first);
  if (!outcome) return null;
  const { ended, tail } = outcome;
  const end = (how: "done" | "failed", verdict: string) =>
    ({ type: "host-command-ended", step, id, ended, tail, how, verdict }) as const;
  const exit = ended.outcome === "exited" ? ended.code : null;
  if (action === "reboot") {
    if (await awaitReboot(delivery, boot, outcome)) return end("done", "rebooted: the host has a new boot id");
    if (delivery.signal.aborted) return null;
  }
  if (action === "reboot-needed" && (exit === 0 || exit === 1))
    return end("done", `${exit === 0 ? "a" : "no"} reboot is needed`);
  if (action === "has-updates" && (exit === 0 || exit === 1))
    return end("done", exit === 0 ? "it has updates" : "it has no updates");
  if (exit === 0) return end("done", "patched");
  const lastLine = tail.findLast((line) => line.trim() !== "")?.slice(0, 200);
  return end("failed", `${outcomeOf(outcome)}${lastLine ? `: ${lastLine}` : ""}`);
}
