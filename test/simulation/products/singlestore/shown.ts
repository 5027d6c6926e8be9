/**
 * The probe results of a node of the simulated SingleStore (pure).
 */
import { type SeenProcess, seenProcess } from "../../../../agent/probes/process-summary.ts";
import { programArguments } from "../../../../controller/simulator/products/singlestore/world/text/command-line.ts";
import type { SingleStoreNode } from "./node.ts";

/** A MemSQL ID: 40 hexadecimal digits. */
export const idOf = (name: string): string =>
  Buffer.from(name).toString("hex").padEnd(8, "0").repeat(5).toUpperCase().slice(0, 40);

/** As in memsqlctl list-nodes. */
export function listed(node: SingleStoreNode) {
  const runs = node.phase !== "off" && node.phase !== "lingering";
  const role = { master: "master", child: "aggregator", leaf: "leaf" }[node.role];
  const recovery = { away: "unknown", recovering: "recovering", recovered: "online", online: "online" };
  return {
    id: node.id,
    role: runs ? role : "unknown",
    host: null,
    port: node.port,
    process: runs ? "running" : "stopped",
    connectable: runs ? node.connectable && !node.faults.has("no-connections") : false,
    recovery: node.data === "failed" ? "recovery_failed" : recovery[node.data],
  };
}

/** memsqlctl generates the folder's name. */
export const configOf = ({ name }: SingleStoreNode) => `/var/lib/memsql/home-of-${name}/memsql.cnf`;

/** As agents report them; `options` as requested by the definition. */
export function processesOf(node: SingleStoreNode, options: Readonly<Record<string, string>>): SeenProcess[] {
  const { phase, pid } = node;
  if (phase === "off") return [];
  const programs = phase === "lingering" ? (["memsqld"] as const) : (["memsqld_safe", "memsqld"] as const);
  return programs.map((name) => {
    const exe = `/opt/singlestoredb-server-8.5.14/${name}`;
    const argv = [exe, ...programArguments(name, configOf(node))];
    return seenProcess({ pid: name === "memsqld" ? pid + 1 : pid, name, exe, argv, tty: "?" }, "memsql", options);
  });
}

/** The node's own response to SHOW DATABASES EXTENDED. */
export function databaseOf({ role, data }: SingleStoreNode, name: string) {
  const onLeaf = { away: "recovering", recovering: "recovering", recovered: "pending", online: "online" };
  const state = data === "failed" ? "unrecoverable" : onLeaf[data];
  return { name, role: "master", state: role === "leaf" ? state : "online" };
}

export const recoveryOf = ({ life, data }: SingleStoreNode, database: string) => ({
  database,
  state: data,
  position: `${life}:${data}`,
});
