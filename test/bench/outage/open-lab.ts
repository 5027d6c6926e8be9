/** Gives a benchmark its lab: the one that is up, or a new one. */
import { type LabCluster, listClusters } from "../../lab/clusters.ts";
import { bootNew } from "../../lab/commands.ts";
import { type Hosts, hostsAt, REPOSITORY } from "../../lab/hosts.ts";
import { recall } from "../../lab/running.ts";
import { DEFAULT_VARIANT, formatFlags } from "../../lab/variant.ts";

export function getLab(name: string): LabCluster {
  const cluster = listClusters(DEFAULT_VARIANT)[name];
  if (!cluster) throw new TypeError(`the lab has no cluster ${name}`);
  return cluster;
}

/** Disposing of the result takes down only a lab that this call has booted. */
export async function openLab(name: string): Promise<Hosts & AsyncDisposable> {
  const cluster = getLab(name);
  const running = recall();
  if (running?.cluster !== name || formatFlags(running.variant) !== formatFlags(DEFAULT_VARIANT))
    return await bootNew(cluster, REPOSITORY, DEFAULT_VARIANT);
  const hosts = hostsAt(running.place);
  await cluster.installMuster(hosts, REPOSITORY, DEFAULT_VARIANT);
  return { ...hosts, [Symbol.asyncDispose]: async () => {} };
}
