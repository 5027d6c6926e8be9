/** Takes described servers through a definition's `found` and `discovery`, as an agent and the controller would. */
import { findOptions } from "../../agent/servers/found-options.ts";
import { listSupplies, writeClusterFile } from "../../controller/cluster/discovery/cluster-file.ts";
import { groupClusters, markUnsupported } from "../../controller/cluster/discovery/group-clusters.ts";
import { readSeenServers } from "../../controller/cluster/discovery/read-seen-servers.ts";
import { ROLL_CALL_PROBE } from "../../controller/cluster/observations/node-evaluation.ts";
import type { ObservationReader } from "../../controller/cluster/observations/observation-reader.ts";
import type { Cluster } from "../../shared/cluster/cluster.ts";
import type { Definition } from "../../shared/definition/schema.ts";
import { ProbeError } from "../../shared/state/failure-code.ts";
import { DISCOVERY, type FoundServer } from "../../shared/state/found-server.ts";

export const describeServer = (server: string, address: string, more: Partial<FoundServer>): FoundServer => ({
  ...{ server, unit: `own-${server}`, enabled: false, running: true, user: "owner", home: "/opt/own/bin" },
  ...{ environmentFile: "", program: "", folder: "/", sockets: [], processes: [], error: "", otherUnits: [] },
  ...{ settings: {}, ports: [], listens: (more.ports ?? []).map((port) => ({ address, port })) },
  ...more,
});

export interface ProbedServer {
  readonly host: string;
  readonly found: FoundServer;
  /** By probe: its value, or why it has none. */
  readonly probes: Readonly<Record<string, object | string>>;
}

export function discoverServers(definition: Definition, servers: readonly ProbedServer[]) {
  const defaults = Object.fromEntries(Object.entries(definition.options).map(([name, one]) => [name, one.default]));
  const seen = servers.flatMap(({ host, found, probes }) => {
    const roles = definition.servers?.[found.server]?.on ?? Object.keys(definition.roles);
    const node = { name: host, host, id: null, port: null, member: null, roles };
    const options = { ...defaults, ...findOptions(definition, { [found.server]: found }, {}, {}, () => true) };
    const cluster: Cluster = {
      ...{ name: DISCOVERY, product: definition.product, needs: [], fileDigest: "" },
      ...{ options, stated: [], nodes: [node] },
    };
    const addresses = found.listens.map(({ address }) => address);
    const site = { servers: [found], strays: [], units: { [found.server]: found.unit }, unnamed: {}, drift: [] };
    const readObservation: ObservationReader = (_, probe) => {
      const value = probe === ROLL_CALL_PROBE ? { site: { ...site, addresses } } : (probes[probe] ?? "not asked");
      if (value instanceof ProbeError)
        return { seen: false, why: "unknown", reason: value.message, code: value.failureCode };
      return typeof value === "string"
        ? { seen: false, why: "unknown", reason: value }
        : { seen: true, value, ageMs: 0, id: "" };
    };
    return readSeenServers({ cluster, definition, readObservation }, node);
  });
  const marked = markUnsupported(definition, seen);
  const clusters = groupClusters([{ definition, seenServers: marked.filter((one) => one.unsupported === "") }], []);
  const definitions = new Map([[definition.product, definition]]);
  return {
    clusters,
    problems: clusters.flatMap((one) => writeClusterFile(one, { options: {}, others: [] }, definitions).problems),
    supplies: listSupplies(clusters),
    unsupported: marked.flatMap(({ host, unsupported }) => (unsupported ? [`${host}: ${unsupported}`] : [])),
  };
}
