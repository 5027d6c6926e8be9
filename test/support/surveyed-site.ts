/** What a discovery makes of hosts whose probes show given values. */
import { groupClusters } from "../../controller/cluster/discovery/group-clusters.ts";
import { readSeenServers } from "../../controller/cluster/discovery/read-seen-servers.ts";
import { ROLL_CALL_PROBE } from "../../controller/cluster/observations/node-evaluation.ts";
import type { ObservationReader } from "../../controller/cluster/observations/observation-reader.ts";
import type { Cluster } from "../../shared/cluster/cluster.ts";
import type { Definition } from "../../shared/definition/schema.ts";
import { ProbeError } from "../../shared/state/failure-code.ts";
import type { FoundServer } from "../../shared/state/found-server.ts";

export const createServer = (server: string, own: Partial<FoundServer> = {}): FoundServer => ({
  ...{ server, unit: server, enabled: false, running: true, user: server, home: "/usr/bin", environmentFile: "" },
  ...{ program: "", folder: "/", listens: [], ports: [], sockets: [], processes: [], settings: {}, error: "" },
  ...{ otherUnits: [], ...own },
});

export interface SurveyedHost {
  readonly server?: FoundServer;
  /** A text is why the probe failed. */
  readonly probes: Readonly<Record<string, object | string>>;
}

export function surveySite(definition: Definition, hosts: Record<string, SurveyedHost>, options: object = {}) {
  const defaults = Object.fromEntries(Object.entries(definition.options).map(([name, one]) => [name, one.default]));
  const roles = Object.keys(definition.roles);
  const cluster: Cluster = {
    ...{ name: "site", product: definition.product, needs: [], fileDigest: "", options: { ...defaults, ...options } },
    nodes: Object.keys(hosts).map((host) => ({ name: host, host, id: null, port: null, member: null, roles })),
  };
  const readObservation: ObservationReader = (host, probe) => {
    const { server, probes = {} } = hosts[host] ?? {};
    const units = server ? { [server.server]: server.unit } : {};
    const site = { servers: server ? [server] : [], strays: [], units, unnamed: units, drift: [], addresses: [] };
    const value = probe === ROLL_CALL_PROBE ? { site } : (probes[probe] ?? "not asked");
    if (value instanceof ProbeError)
      return { seen: false, why: "unknown", reason: value.message, code: value.failureCode };
    return typeof value === "string"
      ? { seen: false, why: "not-looked", reason: value }
      : { seen: true, value, ageMs: 0, id: probe };
  };
  const survey = { cluster, definition, readObservation };
  const seenServers = cluster.nodes.flatMap((node) => readSeenServers(survey, node));
  return { seenServers, clusters: groupClusters([{ definition, seenServers }], []) };
}
