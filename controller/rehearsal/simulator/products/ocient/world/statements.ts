/**
 * pyocient: logs in to a SQL node, which runs its statements at once or when that becomes possible.
 */

import { type Asked, type Format, parsePyocient, type Target } from "./arguments.ts";
import { hasQuorum, SEGMENT_GROUPS, segmentStatus } from "./availability.ts";
import { hasFault, isDead } from "./faults.ts";
import { judgeForced } from "./judge.ts";
import { controlPipeline } from "./pipelines.ts";
import { endQuery } from "./queries.ts";
import {
  endCall,
  hasRole,
  hostOf,
  isAlive,
  isQuiescing,
  isReady,
  nodesWith,
  type Scene,
  say,
  schedule,
  wasRestarted,
} from "./scene.ts";
import { parseStatement, type Row, type Statement, selectFrom } from "./sql.ts";
import type { Call, Query, World } from "./state.ts";
import { CONNECT_MS, CONNECT_TIMEOUT_MS } from "./timings.ts";

type Sql = Extract<Asked, { kind: "sql" }>;
type Result = { readonly ok: Row[] | "OK" } | { readonly error: string };

/** Exit codes of sysexits, as pyocient uses them. */
const EXITS = { usage: 64, data: 65, unavailable: 69, io: 74 } as const;

export function beginStatements(scene: Scene, call: Call): void {
  const asked = parsePyocient(call.argv);
  if (asked.kind === "usage") {
    const err = `usage: pyocient [-h] [options] [dsn] [statement]\npyocient: error: ${asked.message}\n`;
    schedule(scene, CONNECT_MS, { kind: "end", call: call.id, exit: EXITS.usage, out: "", err });
    return;
  }
  const silent = asked.target.hosts.some((host) => isDead(scene.world, nodeNamed(scene.world, host) ?? ""));
  schedule(scene, silent ? CONNECT_TIMEOUT_MS : CONNECT_MS, { kind: "connects", call: call.id });
}

/** Logs in to the first host that accepts it. */
export function connect(scene: Scene, call: Call): void {
  const { world } = scene;
  const asked = parsePyocient(call.argv);
  if (asked.kind !== "sql") return;
  const door = hasFault(world, call.node, "pyocient-down") ? undefined : firstOpen(world, asked.target);
  if (door === undefined) {
    refuse(scene, call, `Failed to connect to ${asked.target.hosts.join(",")}: Connection refused`);
    return;
  }
  if (hostOf(world, door).daemon !== "ready" || !hasQuorum(world)) {
    refuse(scene, call, `${door} has not joined the system: no quorum of administrators`);
    return;
  }
  if (hasFault(world, call.node, "pyocient-login")) {
    say(scene, call.id, "err", "Error: Authentication failed\n");
    endCall(scene, call.id, EXITS.data);
    return;
  }
  if (hasFault(world, call.node, "pyocient-io")) {
    breakOff(scene, call.id, door);
    return;
  }
  world.waiting[call.id] = asked.target.force ? door : redirected(world, door);
  answer(scene, call, asked);
}

function firstOpen(world: World, { hosts }: Target): string | undefined {
  const named = hosts.map((host) => nodeNamed(world, host));
  return named.find((node) => node !== null && hasRole(world, node, "sql") && isAlive(world, node)) ?? undefined;
}

/** By address or name, with or without a port. */
function nodeNamed(world: World, host: string): string | null {
  const name = host.replace(/:\d+$/, "").toLowerCase();
  const found = Object.entries(world.setup.nodes).find(([, { names }]) =>
    names.some((one) => one.toLowerCase() === name),
  );
  return found?.[0] ?? null;
}

/** A quiescing SQL node redirects its clients to another one, if there is one. */
function redirected(world: World, door: string): string {
  if (!isQuiescing(world, door)) return door;
  return nodesWith(world, "sql").find((node) => isReady(world, node)) ?? door;
}

/** Answers all waiting statements that can now be answered. */
export function answerWaiting(scene: Scene): void {
  for (const id of Object.keys(scene.world.waiting)) {
    const call = scene.world.calls[id];
    const asked = call && parsePyocient(call.argv);
    if (call && asked?.kind === "sql") answer(scene, call, asked);
    else delete scene.world.waiting[id];
  }
}

/** The SQL node has stopped while clients were connected. */
export function loseConnections(scene: Scene, node: string): void {
  for (const [id, server] of Object.entries(scene.world.waiting)) if (server === node) breakOff(scene, id, node);
}

function answer(scene: Scene, call: Call, asked: Sql): void {
  const { world } = scene;
  const statements = asked.statements.map(parseStatement);
  if (hasFault(world, call.node, "select-waits") || (statements.some(readsTable) && !foundationOnline(world))) return;
  const server = world.waiting[call.id] ?? "";
  delete world.waiting[call.id];
  if (hasFault(world, call.node, "pyocient-warnings")) say(scene, call.id, "out", WARNINGS);
  let exit = 0;
  for (const [index, statement] of statements.entries()) {
    const text = asked.statements[index] ?? "";
    if (asked.target.force && changesState(statement)) judgeForced(scene, server, text);
    if (asked.flags.has("e")) say(scene, call.id, "out", `${text}\n`);
    exit = print(scene, call, asked, perform(scene, call, asked.target, statement));
  }
  endCall(scene, call.id, exit);
}

const WARNINGS = "Warning: client version 3.2.0 is older than the server's\nWARNING [license] expires in 21 days\n";

/** "Queries will not complete until Foundation Nodes are online." */
const readsTable = (statement: Statement) => statement.kind === "select";
const foundationOnline = (world: World) =>
  nodesWith(world, "foundation").some((node) => hostOf(world, node).daemon === "ready");

const changesState = ({ kind }: Statement) => kind === "end-query" || kind === "pipeline";

/** Its exit code. */
function print(scene: Scene, call: Call, asked: Sql, result: Result): number {
  if ("error" in result) {
    say(scene, call.id, "err", `${result.error}\n`);
    return EXITS.data;
  }
  const { ok } = result;
  if (!asked.flags.has("n")) say(scene, call.id, "out", ok === "OK" ? "OK\n" : printRows(ok, asked.format));
  if (asked.flags.has("u")) say(scene, call.id, "out", "Query UUID: '00000000-0000-4000-a000-000000000000'\n");
  if (asked.flags.has("t")) say(scene, call.id, "out", "Execution time: 0.123 seconds\n");
  return 0;
}

function perform(scene: Scene, call: Call, { database }: Target, statement: Statement): Result {
  const { world } = scene;
  switch (statement.kind) {
    case "one":
      return { ok: [{ "1": 1 }] };
    case "select":
      return select(world, call, statement);
    case "end-query": {
      if (statement.quoted === hasFault(world, call.node, "unquoted-ids"))
        return { error: `Syntax error at or near "${statement.id}"` };
      if (hasFault(world, call.node, "cancel-denied")) return { error: "NOT_AUTHORIZED" };
      // Already finished: the vendor's status has that name.
      const query = world.queries.find(({ id }) => id === statement.id);
      if (!query) return { error: `ID_NOT_FOUND: no query ${statement.id}` };
      const isIgnored = statement.how === "cancel" && hasFault(world, call.node, "cancel-ignored");
      if (!query.unkillable && !isIgnored) endQuery(scene, statement.id);
      return { ok: "OK" };
    }
    case "pipeline": {
      const error = controlPipeline(scene, call.node, database, statement);
      return error === null ? { ok: "OK" } : { error };
    }
    case "unknown":
      return { error: `Syntax error at or near "${statement.text.split(/\s/)[0]}"` };
  }
}

function select(world: World, call: Call, { table: name, select }: Extract<Statement, { kind: "select" }>): Result {
  const hidden =
    (name.startsWith("sys.") && hasFault(world, call.node, "systables-missing")) ||
    (name === "sys.privileges" && hasFault(world, call.node, "privileges-unknown")) ||
    (name === "information_schema.nodes" && hasFault(world, call.node, "nodes-view-missing")) ||
    (name.includes("pipeline") && hasFault(world, call.node, "pipelines-unknown"));
  const table = hidden ? null : tableNamed(name);
  if (!table) return { error: `The reference to table or view '${name}' is not valid` };
  try {
    return { ok: selectFrom(table.rows(world, call.node), table.columns, select) };
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return { error: `The reference to column '${error.message}' is not valid` };
  }
}

function refuse(scene: Scene, call: Call, why: string): void {
  say(scene, call.id, "err", `Error: ${why}\n`);
  endCall(scene, call.id, EXITS.unavailable);
}

/** pyocient reports this on standard output. */
function breakOff(scene: Scene, call: string, node: string): void {
  delete scene.world.waiting[call];
  say(scene, call, "out", `I/O Error: connection to ${node} was closed by the peer\n`);
  endCall(scene, call, EXITS.io);
}

// The system tables. Names of tables and statuses are the vendor's. The columns of `sys.queries` come from its older driver, with
// `start_time` added; those of the other `sys` tables are inferred; those of `pipeline_status` and `sys.privileges` are among the
// vendor's samples. The values of `information_schema.nodes` are inferred.

interface Table {
  readonly columns: readonly string[];
  rows(world: World, client: string): Row[];
}

const LOGIN = "muster@system";
const SERVICE_ROLES = { administrator: "admin", sql: "sql", foundation: "lts", loader: "streamloader" };

const TABLES: Readonly<Record<string, Table>> = {
  "sys.queries": {
    columns: [
      ...["query_id", "user", "importance", "estimated_time", "elapsed_time", "status", "server", "database", "sql"],
      "start_time",
    ],
    rows: (world, client) =>
      hasFault(world, client, "queries-hidden") ? [] : world.queries.map((query) => queryRow(world, query)),
  },
  "sys.privileges": {
    // The function is modelled as a column.
    columns: ["privilege", "privilege_target", "object_type", "grantee", "current_user()"],
    rows: (world, client) =>
      [
        { privilege: "USE", privilege_target: null, grantee: LOGIN },
        { privilege_target: "QUERIES", object_type: "DATABASE", grantee: LOGIN },
        { privilege_target: "QUERIES", grantee: hasFault(world, client, "queries-hidden") ? "dba@system" : LOGIN },
        { privilege_target: "PIPELINE", grantee: hasFault(world, client, "pipelines-hidden") ? "dba@system" : LOGIN },
      ].map((grant) => ({ privilege: "VIEW", object_type: "SYSTEM", "current_user()": LOGIN, ...grant })),
  },
  "information_schema.nodes": {
    columns: ["name", "service_role_types", "operational_status", "software_version"],
    rows: (world) =>
      Object.entries(world.setup.nodes).map(([name, { roles }]) => ({
        name,
        service_role_types: roles.map((role) => SERVICE_ROLES[role]),
        operational_status: isReady(world, name) ? "ACTIVE" : "UNREACHABLE",
        software_version: hasFault(world, name, "upgraded") && wasRestarted(world, name) ? "25.1.0" : "25.0.2",
      })),
  },
  "sys.storage_spaces": {
    columns: ["name", "parity_width"],
    rows: ({ setup }) => [{ name: "data", parity_width: setup.parityWidth }],
  },
  "sys.nodes": {
    columns: ["id", "name"],
    rows: ({ setup }) => Object.keys(setup.nodes).map((name, index) => ({ id: `node-${index}`, name })),
  },
  "sys.service_roles": {
    columns: ["node_id", "service_role_type"],
    rows: ({ setup }) =>
      Object.values(setup.nodes).flatMap(({ roles }, index) =>
        roles.map((role) => ({ node_id: `node-${index}`, service_role_type: SERVICE_ROLES[role] })),
      ),
  },
  "sys.segment_groups": {
    columns: ["segment_group_id", "segment_id", "node_name", "status"],
    rows: (world) =>
      Array.from({ length: SEGMENT_GROUPS }, (_, group) =>
        nodesWith(world, "foundation").map((node, index) => ({
          segment_group_id: group + 1,
          segment_id: group * 100 + index,
          node_name: node,
          status: segmentStatus(world, node),
        })),
      ).flat(),
  },
  "information_schema.pipeline_status": {
    columns: ["database_name", "pipeline_name", "status"],
    rows: (world, client) =>
      (hasFault(world, client, "pipelines-hidden") ? [] : world.pipelines).map(({ database, name, state }) => ({
        database_name: database,
        pipeline_name: name,
        status: hasFault(world, client, "pipelines-lower-case") ? state.toLowerCase() : state,
      })),
  },
  "information_schema.columns": {
    columns: ["table_schema", "table_name", "column_name"],
    rows: () =>
      Object.entries(TABLES).flatMap(([name, { columns }]) => {
        const [table_schema = "", table_name = ""] = name.split(".");
        return columns.map((column_name) => ({ table_schema, table_name, column_name }));
      }),
  },
};

/** Null if there is no table with that name. */
const tableNamed = (name: string): Table | null => (Object.hasOwn(TABLES, name) ? (TABLES[name] ?? null) : null);

/** Times in seconds. */
function queryRow({ setup, nowMs }: World, { id, server, sinceMs }: Query): Row {
  return {
    query_id: id,
    user: "report@system",
    importance: 1,
    estimated_time: 14_400,
    elapsed_time: Math.floor((nowMs - sinceMs) / 1_000),
    status: "RUNNING",
    server,
    database: "system",
    sql: "SELECT region, count(*) FROM sales.orders GROUP BY region",
    start_time: new Date(setup.epochMs + Math.floor(sinceMs)).toISOString().replace("T", " ").replace("Z", ""),
  };
}

/** How pyocient prints rows. Zero rows are printed as nothing at all, in every format. */
function printRows(rows: readonly Row[], format: Format): string {
  const [first] = rows;
  if (!first) return "";
  const names = Object.keys(first);
  switch (format) {
    case "json":
      // A model writes one character for each byte.
      return Buffer.from(`${JSON.stringify(rows, null, 4)}\n`).toString("latin1");
    case "csv":
      return [names.map((name) => `"${name}"`), ...rows.map((row) => names.map((name) => String(row[name])))]
        .map((cells) => `${cells.join(",")}\n`)
        .join("");
    case "table":
      return printTable(names, rows);
  }
}

/** As psql does. */
function printTable(names: readonly string[], rows: readonly Row[]): string {
  const cells = rows.map((row) => names.map((name) => String(row[name])));
  const widths = names.map((name, i) => Math.max(name.length, ...cells.map((row) => row[i]?.length ?? 0)));
  const line = (row: readonly string[]) => `| ${row.map((cell, i) => cell.padEnd(widths[i] ?? 0)).join(" | ")} |\n`;
  const rule = `|${widths.map((width) => "-".repeat(width + 2)).join("+")}|\n`;
  return [line(names), rule, ...cells.map(line)].join("");
}
