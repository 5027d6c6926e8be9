/** Values in the formats of the real tools. Dates are on the world's own calendar, in UTC. */

import { chance } from "../../../world/chance.ts";
import { clusterHasFault, hasFault } from "./faults.ts";
import type { World } from "./state.ts";

/** Supervisor's format: "Nov 21 08:15 PM". */
export function supervisorDate(world: World): string {
  const date = today(world);
  const hour = date.getUTCHours();
  const month = MONTHS[date.getUTCMonth()] ?? "";
  const clock = `${pad(hour % 12 === 0 ? 12 : hour % 12)}:${pad(date.getUTCMinutes())}`;
  return `${month} ${pad(date.getUTCDate())} ${clock} ${hour < 12 ? "AM" : "PM"}`;
}

/** Format of Python's logging: "2023-01-13 14:59:59,465". */
export function pythonDate(world: World): string {
  return today(world).toISOString().replace("T", " ").replace(".", ",").replace("Z", "");
}

/** Format of C and of Postgres's tools: "Sat Nov  1 20:00:00 2026". */
export function cDate(world: World, simMs: number): string {
  const date = new Date(world.setup.epochMs + simMs);
  const day = String(date.getUTCDate()).padStart(2, " ");
  const clock = date.toISOString().slice(11, 19);
  return `${DAYS[date.getUTCDay()] ?? ""} ${MONTHS[date.getUTCMonth()] ?? ""} ${day} ${clock} ${date.getUTCFullYear()}`;
}

/** Supervisor's uptime: "0:01:38", "1 day, 0:01:38", "12 days, 3:04:05". */
export function uptime(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1000));
  const days = Math.floor(seconds / 86_400);
  const clock = `${Math.floor(seconds / 3600) % 24}:${pad(Math.floor(seconds / 60) % 60)}:${pad(seconds % 60)}`;
  if (days === 0) return clock;
  return `${days} ${days === 1 ? "day" : "days"}, ${clock}`;
}

const today = (world: World) => new Date(world.setup.epochMs + world.nowMs);
const pad = (number: number) => String(number).padStart(2, "0");
const DAYS = ["Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"];
const MONTHS = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

// A position in Postgres's log, formatted as in its tools.

/** "0/5000028": the high and the low 32 bits, in hexadecimal. */
export const printLsn = (bytes: number) => `${hex(Math.floor(bytes / 2 ** 32))}/${hex(bytes % 2 ** 32)}`;

/** Timeline, log and segment of the 16 MB file that holds the position, e.g. "000000030000000000000005". */
export const walFile = (timeline: number, bytes: number) =>
  [timeline, Math.floor(bytes / 2 ** 32), Math.floor((bytes % 2 ** 32) / WAL_SEGMENT_BYTES)]
    .map((part) => hex(part).padStart(8, "0"))
    .join("");

export const WAL_SEGMENT_BYTES = 16 * 2 ** 20;

const hex = (number: number) => number.toString(16).toUpperCase();

// The database system identifier: 19 digits, generated when a database is initialised.

/** The cluster's identifier. With the fault other-system-id, the database was initialised again and every copy recreated from it. */
export function systemIdOf(world: World): string {
  return clusterHasFault(world, "other-system-id") ? drawn(world, "anew") : world.store.systemId;
}

/** The identifier in the node's control file. */
export function systemIdOnDisk(world: World, node: string): string {
  return hasFault(world, node, "volume-foreign") ? drawn(world, `on ${node}`) : systemIdOf(world);
}

/** The identifier that postgres_nodes shows on the node. */
export function systemIdShownBy(world: World, node: string): string {
  return hasFault(world, node, "disagree-system-id") ? drawn(world, `of ${node}`) : systemIdOf(world);
}

/** Its first digits differ from those of the world's own id, so the two are never equal. */
const drawn = ({ setup }: World, key: string) =>
  `73355110${Math.floor(chance(setup.seed, "system id", key) * 9e10 + 1e10)}`;
