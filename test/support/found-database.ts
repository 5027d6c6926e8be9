/** A MariaDB or MySQL server as an agent finds it, and what a discovery makes of it. */
import { basename } from "node:path";
import { runInspection } from "../../agent/probes/kinds/inspect.ts";
import { findOptions } from "../../agent/servers/found-options.ts";
import type { SeenServer } from "../../controller/cluster/discovery/discovered-site.ts";
import { readSeenServers } from "../../controller/cluster/discovery/read-seen-servers.ts";
import { ROLL_CALL_PROBE } from "../../controller/cluster/observations/node-evaluation.ts";
import type { Reading } from "../../controller/cluster/observations/observation-reader.ts";
import { readCluster } from "../../shared/cluster/load-cluster.ts";
import type { OptionValues } from "../../shared/definition/options.ts";
import type { Definition } from "../../shared/definition/schema.ts";
import { ProbeError } from "../../shared/state/failure-code.ts";
import type { FoundServer } from "../../shared/state/found-server.ts";
import { describeUnit, onHost } from "./inspected-host.ts";

export function describeServer(ports: number[], sockets: string[], more: Partial<FoundServer> = {}): FoundServer {
  const process = { program: "/opt/db/bin/mysqld", home: "/opt/db/bin", folder: "/srv/db", ports, sockets };
  return {
    ...{ server: "db", unit: "db", user: "dba", enabled: false, running: true, environmentFile: "", error: "" },
    ...{ ...process, processes: [{ ...process, name: "mysqld" }], settings: {}, otherUnits: [] },
    listens: ports.map((port) => ({ address: "10.0.0.5", port })),
    ...more,
  };
}

export const findOptionsOf = (definition: Definition, db: FoundServer, earlier: OptionValues = {}): OptionValues =>
  findOptions(definition, { db }, {}, earlier, () => true);

/** `answers`: by probe, its value, or as a text why it has none. The host is h1. */
export function sightServer(
  definition: Definition,
  db: FoundServer,
  answers: Record<string, object | string>,
): SeenServer {
  const site = {
    servers: [db],
    strays: [],
    units: { db: db.unit },
    unnamed: { db: db.unit },
    drift: [],
    addresses: [],
  };
  const all = { unit: { loaded: "loaded", unit: `${db.unit}.service` }, [ROLL_CALL_PROBE]: { site }, ...answers };
  const readObservation = (_: string, probe: string): Reading => {
    const value = (all as typeof answers)[probe] ?? "not asked";
    if (value instanceof ProbeError)
      return { seen: false, why: "unknown", reason: value.message, code: value.failureCode };
    if (typeof value === "string") return { seen: false, why: "unknown", reason: value };
    return { seen: true, value, ageMs: 0, id: probe, options: findOptionsOf(definition, db) };
  };
  const text = `cluster: c\nproduct: ${definition.product}\nnodes: { h1: { roles: [member] } }`;
  const { cluster } = readCluster("c.yaml", text, new Map([[definition.product, definition]]));
  return cluster.nodes.flatMap((node) =>
    readSeenServers({ cluster, definition, readObservation }, node),
  )[0] as SeenServer;
}

/** Runs the product's inspection for a mysqld with this version, whose option files have these options. Its data folder has `files`. */
export async function readSettings(
  product: string,
  version: string,
  options: readonly string[],
  given: Record<string, string> = {},
  files: Record<string, string> = {},
): Promise<Record<string, string>> {
  const listed = `mysqld would have been started with the following arguments:\n${options.join(" ")} \n`;
  const run = async (argv: readonly string[]) => ({
    exit: 0,
    stdout: argv.includes("--print-defaults") ? listed : version,
    stderr: "",
  });
  const readFile = async (path: string) => files[basename(path)] ?? null;
  const inputs = { ...given, program: "/usr/sbin/mysqld", folder: "/data" };
  const settings = await onHost(describeUnit([inputs.program]), (host) =>
    runInspection(`${product}/find`, { ...host, run, readFile }, inputs),
  );
  return Object.fromEntries(Object.entries(settings).filter(([, value]) => value));
}

export const MARIADB = "mysqld  Ver 10.4.34-MariaDB for Linux on x86_64 (MariaDB Server)";
export const MYSQL = "mysqld  Ver 8.4.2 for Linux on x86_64 (MySQL Community Server - GPL)";
