/** Clusters of 20 nodes whose agents report that all is up, as a controller at rest hears them. */
import { PULSE_MS } from "../../agent/report/heartbeat.ts";
import type { KnownCluster } from "../../controller/store/cluster-registry.ts";
import type { ClusterNode } from "../../shared/cluster/cluster.ts";
import { readCluster } from "../../shared/cluster/load-cluster.ts";
import type { Observation } from "../../shared/state/observation.ts";
import { BUILD } from "../../shared/version.ts";
import type { AgentBeat } from "../../shared/wire/codecs.ts";
import { atscale, leader, listing, replica, upNode } from "../support/atscale-sight.ts";

export const NODES_EACH = 20;
export const BEAT_S = 30;
const ROLES = ["coordinator", "engine", "engine", ...Array.from({ length: NODES_EACH - 3 }, () => "query-engine")];

export function idleCluster(name: string): KnownCluster {
  const lines = ROLES.map((role, i) => `  ${name}-${i}: { roles: [${role}] }`);
  const text = `cluster: ${name}\nproduct: atscale\nnodes:\n${lines.join("\n")}\n`;
  return {
    ...readCluster(`${name}.yaml`, text, new Map([["atscale", atscale]])),
    text,
    version: 1,
    warning: "",
    behind: [],
  };
}

/** What the node's agent sends at one heartbeat. `sequence` grows with each. */
export function reportOf(
  cluster: string,
  { name, host, roles: [role = ""] }: ClusterNode,
  sequence: number,
): { readonly observations: readonly Observation[]; readonly heartbeat: AgentBeat } {
  const life = { boot: `boot-of-${host}`, start: `start-of-${host}`, sequence, atMs: sequence };
  const members = listing(leader(`${cluster}-1`), replica(`${cluster}-2`));
  const about = { cluster, node: name, host, token: 1, asker: "", tookMs: 5, digest: atscale.digest };
  const values = Object.entries(upNode(role, role === "engine" ? members : undefined));
  const agent = {
    host,
    beatMs: BEAT_S * 1000,
    pulseMs: PULSE_MS,
    runs: [],
    journal: "j",
    epoch: 1,
    version: BUILD,
    address: `${host}:7420`,
  };
  return {
    observations: values.map(([probe, value]) => ({ ...life, ...about, probe, yields: { result: "seen", value } })),
    heartbeat: {
      ...life,
      ...agent,
      nodes: [],
      earlier: [],
      degraded: "",
      observeOnly: false,
      hostAddress: "",
      holds: [],
      brokenHolds: [],
      inventory: null,
      tasks: null,
      digests: { atscale: atscale.digest },
    },
  };
}
