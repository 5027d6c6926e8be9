/**
 * postgres_nodes: answers while the store has its majority and the node reaches it; otherwise it hangs forever or gives up.
 */
import { chance } from "../../../world/chance.ts";
import { lagOf, walOf } from "./copies.ts";
import { hasQuorum } from "./election.ts";
import { clusterHasFault, faultOf, hasFault, isPaused } from "./faults.ts";
import { printLsn, pythonDate, systemIdShownBy } from "./formats.ts";
import { endCall, postgresOf, type Scene, say, schedule } from "./scene.ts";
import { type Call, STANDARD_PORTS, type World } from "./state.ts";
import { GARBAGE } from "./status.ts";
import { LISTING_FAILS_MS, STORE_RETRY_MS, STORE_RETRY_ROUNDS } from "./timings.ts";
import { postgresNodes } from "./topology.ts";
import { reachesStore } from "./voters.ts";

export function answerListing(scene: Scene, call: Call): void {
  const { world } = scene;
  say(scene, call.id, "err", printWarnings(world, call.node));
  if (hasFault(world, call.node, "garbage-output")) {
    say(scene, call.id, "out", GARBAGE);
    endCall(scene, call.id, 0);
    return;
  }
  switch (storeFor(world, call)) {
    case "answers":
      say(scene, call.id, "out", printListing(world, call.node));
      endCall(scene, call.id, 0);
      break;
    case "hangs":
      retryLine(scene, { call: call.id, round: 0 });
      break;
    case "fails":
      schedule(scene, LISTING_FAILS_MS, { kind: "end", call: call.id, exit: 1, out: "", err: printTraceback() });
  }
}

/** Prints one more round of retry lines; the call never ends. */
export function retryLine(scene: Scene, due: { call: string; round: number }): void {
  if (!scene.world.calls[due.call]) return;
  say(scene, due.call, "err", printRetry(scene.world, due.round));
  if (due.round + 1 >= STORE_RETRY_ROUNDS) return;
  schedule(scene, STORE_RETRY_MS, { kind: "retry-line", call: due.call, round: due.round + 1 });
}

/** How a listing fails without Consul is not documented: the seed decides for each call. */
function storeFor(world: World, call: Call): "answers" | "hangs" | "fails" {
  if (hasFault(world, call.node, "store-error")) return "fails";
  if (hasFault(world, call.node, "store-down")) return "hangs";
  if (hasQuorum(world) && reachesStore(world, call.node)) return "answers";
  return chance(world.setup.seed, "store away", call.n) < 0.5 ? "hangs" : "fails";
}

// The output of `postgres_nodes`: Patroni's member table, in the layout of the vendor's sample or of stock Patroni.

const SCOPE = "atscale_postgres14_cluster";
/** Patroni 4.1 prints two columns with the same name: the lag in receiving and the lag in replaying. */
const LAG_COLUMNS = { old: ["Lag in MB"], new: ["Receive LSN", "Lag", "Replay LSN", "Lag"] };
/** Member, Host, Role and State are left-aligned, the others right-aligned. */
const LEFT_COLUMNS = 4;
/** The fault undeclared-member: a host with the vendor's naming that is in no cluster file. */
const UNDECLARED = "atscale-ha-node-09";

/** As the node `viewer` sees it. */
function printListing(world: World, viewer: string): string {
  const header = ["Member", "Host", "Role", "State", "TL", ...LAG_COLUMNS[world.setup.columns]];
  const rows = memberRows(world, leaderSeenBy(world, viewer));
  const widths = header.map((title, column) => Math.max(title.length, ...rows.map((row) => row[column]?.length ?? 0)));
  const rule = `+${widths.map((width) => "-".repeat(width + 2)).join("+")}+`;
  // Patroni writes the title over a rule and cuts it if the table is narrower, even within the system id.
  const title = `+ Cluster: ${SCOPE} (${systemIdShownBy(world, viewer)}) `.slice(0, rule.length - 1);
  const titled = title + rule.slice(title.length);
  const line = (cells: readonly string[]) =>
    `| ${cells.map((cell, at) => align(cell, widths[at] ?? 0, at < LEFT_COLUMNS)).join(" | ")} |`;
  const top = world.setup.layout === "seed" ? [rule, line(header), titled] : [titled, line(header), rule];
  const footer = isPaused(world) ? [" Maintenance mode: on"] : [];
  return `${[...top, ...rows.map(line), rule, ...footer].join("\n")}\n`;
}

function memberRows(world: World, leader: string | null): string[][] {
  const nameOf = (node: string) => world.setup.nodes[node]?.member ?? node;
  const listed = postgresNodes(world).filter((node) => {
    const { row } = postgresOf(world, node);
    const there = row !== null && (row.expiresMs === null || row.expiresMs > world.nowMs);
    return there && !hasFault(world, node, "member-missing");
  });
  const rows = listed.map((node) => memberRow(world, nameOf(node), standing(world, node, leader)));
  if (clusterHasFault(world, "undeclared-member")) rows.push(memberRow(world, UNDECLARED, strangersStanding(world)));
  return rows.toSorted(([a = ""], [b = ""]) => (a < b ? -1 : 1));
}

const memberRow = (world: World, name: string, standing: readonly string[]) => {
  const { postgres } = world.setup.ports ?? STANDARD_PORTS;
  return [name, `${name}:${postgres}`, ...standing];
};

/** With the fault disagree, the node sees itself as the leader; the real leader sees the next copy. */
function leaderSeenBy(world: World, viewer: string): string | null {
  const { leader } = world.store;
  if (!hasFault(world, viewer, "disagree")) return leader;
  const others = postgresNodes(world).filter((node) => node !== leader);
  return others.find((node) => node === viewer) ?? others[0] ?? leader;
}

/** Role, State, TL and lag. A member that is not running reports no position. */
function standing(world: World, node: string, leader: string | null): string[] {
  const { row, timeline } = postgresOf(world, node);
  const leads = leader === node;
  const role = leads ? "Leader" : "Replica";
  const wal = walOf(world, node);
  if (row?.state !== "running") return [role, row?.state ?? "", "", ...lagCells(world, wal, "unknown")];
  const state = leads ? "running" : world.setup.replicaState;
  return [role, state, String(timeline), ...lagCells(world, wal, leads ? "leads" : lagOf(world, node))];
}

function strangersStanding(world: World): string[] {
  const { lastLeader, timeline } = world.store;
  return ["Replica", world.setup.replicaState, String(timeline), ...lagCells(world, walOf(world, lastLeader), 0)];
}

function lagCells(world: World, wal: number, lag: number | "unknown" | "leads"): string[] {
  if (world.setup.columns === "old") return [lag === "leads" ? "" : String(lag)];
  if (lag === "leads") return ["", "", "", ""];
  if (lag === "unknown") return ["unknown", "", "unknown", ""];
  const lsn = printLsn(wal);
  return [lsn, String(lag), lsn, String(lag)];
}

const align = (cell: string, width: number, left: boolean) => (left ? cell.padEnd(width) : cell.padStart(width));

// What `postgres_nodes` prints on stderr: its usual warning, and its errors when Consul does not answer.

/** One per client of the configuration store; the vendor's sample shows one. */
const USUAL_WARNINGS = 1;

function printWarnings(world: World, node: string): string {
  const count = faultOf(world, node, "warnings")?.value ?? USUAL_WARNINGS;
  const text =
    "Using atscale-postgres14-cluster as consul service name instead of scope name atscale_postgres14_cluster";
  return `${pythonDate(world)} - WARNING - ${text}\n`.repeat(count);
}

/** Printed repeatedly by a listing that never returns, while its store is down. */
function printRetry(world: World, round: number): string {
  const connection = `<urllib3.connection.HTTPConnection object at ${address(world, round)}>`;
  const cause = `NewConnectionError('${connection}: Failed to establish a new connection: [Errno 111] Connection refused')`;
  return [1, 0]
    .map((total) => `Retry(total=${total}, connect=None, read=None, redirect=0, status=None)`)
    .map((retry) => `Retrying (${retry}) after connection broken by '${cause}': ${PATH}`)
    .map((text) => `${pythonDate(world)} - WARNING - ${text}\n`)
    .join("");
}

/** Printed by a listing that gives up with exit 1. */
function printTraceback(): string {
  return [
    "Traceback (most recent call last):",
    '  File "/opt/atscale/current/bin/database/patronictl.py", line 12, in <module>',
    "    sys.exit(ctl())",
    '  File "/opt/atscale/current/lib/python3/site-packages/patroni/ctl.py", line 1001, in members',
    "    cluster = dcs.get_cluster()",
    '  File "/opt/atscale/current/lib/python3/site-packages/patroni/dcs/consul.py", line 424, in _load_cluster',
    "    raise ConsulError('Consul is not responding properly')",
    "patroni.dcs.consul.ConsulError: 'Consul is not responding properly'",
    "",
  ].join("\n");
}

const PATH = "/v1/kv/service/atscale_postgres14_cluster/?recurse=1&consistent=1";

function address(world: World, round: number): string {
  const low = Math.floor(chance(world.setup.seed, "address", world.callCount, round) * 2 ** 28);
  return `0x7fce${low.toString(16).padStart(8, "0")}`;
}
