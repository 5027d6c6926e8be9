/**
 * The observations of an AtScale cluster, written by hand from the vendor's samples: five nodes, with each probe's value as an agent yields
 * it.
 */
import { fileURLToPath } from "node:url";
import type { ObservationReader } from "../../controller/cluster/observations/observation-reader.ts";
import type { Cluster } from "../../shared/cluster/cluster.ts";
import { readCluster } from "../../shared/cluster/load-cluster.ts";
import { loadDefinition } from "../../shared/definition/load-definition.ts";
import type { PatroniMember } from "../../shared/parsers/patronictl.ts";
import { httpBody } from "../../shared/state/http-body.ts";

export const atscale = loadDefinition(
  fileURLToPath(new URL("../../shared/products/atscale/product.yaml", import.meta.url)),
);

export const FIVE_NODES = `
cluster: bi-prod
product: atscale
nodes:
  bi-01: { roles: [coordinator] }
  bi-02: { roles: [engine] }
  bi-03: { roles: [engine] }
  bi-04: { roles: [query-engine] }
  bi-05: { roles: [query-engine] }
`;

export const clusterOf = (text: string = FIVE_NODES): Cluster =>
  readCluster("bi-prod.yaml", text, new Map([["atscale", atscale]])).cluster;

/** By node, then probe: the value, or an Unseen. A missing probe was never run. */
export type World = Readonly<Record<string, Readonly<Record<string, unknown>>>>;

export class Unseen {
  readonly reason: string;
  readonly why: "unknown" | "stale" | "cannot-ask";
  constructor(reason: string, why: Unseen["why"] = "stale") {
    this.reason = reason;
    this.why = why;
  }
}

export const AGE_MS = 1800;

export function sightOf(world: World): ObservationReader {
  return (node, probe) => {
    const value = world[node]?.[probe];
    if (value instanceof Unseen) return { seen: false, why: value.why, reason: value.reason };
    if (value === undefined) return { seen: false, why: "not-looked", reason: `${node} was not checked (${probe})` };
    return { seen: true, value, ageMs: AGE_MS, id: `start:${node}:${probe}` };
  };
}

const SERVICES: Readonly<Record<string, readonly string[]>> = {
  coordinator: ["agent", "coordinator", "egress", "ingress", "service_registry"],
  engine: ["agent", "database", "engine", "modeler", "service_registry"],
  "query-engine": ["agent", "egress", "engine", "ingress", "service_registry"],
};

export const service = (name: string, state = "RUNNING", detail?: string) => ({
  name,
  state,
  pid: state === "RUNNING" ? 650_000 + name.length : null,
  detail: detail ?? (state === "RUNNING" ? `pid ${650_000 + name.length}, uptime 1:01:38` : ""),
});

export const services = (...rows: ReturnType<typeof service>[]) => ({ supervisor: "up", services: rows });

const rollCall = { digest: atscale.digest, runner: "detached", user: { name: "atscale", exists: true } };
const MAY_RUN = {
  ...rollCall,
  actions: {
    stop: { ok: true, reason: "", argv: ["/opt/atscale/bin/atscale_stop"] },
    start: { ok: true, reason: "", argv: ["/opt/atscale/bin/atscale_start"] },
  },
};
export const MAY_NOT_START = {
  ...rollCall,
  actions: {
    ...MAY_RUN.actions,
    start: { ok: false, reason: "/opt/atscale/bin/atscale_start is not there", argv: [] },
  },
};

const ports = (state: string) => ({ ports: [10500, 10502, 10520].map((port) => ({ port, state })) });

export const leader = (member: string, timeline = 3): PatroniMember => ({
  member,
  host: `${member}:10520`,
  role: "leader",
  state: "running",
  timeline,
  lagMb: null,
});
export const replica = (member: string, lagMb: PatroniMember["lagMb"] = 0, timeline = 3): PatroniMember => ({
  member,
  host: `${member}:10520`,
  role: "replica",
  state: "streaming",
  timeline,
  lagMb,
});

export const SYSTEM_ID = "7121824910042921340";
export const listing = (...members: PatroniMember[]) => ({
  cluster: "atscale_postgres14_cluster",
  systemId: SYSTEM_ID as string | null,
  paused: false,
  members,
});

export const answered = (status: number | null, body = "") => ({
  status,
  ...httpBody(body),
  reachable: status === null ? "refused" : "yes",
});

const HEALTHY_ENDPOINTS = {
  "design-center": answered(200, "**** design center OK ****"),
  authentication: answered(200, '{"id":"authDB","name":"Auth DB (PostgreSQL)","status":"good","type":"authDB"}'),
};

/** Probe values of a node that is up. `postgres` only if requested. */
export function upNode(role: string, postgres?: unknown): Record<string, unknown> {
  return {
    "roll-call": MAY_RUN,
    services: services(...(SERVICES[role] ?? []).map((name) => service(name))),
    processes: {
      visible: "all",
      processes: [{ pid: 7, name: "java", shown: "java", user: "atscale", tty: "?" }],
      others: [],
    },
    ports: ports("open"),
    replaced: { programs: [], settings: [], limits: [] },
    ...(role === "coordinator" ? {} : { ping: { status: 200, body: "OK", reachable: "yes" } }),
    ...(role === "engine" ? { receiver: { copy: [{ recovery: true, receiver: "streaming" }] } } : {}),
    ...(role === "engine" ? HEALTHY_ENDPOINTS : {}),
    ...(postgres === undefined ? {} : { postgres }),
  };
}

/** Probe values of a node after a complete atscale_stop. */
export function stoppedNode(role: string): Record<string, unknown> {
  return {
    "roll-call": MAY_RUN,
    services: { supervisor: "down", services: [] },
    processes: { visible: "all", processes: [], others: [] },
    ports: ports("closed"),
    config: { exists: true, sha256: "ab" },
    owned: { strangers: [] },
    ...(role === "coordinator" ? {} : { ping: { status: null, body: "", reachable: "refused" } }),
    ...(role === "engine" ? { "design-center": answered(null), authentication: answered(null) } : {}),
    ...(role === "engine" ? { postgres: new Unseen("no member table in the output (exit 1)", "unknown") } : {}),
    ...(role === "engine" ? { receiver: new Unseen("connect ENOENT /tmp/.s.PGSQL.10520", "unknown") } : {}),
  };
}

export const ROLES: Readonly<Record<string, string>> = {
  "bi-01": "coordinator",
  "bi-02": "engine",
  "bi-03": "engine",
  "bi-04": "query-engine",
  "bi-05": "query-engine",
};

/** Every node is up; both engines have the same listing. */
export function upWorld(
  postgres: unknown = listing(leader("bi-02"), replica("bi-03")),
): Record<string, Record<string, unknown>> {
  return Object.fromEntries(
    Object.entries(ROLES).map(([node, role]) => [node, upNode(role, role === "engine" ? postgres : undefined)]),
  );
}

export function stoppedWorld(): Record<string, Record<string, unknown>> {
  return Object.fromEntries(Object.entries(ROLES).map(([node, role]) => [node, stoppedNode(role)]));
}
