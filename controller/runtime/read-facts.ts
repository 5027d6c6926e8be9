/** Collects all that is known of a cluster: its stored facts, what is stored about its hosts, and what only its hosts know. */

import type { Clock } from "../../shared/clock.ts";
import { type Cluster, listNodesOn } from "../../shared/cluster/cluster.ts";
import type { ObservationStore } from "../cluster/observations/observation-store.ts";
import { type Facts, noFacts } from "../cluster/plan/plan-types.ts";
import type { OpenJob, RunningCommand } from "../cluster/plan/unfinished/changes.ts";
import { reviseChanges } from "../cluster/plan/unfinished/outdated-tasks.ts";
import { applyRenames } from "../cluster/plan/unfinished/renamed-nodes.ts";
import { nameJob } from "../cluster/run/model/evolve-changes.ts";
import { numberOf } from "../journal/chain.ts";
import type { ClusterRegistry } from "../store/cluster-registry.ts";
import { listDrainedHosts } from "../store/jobs/drained-hosts.ts";
import { isResting } from "../store/jobs/occupancy.ts";
import type { StoredState } from "../store/projection.ts";
import { addLostRuns, findOpenRun, type RunRegistry } from "./run-registry.ts";

interface FactSources {
  readonly store: { readonly state: StoredState };
  readonly journal: { readonly id: string };
  readonly clusters: Pick<ClusterRegistry, "known">;
  readonly runs: Pick<RunRegistry, "last">;
  readonly observations: ObservationStore;
  readonly clock: Pick<Clock, "wall">;
}

export function readFacts(
  { store: { state }, journal, clusters, runs, observations, clock }: FactSources,
  name: string,
): Facts {
  const stored = applyRenames(state.facts.get(name) ?? noFacts);
  const known = clusters.known.get(name);
  if (!known) return stored;
  const position = {
    id: journal.id,
    newest: state.newest.get(name) ?? 0,
    skipTo: state.restored?.skipTo ?? 0,
    isCutOff: state.restored !== null && runs.last(name)?.isCutOff === true,
  };
  const isOwnHost = (host: string): boolean => listNodesOn(known.cluster, host).length > 0;
  const hasRebooted = ({ host, boot }: RunningCommand): boolean =>
    boot !== undefined && boot !== (observations.agents.get(host)?.heartbeat.boot ?? boot);
  const drained = listDrainedHosts(state, clusters.known, name);
  const facts = {
    ...addLostRuns(stored, known, position, observations.agents),
    ...(drained.size > 0 && { drained }),
    patches: [...state.patches.values()].filter(({ host }) => isOwnHost(host)),
    commands: [...state.commands.values()].filter((one) =>
      one.target ? one.target.cluster === name : isOwnHost(one.host) && !hasRebooted(one),
    ),
    openJobs: listOpenJobs(state, name),
  };
  if (!facts.changes?.length) return facts;
  return reviseChanges({ ...facts, taskDigests: readTaskDigests(observations, known.cluster) }, clock.wall());
}

function readTaskDigests({ agents }: ObservationStore, { nodes }: Cluster): Map<string, Record<string, string>> {
  const digests = new Map<string, Record<string, string>>();
  for (const { host } of nodes) {
    const { tasks } = agents.get(host)?.heartbeat ?? {};
    if (tasks) digests.set(host, tasks.byAction);
  }
  return digests;
}

function listOpenJobs(state: StoredState, cluster: string): OpenJob[] {
  const run = findOpenRun(state, cluster);
  const orders = [...state.orders.open.values()].filter(({ clusters }) => clusters.includes(cluster));
  return [
    ...(run ? [run] : []).map((one) => ({
      id: one.id,
      verb: one.plan.verb,
      job: nameJob(one),
      isIdle: false,
      startedAtMs: one.startedAtMs,
      runsBefore: (numberOf(one.id).number ?? 1) - 1,
    })),
    ...orders.map((order) => ({
      id: order.id,
      verb: order.verb,
      job: nameJob({ ...order, order: null }),
      isIdle: order.life.is === "paused" || isResting(order, cluster),
      startedAtMs: order.startedAtMs,
      runsBefore: order.runsBefore?.[cluster] ?? 0,
    })),
  ];
}
