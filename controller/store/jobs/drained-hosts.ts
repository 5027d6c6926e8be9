/**
 * The drained hosts, folded from the runs that drain and return them. A host counts as drained from the first event of a drain, so one
 * write both admits and records the drain. Only a return that has seen the host's nodes ends that. Pure.
 */

import type { Cluster } from "../../../shared/cluster/cluster.ts";
import { halfOf } from "../../cluster/plan/drain/roll-halves.ts";
import type { DrainedHost, DrainRecord } from "../../cluster/plan/plan-types.ts";
import { hostsOfHalf } from "../../cluster/run/model/related-requests.ts";
import type { Run } from "../../cluster/run/model/run.ts";
import type { RunEvent } from "../../cluster/run/model/run-events.ts";
import { skippedIn } from "../../cluster/run/model/skipped-nodes.ts";
import type { DesiredState } from "../desired-state/desired-state.ts";
import { isWatched } from "../desired-state/desired-state.ts";

/** Updates the drained hosts for an event of a run. `run` is the run after the event. */
export function learnDrains(
  drained: Map<string, DrainRecord>,
  run: Run,
  event: RunEvent,
  desiredState: DesiredState,
): void {
  if (event.type !== "run-created" && (event.type !== "run-ended" || event.how !== "done")) return;
  const hosts = halfOf(run) ? hostsOfHalf(run) : [...drained.keys()];
  for (const host of hosts) {
    const known = drained.get(host);
    const next = event.type === "run-created" ? recordBegin(known, run, desiredState) : known && recordEnd(known, run);
    if (next && Object.keys(next.clusters).length > 0) drained.set(host, next);
    else drained.delete(host);
  }
}

function recordBegin(known: DrainRecord | undefined, run: Run, desiredState: DesiredState): DrainRecord | undefined {
  const { id, cluster, plan, who, reason, options, parentJob, startedAtMs } = run;
  const before = known?.clusters[cluster.name];
  const verb = halfOf(run);
  if (!verb || (verb === "return" && !before)) return known;
  const jobId = options?.job ?? "";
  const isSame = known && (verb === "return" || (known.verb === "drain" && known.job === jobId));
  const isDown = plan.nodes.every(({ isNow }) => isNow === "stopped" || isNow === "unknown");
  // A cluster that autostart is about to bring back is not meant to be stopped.
  const stopped = before?.stopped ?? (isDown && !isWatched(desiredState));
  // After an unfinished drain or return, the cluster may still count on the host's nodes.
  const mayBeCountedOn = verb === "drain" && !before?.down;
  const hadFallen = before?.hadFallen || (mayBeCountedOn && isDown && !stopped);
  return {
    ...(isSame ? known : { who, reason, job: jobId, atMs: startedAtMs }),
    verb,
    by: parentJob?.id ?? id,
    clusters: {
      ...known?.clusters,
      [cluster.name]: { run: id, down: false, stopped, ...(hadFallen && { hadFallen }) },
    },
  };
}

function recordEnd(known: DrainRecord, run: Run): DrainRecord {
  const { name } = run.cluster;
  const { [name]: own, ...others } = known.clusters;
  if (!own) return known;
  const change = (to: Partial<typeof own>) => ({ ...known, clusters: { ...others, [name]: { ...own, ...to } } });
  if (!halfOf(run)) return change({ stopped: run.plan.verb === "stop" });
  // After NATS has lost events, the end of a run may be stored behind the next run.
  if (own.run !== run.id || skippedIn(run).length > 0) return known;
  return run.plan.verb === "drain" ? change({ down: true }) : { ...known, clusters: others };
}

/**
 * Lists the drained hosts. A drain counts while a cluster that it took down still declares the host. Then it counts for every cluster
 * there, even one that was added later.
 */
export function listDrainedHosts(
  state: {
    readonly drained: ReadonlyMap<string, DrainRecord>;
    readonly files: ReadonlyMap<string, unknown>;
    readonly runs: ReadonlyMap<string, Run>;
    readonly jobs: { readonly open: ReadonlyMap<string, unknown> };
  },
  known: ReadonlyMap<string, { readonly cluster: Cluster }>,
  ofCluster?: string,
): ReadonlyMap<string, DrainedHost> {
  const hosts = new Map<string, DrainedHost>();
  const only = known.get(ofCluster ?? "")?.cluster;
  for (const [host, record] of state.drained) {
    if (only && !hostsOf(only).has(host)) continue;
    const there = [...state.files.keys()].filter((name) => {
      const cluster = known.get(name)?.cluster;
      return cluster ? hostsOf(cluster).has(host) : Object.hasOwn(record.clusters, name);
    });
    const marks = there.flatMap((name) => record.clusters[name] ?? []);
    if (marks.length === 0) continue;
    const isOpen = marks.some(({ run }) => state.runs.has(run)) || state.jobs.open.has(record.by);
    const isDown = marks.length === there.length && marks.every(({ down }) => down);
    const moving = record.verb === "drain" ? "draining" : "returning";
    hosts.set(host, { ...record, host, state: isDown ? "drained" : isOpen ? moving : "incomplete" });
  }
  return hosts;
}

const declaredHosts = new WeakMap<Cluster, ReadonlySet<string>>();

function hostsOf(cluster: Cluster): ReadonlySet<string> {
  const hosts = declaredHosts.get(cluster) ?? new Set(cluster.nodes.map(({ host }) => host));
  declaredHosts.set(cluster, hosts);
  return hosts;
}
