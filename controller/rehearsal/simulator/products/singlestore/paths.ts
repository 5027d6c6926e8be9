/**
 * Paths in a world's directory. A host's tree has the name of its first declared node.
 */
import { join } from "node:path";
import { sysroot } from "../../files.ts";
import type { Program } from "./world/step.ts";

export type CommandName = "memsqlctl" | "sdb-admin" | "memsql-admin" | "systemctl";
export const COMMAND_NAMES: readonly CommandName[] = ["memsqlctl", "sdb-admin", "memsql-admin", "systemctl"];

export const commandPath = (dir: string, host: string, command: CommandName) =>
  join(sysroot(dir, host), "usr/bin", command);
export const programPath = (dir: string, host: string, program: Program) =>
  join(sysroot(dir, host), "opt/memsql-server-8.5.14", program);
/** memsqlctl names a node's folder with a random UUID; here it is derived from the MemSQL id, but does not contain it. */
export const nodeHome = (dir: string, host: string, id: string) =>
  join(sysroot(dir, host), "var/lib/memsql", uuidOf([...id].reverse().join("").toLowerCase()));
export const logPath = (dir: string, host: string, id: string) => join(nodeHome(dir, host, id), "tracelogs/memsql.log");
export const settingsPath = (dir: string, host: string, id: string) => join(nodeHome(dir, host, id), "memsql.cnf");
/** A shell that waits, whatever its arguments: each simulated program is a copy of it under its own name. */
export const waitingShell = (dir: string) => join(dir, "waiting-shell");

const uuidOf = (digits: string) =>
  [digits.slice(0, 8), digits.slice(8, 12), digits.slice(12, 16), digits.slice(16, 20), digits.slice(20, 32)].join("-");
