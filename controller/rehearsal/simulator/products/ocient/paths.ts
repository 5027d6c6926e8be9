/**
 * Paths in a simulated host's file tree.
 */
import { join } from "node:path";
import { sysroot } from "../../files.ts";

/** The paths in the definition's defaults; if a cluster has other ones, a link leads here. */
const COMMANDS = {
  systemctl: "usr/bin/systemctl",
  pyocient: "usr/local/bin/pyocient",
  ps: "usr/bin/ps",
} as const;
export type CommandName = keyof typeof COMMANDS;
export const COMMAND_NAMES = Object.keys(COMMANDS) as CommandName[];

export const commandPath = (dir: string, node: string, command: CommandName) =>
  join(sysroot(dir, node), COMMANDS[command]);

export const logPath = (dir: string, node: string) => join(sysroot(dir, node), "var/opt/ocient/rolehostd.log");

const PROGRAMS = { rolehostd: "opt/ocient/bin/rolehostd", java: "opt/lat/bin/java" } as const;
export type ProgramName = keyof typeof PROGRAMS;
export const PROGRAM_NAMES = Object.keys(PROGRAMS) as ProgramName[];

export const programPath = (dir: string, node: string, program: ProgramName) =>
  join(sysroot(dir, node), PROGRAMS[program]);
