/** Applies the events of CLUSTER.boots: which nodes were seen running in which boot of their host, and autostart's tries. */
import type { ClusterRecord, Plan, Refusal } from "../../cluster/plan/plan-types.ts";
import { isCausedBy } from "../../cluster/run/model/pause-reasons.ts";
import { updateRanWithout } from "../../cluster/run/model/ran-without.ts";
import type { RunEvent } from "../../cluster/run/model/run-events.ts";
import { numberOf } from "../../journal/chain.ts";
import type { BootEvent, BootRecord, DesiredState, DesiredStates, Tries } from "./desired-state.ts";
import {
  changeNodes,
  findStoppingWork,
  forgetRunning,
  NO_DESIRED_STATE,
  oweStart,
  selectStartable,
} from "./desired-state.ts";

export const bootsLog = (cluster: string): string => `${cluster}.boots`;

/** Applies an event to the cluster's desired state. `newestRun` is the number of the cluster's newest run. */
export function applyBootEvent(records: DesiredStates, cluster: string, event: BootEvent, newestRun: number): void {
  if (event.type === "nodes-forgotten") forgetRunning(records, cluster);
  records.set(cluster, evolveRecord(records.get(cluster) ?? NO_DESIRED_STATE, event, newestRun));
}

function evolveRecord(record: DesiredState, event: BootEvent, newestRun: number): DesiredState {
  const observed = { who: "", sinceMs: event.atMs };
  switch (event.type) {
    case "nodes-forgotten":
      return event.lostRun === undefined ? record : { ...record, lostRun: event.lostRun };
    case "nodes-serving":
      return changeNodes(record, event.afterRun < newestRun ? [] : event.nodes, () => ({ desired: "up", ...observed }));
    case "nodes-released":
      return changeNodes(record, Object.keys(event.hosts), (intent, node) => {
        const isFree = intent.desired === "up" && (intent.stoppedBy ?? event.job) === event.job;
        return isFree ? oweStart(intent, event.hosts[node] ?? "") : intent;
      });
    case "autostart-tried": {
      // A person's run may have been written first.
      if (Object.keys(selectStartable(record).nodes).length === 0) return record;
      return changeNodes({ ...record, tried: event }, event.due, (intent, node) => {
        const [{ ranIn }, now] = [intent, event.boots[node]];
        return ranIn && now
          ? { ...intent, ranIn: { ...ranIn, tries: countTry(ranIn.tries, now.boot, event.atMs) } }
          : intent;
      });
    }
    case "nodes-seen": {
      const unexpectedlyUp = event.afterRun < newestRun ? [] : Object.keys(event.up);
      const seen = changeNodes(record, unexpectedlyUp, (intent, node) => {
        const [now, stoppedBy] = [event.up[node], findStoppingWork(intent)];
        const tries = event.stable.includes(node) ? undefined : intent.ranIn?.tries;
        const { who, sinceMs } = intent.desired === "up" ? intent : observed;
        return {
          desired: "up",
          who,
          sinceMs,
          ...(stoppedBy && { stoppedBy }),
          ...(now && { ranIn: { ...now, ...(tries && { tries }) } }),
        };
      });
      return changeNodes(seen, event.down, (intent) =>
        intent.desired === "up" && !findStoppingWork(intent) ? { desired: "unknown", ...observed } : intent,
      );
    }
  }
}

/** Updates the nodes that the cluster is known to run without. An observation from before the newest run proves no absence. */
export function learnFromBoots(clusterRecord: ClusterRecord, event: BootEvent, newestRun: number): ClusterRecord {
  switch (event.type) {
    case "nodes-seen": {
      const isProof = !event.isUnsettled && event.afterRun >= newestRun;
      return updateRanWithout(clusterRecord, isProof ? event.down : [], Object.keys(event.up));
    }
    case "nodes-serving":
      return updateRanWithout(clusterRecord, [], event.nodes);
    case "nodes-forgotten":
      return updateRanWithout(clusterRecord, [], clusterRecord.ranWithout);
    case "autostart-tried":
    case "nodes-released":
      return clusterRecord;
  }
}

export const countTry = (before: Tries | undefined, boot: string, atMs: number): Tries =>
  before?.boot === boot
    ? { ...before, count: before.count + 1, isStart: false, atMs }
    : { boot, count: 1, starts: 0, isStart: false, boots: before?.boots ?? 0, atMs };

/** Counts autostart's try as a start of a node at the node's first command, or when the run fails on that node or as a whole. */
export function countStarts(record: DesiredState, event: RunEvent): DesiredState {
  if (event.type !== "command-issued" && (event.type !== "paused" || isCausedBy(event, "person", "controller")))
    return record;
  const started = record.tried?.due.filter((one) => event.node === null || event.node === one) ?? [];
  return changeNodes(record, started, (intent) => {
    const { ranIn } = intent;
    if (!ranIn?.tries || ranIn.tries.isStart) return intent;
    const { starts, boots } = ranIn.tries;
    const tries = { ...ranIn.tries, starts: starts + 1, isStart: true, boots: starts === 0 ? boots + 1 : boots };
    return { ...intent, ranIn: { ...ranIn, tries } };
  });
}

/**
 * Says why the job of autostart's last try must not go on, or returns null if it may. `findBoot` returns a host's boot id, if its agent has
 * been heard.
 */
export function findChangeSinceTry(
  { nodes, tried }: BootRecord,
  findBoot: (host: string) => string | undefined,
): string | null {
  if (!tried) return "the cluster is no longer autostart's to start";
  for (const [node, { host, boot }] of Object.entries(tried.boots)) {
    if (!Object.hasOwn(nodes, node)) return `${node} was stopped meanwhile`;
    if ((findBoot(host) ?? boot) !== boot) return `${host} has rebooted meanwhile`;
  }
  return null;
}

/**
 * Refuses a plan with stopped nodes that autostart has not chosen. Between the try and the plan of its run, a person may stop a node, or
 * add a stopped one to the cluster file.
 */
export function refuseStoppedSinceTry({ tried }: BootRecord, { verb, nodes, without }: Plan): Refusal[] {
  if (!tried) return [];
  const wasIncluded = (node: string): boolean => Object.hasOwn(tried.boots, node);
  return nodes
    .filter(({ node, isNow }) => isNow === "stopped" && !tried.due.includes(node))
    .filter(({ node }) => wasIncluded(node) || (verb === "start" && !without.includes(node)))
    .map(({ node }) => ({
      rule: "stopped-meanwhile",
      message: wasIncluded(node)
        ? `${node} has stopped without a reboot`
        : `${node} is stopped, and autostart has not chosen it`,
      passesWhen: "autostart has chosen its nodes again",
      override: null,
    }));
}

export const readRunNumber = (run: { readonly id: string } | null): number => numberOf(run?.id ?? "").number ?? 0;
