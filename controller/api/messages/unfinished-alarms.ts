/** The alarms for what is unfinished in a cluster, and that no run or order attends to. */

import { formatSteering } from "../../../shared/advice/format-request.ts";
import { listNames } from "../../../shared/document/nearest.ts";
import { readNodeCommand } from "../../../shared/node-command.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { AttentionInput } from "../../../shared/wire/generated/muster/controller/v1/Attention.ts";
import type { OrchestratorApi } from "../../orchestrator/orchestrator-api.ts";
import { groupNodes } from "../../plan/pending-restart.ts";
import { TRIAL_FAILED } from "../../plan/rollout/trials.ts";
import { describeUnfinished } from "../../plan/unfinished/describe-unfinished.ts";
import { listStrayHolds } from "../../plan/unfinished/needed-holds.ts";
import { type ClusterFacts, isAttended, isUnfinishedChange, listUnfinished } from "../../plan/unfinished/unfinished.ts";
import { listLastReleases, listMixingJobs } from "../../plan/unfinished/version-changes.ts";
import type { CurrentCluster } from "./cluster-state.ts";

interface Alarm {
  readonly reason: "host-busy" | "change-unfinished" | "change-incomplete" | typeof TRIAL_FAILED;
  readonly message: string;
  readonly command?: string;
}

export function reportUnfinished(
  known: ClusterFacts,
  now: CurrentCluster,
  isHeard: (host: string) => boolean,
): Alarm[] {
  return listUnfinished(known, { effect: "raisesAlarm" }).flatMap((one): Alarm[] => {
    const text = describeUnfinished(one);
    if (one.kind === "trial") {
      // An open run reports it by its own pause.
      if (one.trial.is !== "failed" || now.open?.run.trials[one.node]) return [];
      const message = `${text}. Muster changes no other node until ${one.node} has passed a new trial`;
      return [{ reason: TRIAL_FAILED, message }];
    }
    if (isAttended(known, one.job)) return [];
    if (one.kind === "command" && one.command.boot === undefined)
      return [reportBusyHost(text, one.command.host, isHeard)];
    if (!isUnfinishedChange(one) && one.kind !== "failed-check") return [];
    if (one.kind === "incomplete") return [{ reason: "change-incomplete", message: text }];
    return [{ reason: "change-unfinished", message: `${text}, so Muster does not start ${listNames(one.nodes)}` }];
  });
}

function reportBusyHost(text: string, host: string, isHeard: (host: string) => boolean): Alarm {
  if (isHeard(host)) return { reason: "host-busy", message: `${text}. Do not power that host off` };
  const message = `${text}, whose agent is silent. If that host is lost for good: ${formatSteering({ do: "host-dead", host })}`;
  return { reason: "host-busy", message, command: "muster hosts" };
}

/** The units that a task holds for a node which no cluster file has on that host. Nothing else would show or lift them. */
export function reportStrayHolds(orchestrator: OrchestratorApi): AttentionInput[] {
  const fleet = new Map(orchestrator.clusters().map((known) => [known.cluster.name, known]));
  return listStrayHolds(orchestrator.observations, fleet).flatMap(({ id, host }) => {
    const { cluster, node, run } = readNodeCommand(id);
    if (orchestrator.listUnusable().some((one) => one.cluster === cluster)) return [];
    const held = `the unit of ${node} on ${host} is still held since ${run}, and no cluster file has that node`;
    return {
      cluster,
      reason: "unit-held",
      message: sanitize(`${held}. Its task may be half done, so check that first`),
      command: formatSteering({ do: "accept-change", target: cluster, job: run }),
    };
  });
}

/** A node that is down counts with the version that it was last seen in. */
export function reportMixedVersions(
  known: ClusterFacts,
  now: CurrentCluster,
): { readonly reason: "versions-mixed"; readonly message: string; readonly command: string }[] {
  const { versionChanges = [] } = known.facts;
  if (versionChanges.length === 0) return [];
  const last = new Map(Object.entries(listLastReleases(versionChanges.filter((change) => change.now))));
  const versions = now.nodes.flatMap(({ node, restart }) => {
    const version = restart.version || last.get(node)?.version;
    return version ? [[node, version] as const] : [];
  });
  const job = listMixingJobs(versionChanges, new Map(versions)).at(-1);
  // Open work may be what levels them.
  if (job === undefined || listUnfinished(known, { kind: "open-work" }).length > 0) return [];
  const groups = groupNodes(versions).map(([nodes, version]) => `${version} on ${listNames(nodes)}`);
  const message = `${job} has left mixed versions: ${groups.join("; ")}. Bring all nodes to one version`;
  return [{ reason: "versions-mixed", message, command: `muster log ${job}` }];
}
