/** Asks dpkg and rpm, whichever this host has, which packages own some files. Changes nothing. */

import { readdir, realpath } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { LIMITS } from "../../shared/limits.ts";
import { sanitize } from "../../shared/parsers/sanitize.ts";
import { describeError } from "../../shared/text.ts";
import { runBounded } from "../host/bounded-command.ts";
import type { ProbeProcessGroups } from "../host/probe-process-groups.ts";

type Argv = readonly [string, ...string[]];

/** Tests add the flags for a database of their own. */
export interface PackageTools {
  readonly dpkg: Argv;
  readonly rpm: Argv;
}

export const SYSTEM_TOOLS: PackageTools = { dpkg: ["dpkg-query"], rpm: ["rpm"] };

interface FileOwner {
  /** Of the package, without its architecture. */
  readonly name: string;
  readonly file: string;
}

/** Null if the program is not installed. Throws unless it has exited with 0, or with 1 as for a file without an owner. */
type RunTool = (argv: Argv) => Promise<{ readonly stdout: string; readonly stderr: string } | null>;

const LONGEST_COMPLAINT = 200;

/** `files`: as `resolveFolder` returns them. A tool that fails adds an error, and the other's answer still counts. */
export async function findOwners(
  files: readonly string[],
  tools: PackageTools,
  groups: ProbeProcessGroups,
  signal: AbortSignal,
): Promise<{ readonly owners: readonly FileOwner[]; readonly errors: readonly string[] }> {
  if (files.length === 0) return { owners: [], errors: [] };
  const run: RunTool = async (argv) => {
    const ending = await runBounded({ argv, withinMs: LIMITS.serverPackagesMs }, groups, signal);
    if (ending.kind === "not-started" && ending.code === "ENOENT") return null;
    const name = basename(argv[0]);
    if (ending.kind === "not-started") throw new Error(`${name} cannot be started: ${ending.code}`);
    if (ending.kind !== "exited") throw new Error(`${name} did not finish`);
    if (ending.truncated) throw new Error(`${name} printed too much`);
    if (ending.raw.exit > 1) throw describeFailure(name, ending.raw.stderr);
    return ending.raw;
  };
  const answers = await Promise.allSettled([askDpkg(files, tools.dpkg, run), askRpm(files, tools.rpm, run)]);
  return {
    owners: answers.flatMap((one) => (one.status === "fulfilled" ? one.value : [])),
    errors: answers.flatMap((one) => (one.status === "rejected" ? describeError(one.reason) : [])),
  };
}

const describeFailure = (tool: string, complaint: string): Error =>
  new Error(`${tool} failed: ${sanitize(complaint.trim().slice(0, LONGEST_COMPLAINT).replaceAll("\n", " "))}`);

/** The same file without links among its folders. The file itself may be a link, or gone. */
export const resolveFolder = async (file: string): Promise<string> =>
  join(await realpath(dirname(file)).catch(() => dirname(file)), basename(file));

/**
 * dpkg knows a file only by the path in its package, which may lead through a link, such as /sbin or a moved /opt. So it is asked for all
 * files of that name.
 */
async function askDpkg(files: readonly string[], dpkg: Argv, run: RunTool): Promise<FileOwner[]> {
  const patterns = new Set(files.map((file) => `*/${basename(file).replaceAll(/[*?[\\]/g, "\\$&")}`));
  const answer = await run([...dpkg, "--search", "--", ...patterns]);
  const owners: FileOwner[] = [];
  for (const { name, file: packaged } of parseDpkgSearch(answer?.stdout ?? "")) {
    const file = await resolveFolder(packaged);
    if (files.includes(file)) owners.push({ name, file });
  }
  return owners;
}

/** Reads lines such as `one:amd64, other: /path`. Those about diversions have spaces in place of a name. */
export const parseDpkgSearch = (text: string): FileOwner[] =>
  text.split("\n").flatMap((line) => {
    const end = line.indexOf(": /");
    const names = end > 0 ? line.slice(0, end).split(", ") : [];
    if (names.some((name) => name.includes(" "))) return [];
    const file = line.slice(end + 2);
    return names.map((name) => ({ name: name.split(":")[0] ?? name, file }));
  });

/** rpm follows links among the folders itself. Its answer does not name the file, so each has a call of its own. */
async function askRpm(files: readonly string[], rpm: Argv, run: RunTool): Promise<FileOwner[]> {
  const folder = await run([...rpm, "--eval", "%{_dbpath}"]);
  if (folder === null) return [];
  if (!folder.stdout.startsWith("/")) throw describeFailure("rpm", folder.stderr);
  // On Debian rpm is a tool without a database, and a query would create one.
  if (await isEmpty(folder.stdout.trim())) return [];
  const owners: FileOwner[] = [];
  for (const file of files) {
    const answer = await run([...rpm, "--query", "--queryformat", "owner %{NAME}\\n", "--file", "--", file]);
    // With a damaged database rpm also says that no package owns the file.
    const complaint = answer?.stderr.split("\n").find((line) => /^error: (?!file .*: No such file)/.test(line));
    if (complaint) throw describeFailure("rpm", complaint);
    for (const [, name = ""] of answer?.stdout.matchAll(/^owner (\S+)$/gm) ?? []) owners.push({ name, file });
  }
  return owners;
}

const isEmpty = (folder: string): Promise<boolean> =>
  readdir(folder).then(
    (names) => names.length === 0,
    (error: NodeJS.ErrnoException) => error.code === "ENOENT",
  );
