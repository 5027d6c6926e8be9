/**
 * pg_controldata DATADIR: the control file of the host's own copy of Postgres, whether Postgres runs or not.
 */

import { chance } from "../../../world/chance.ts";
import { asOf, isPrimary, missingBytes, walAt, walOf } from "./copies.ts";
import { hasFault } from "./faults.ts";
import { cDate, printLsn, systemIdOf, systemIdOnDisk, WAL_SEGMENT_BYTES, walFile } from "./formats.ts";
import { endCall, hostOf, postgresOf, type Scene, say } from "./scene.ts";
import type { Call, World } from "./state.ts";
import { CHECKPOINT_EVERY_MS } from "./timings.ts";

/** Location of the copy on each host that has one. */
const DATA_DIRECTORY = "/opt/atscale/data/postgres";

export function answerControldata(scene: Scene, call: Call): void {
  const { world } = scene;
  const directory = asked(call.argv);
  if (directory === undefined) {
    refuse(scene, call, `no data directory specified\nTry "pg_controldata --help" for more information.`, "error");
    return;
  }
  const isBlank = ["volume-unmounted", "volume-empty"].some((name) => hasFault(world, call.node, name));
  const here = !isBlank && directory.endsWith(DATA_DIRECTORY) && hostOf(world, call.node).postgres !== null;
  const fault = here ? (hasFault(world, call.node, "controldata-unreadable") ? DENIED : null) : MISSING;
  if (fault !== null) {
    refuse(scene, call, `could not open file "${directory}/global/pg_control" for reading: ${fault}`, "fatal");
    return;
  }
  say(scene, call.id, "out", printControldata(world, call.node));
  endCall(scene, call.id, 0);
}

/** The directory, from the first argument or after -D; without trailing slashes. */
function asked(argv: readonly string[]): string | undefined {
  const directory = argv[0] === "-D" || argv[0] === "--pgdata" ? argv[1] : argv[0];
  return directory?.replace(/\/+$/, "");
}

function refuse(scene: Scene, call: Call, why: string, level: "error" | "fatal"): void {
  say(scene, call.id, "err", `pg_controldata: ${level}: ${why}\n`);
  endCall(scene, call.id, 1);
}

const DENIED = "Permission denied";
const MISSING = "No such file or directory";

// The output of `pg_controldata` of PostgreSQL 14.
//
// Reproduces pitfalls of the real tool. For a running or crashed leader it shows the last checkpoint (up to 5 min old); for a leader that
// was shut down, its very end. A replica's own end is its minimum recovery ending location, past its last checkpoint. After a crash, the
// state is still "in production" or "in archive recovery".

/** pg_controldata pads its labels to this width; the longest have no blank after them. */
const LABEL_WIDTH = 38;

function printControldata(world: World, node: string): string {
  const { timeline } = postgresOf(world, node);
  const primary = isPrimary(world, node);
  const state = clusterState(world, node);
  const checkpointMs = lastCheckpointMs(world, node);
  const checkpoint = walAt(checkpointMs) - missingBytes(world, node);
  const nextXid = FIRST_XID + Math.floor(checkpointMs / 1000);
  const lines: [string, string | number][] = [
    ["pg_control version number", 1300],
    ["Catalog version number", 202107181],
    ["Database system identifier", systemIdOnDisk(world, node)],
    ["Database cluster state", state],
    ["pg_control last modified", cDate(world, primary ? checkpointMs : asOf(world, node))],
    ["Latest checkpoint location", printLsn(checkpoint)],
    ["Latest checkpoint's REDO location", printLsn(checkpoint - (hasShutDown(world, node) ? 0 : RUNNING_XACTS_BYTES))],
    ["Latest checkpoint's REDO WAL file", walFile(timeline, checkpoint)],
    ["Latest checkpoint's TimeLineID", timeline],
    ["Latest checkpoint's PrevTimeLineID", timeline],
    ["Latest checkpoint's full_page_writes", "on"],
    ["Latest checkpoint's NextXID", `0:${nextXid}`],
    ["Latest checkpoint's NextOID", 24_576],
    ["Latest checkpoint's NextMultiXactId", 1],
    ["Latest checkpoint's NextMultiOffset", 0],
    ["Latest checkpoint's oldestXID", 726],
    ["Latest checkpoint's oldestXID's DB", 1],
    ["Latest checkpoint's oldestActiveXID", state === "shut down" ? 0 : nextXid],
    ["Latest checkpoint's oldestMultiXid", 1],
    ["Latest checkpoint's oldestMulti's DB", 1],
    ["Latest checkpoint's oldestCommitTsXid", 0],
    ["Latest checkpoint's newestCommitTsXid", 0],
    ["Time of latest checkpoint", cDate(world, checkpointMs)],
    ["Fake LSN counter for unlogged rels", "0/3E8"],
    ["Minimum recovery ending location", primary ? "0/0" : printLsn(walOf(world, node))],
    ["Min recovery ending loc's timeline", primary ? 0 : timeline],
    ["Backup start location", "0/0"],
    ["Backup end location", "0/0"],
    ["End-of-backup record required", "no"],
    ["wal_level setting", "replica"],
    ["wal_log_hints setting", "on"],
    ["max_connections setting", 100],
    ["max_worker_processes setting", 8],
    ["max_wal_senders setting", 10],
    ["max_prepared_xacts setting", 0],
    ["max_locks_per_xact setting", 64],
    ["track_commit_timestamp setting", "off"],
    ["Maximum data alignment", 8],
    ["Database block size", 8192],
    ["Blocks per segment of large relation", 131_072],
    ["WAL block size", 8192],
    ["Bytes per WAL segment", WAL_SEGMENT_BYTES],
    ["Maximum length of identifiers", 64],
    ["Maximum columns in an index", 32],
    ["Maximum size of a TOAST chunk", 1996],
    ["Size of a large-object chunk", 2048],
    ["Date/time type storage", "64-bit integers"],
    ["Float8 argument passing", "by value"],
    ["Data page checksum version", 0],
    ["Mock authentication nonce", nonce(world)],
  ];
  return lines.map(([label, value]) => `${`${label}:`.padEnd(LABEL_WIDTH)}${value}\n`).join("");
}

type ClusterState = "in production" | "in archive recovery" | "shut down" | "shut down in recovery";

function clusterState(world: World, node: string): ClusterState {
  const { phase, crashed } = postgresOf(world, node);
  const alive = phase === "running" || phase === "lingering" || crashed;
  if (isPrimary(world, node)) return alive ? "in production" : "shut down";
  return alive ? "in archive recovery" : "shut down in recovery";
}

/** What a leader that goes on logs during a checkpoint. */
const RUNNING_XACTS_BYTES = 56;

/** Whether its log ends with its own shutdown. A leader steps down by a restart as a replica. */
const hasShutDown = (world: World, node: string): boolean =>
  clusterState(world, node) === "shut down" || (node === world.store.lastLeader && !isPrimary(world, node));

/** A leader also creates checkpoints at its shutdown and promotion. A replica gets them from its leader. */
function lastCheckpointMs(world: World, node: string): number {
  const endMs = asOf(world, node);
  if (hasShutDown(world, node)) return endMs;
  const regularMs = Math.floor(endMs / CHECKPOINT_EVERY_MS) * CHECKPOINT_EVERY_MS;
  const { ledSinceMs } = world.store;
  return ledSinceMs <= endMs ? Math.max(regularMs, ledSinceMs) : regularMs;
}

/** 32 bytes that differ between databases. */
function nonce(world: World): string {
  const id = systemIdOf(world);
  return Array.from({ length: 32 }, (_, at) =>
    Math.floor(chance(world.setup.seed, id, at) * 256)
      .toString(16)
      .padStart(2, "0"),
  ).join("");
}

/** Number of transactions when the world begins; grows by one per second. */
const FIRST_XID = 1_000_000;
