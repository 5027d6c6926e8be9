/** Answers from new observations whether hosts can go down. Changes nothing. */

import type { MusterError } from "../../../shared/errors.ts";
import type { Redundancy } from "../../../shared/wire/generated/muster/controller/v1/Redundancy.ts";
import type { ObservationReader } from "../../cluster/observations/observation-reader.ts";
import type { ObservationStore } from "../../cluster/observations/observation-store.ts";
import { describeBlocker } from "../../cluster/plan/hosts-down/host-power.ts";
import type { ClusterRecord, DrainedHost } from "../../cluster/plan/plan-types.ts";
import { needsOf } from "../../cluster/related/needs.ts";
import { decideOkToStop, findClustersOn, type StopVerdict } from "../../cluster/related/ok-to-stop.ts";
import type { KnownCluster, Unusable } from "../../store/cluster-registry.ts";
import { refuseMajorityLoss } from "../replication/evaluate-redundancy.ts";
import { checkHostPower, type HostPowerDependencies } from "./check-host-power.ts";

export interface FleetReader {
  readonly observations: ObservationStore;
  clusters(): readonly KnownCluster[];
  /** Invalid definitions, and the clusters that cannot be planned. */
  listUnusable(): readonly Unusable[];
  readClusterRecord(cluster: string): ClusterRecord;
  drainedHosts(cluster?: string): ReadonlyMap<string, DrainedHost>;
  /** The redundancy of Muster's own controllers. Null in a rehearsal. */
  redundancy(): Redundancy | null;
  /** The error that names the open run or job of this cluster and who started it. Null if the cluster is free. */
  occupied(cluster: string): MusterError | null;
}

/**
 * Answers `ok-to-stop` from new observations of every cluster on the hosts.
 */
export async function checkOkToStop(
  fleet: FleetReader,
  observe: (known: KnownCluster) => Promise<ObservationReader>,
  hosts: readonly string[],
): Promise<StopVerdict> {
  const all = fleet.clusters();
  const controllers = fleet.redundancy()?.controllers.filter(({ votes }) => votes) ?? [];
  const known = new Map<string, unknown>(fleet.observations.agents);
  for (const { name } of controllers) known.set(name, null);
  const affected = findClustersOn(all, hosts, known);
  // A run that ends while the probes run may have changed a node that had already answered.
  const wereDrained = [...fleet.drainedHosts().keys()];
  const observed = await Promise.all(
    affected.map(async (known) => ({
      ...known,
      wasBusy: fleet.occupied(known.cluster.name),
      readObservation: await observe(known),
    })),
  );
  const needs = needsOf(all.map(({ cluster }) => cluster));
  const names = new Set(affected.map(({ cluster }) => cluster.name));
  return decideOkToStop({
    hosts,
    drained: new Set([...wereDrained, ...fleet.drainedHosts().keys()]),
    needs,
    ofMuster: refuseMajorityLoss(fleet.redundancy(), hosts, wereDrained),
    clusters: observed.map(({ cluster, definition, readObservation, wasBusy }) => ({
      cluster,
      definition,
      readObservation,
      probing: "live",
      clusterRecord: fleet.readClusterRecord(cluster.name),
      busy: (fleet.occupied(cluster.name) ?? wasBusy)?.message ?? null,
    })),
    // The hosts of a cluster whose file cannot be read are not known.
    unusable: fleet.listUnusable().filter(({ cluster }) => names.has(cluster) || (cluster && !needs.has(cluster))),
  });
}

/** Answers `ok-to-stop --power-off`. Every open run is a blocker, because it may start a node at any moment. */
export async function checkOkToPowerOff(
  fleet: FleetReader,
  dependencies: HostPowerDependencies,
  hosts: readonly string[],
): Promise<StopVerdict> {
  const clusters = findClustersOn(fleet.clusters(), hosts, fleet.observations.agents).map(
    ({ cluster }) => cluster.name,
  );
  const blockers = await checkHostPower(dependencies, { hosts: [...new Set(hosts)], counts: "all" });
  const reasons = blockers.map((one) => ({
    cluster: one.cluster,
    rule: one.rule,
    message: describeBlocker(one),
    passesWhen: `that is resolved (${one.remedy})`,
  }));
  return { ok: reasons.length === 0, reasons, notes: [], clusters, powerOff: true };
}
