/** Lists the files that are a node's server, whether it runs or not, from what its definition says of its programs. Changes nothing. */

import { lstat, readdir, readlink, stat } from "node:fs/promises";
import { basename, dirname, isAbsolute, join, normalize, resolve } from "node:path";
import type { Definition } from "../../shared/definition/schema.ts";
import { resolveTemplate, templateContext } from "../../shared/definition/template.ts";
import { PACKAGING } from "../../shared/products/packaging.ts";
import { describeError } from "../../shared/text.ts";
import { listNodeUnits } from "../commands/resolve-command.ts";
import { COMMAND_PATH } from "../host/may-execute.ts";
import { nodeDefinition } from "../node-definition.ts";
import type { NodeRef } from "../node-ref.ts";
import { optionsHere } from "../options-here.ts";
import { visitAll, withRealPath } from "../probes/kinds/processes.ts";
import type { ProbeDependencies } from "../probes/probe-dependencies.ts";
import type { ProcessEntry } from "../probes/process-entry.ts";
import { isNamed, matchProcess } from "../probes/process-summary.ts";
import { splitScripts, UNIT_NAME } from "../servers/search-servers.ts";
import { readNextStarts, withoutSuffix } from "../systemd/next-start.ts";
import { resolveFolder } from "./file-owners.ts";

/** What a definition says of a node's programs. */
interface Programs {
  /** A program with one of these names is the server, wherever it is. */
  readonly names: readonly string[];
  /** So is any program in one of these. */
  readonly folders: readonly string[];
  /** Paths, in which a folder named `*` stands for any. */
  readonly paths: readonly string[];
}

interface ServerFiles {
  /** With each link on the way to a program, since a link and its target may be in different packages. */
  readonly files: readonly string[];
  /** Why some may be missing. */
  readonly errors: readonly string[];
}

/** These run a server, and their versions say nothing about its release. */
const LAUNCHER =
  /^(java|(platform-)?python|pypy|perl|ruby|node|(ba|da|k|z)?sh|beam(\.smp)?|erl(exec)?|env|numactl|nice|ionice|taskset|chrt|prlimit|setsid|nohup|stdbuf|su|sudo|runuser|snap|docker|podman)[\d.]*$/;
/** The names under which dpkg and rpm unpack or set aside a file. A process shows them once its program was replaced. */
const REPLACED_SUFFIX = /(\.dpkg-(new|tmp)|;[0-9a-f]{8})$/;
/** For one node, which may have one or two for each of its services. */
const MAX_PROGRAMS = 128;
const MAX_LINKS = 8;
const EXECUTABLE = 0o111;

/** Leaves out the processes of containers, whose paths are not this host's. */
export async function listProcesses(dependencies: ProbeDependencies, signal: AbortSignal): Promise<ProcessEntry[]> {
  const processes: ProcessEntry[] = [];
  await visitAll(
    dependencies,
    signal,
    () => true,
    (entry) => entry !== "denied" && !entry.inContainer && processes.push(entry),
  );
  return processes;
}

/** Never rejects. */
export async function listServerFiles(
  node: NodeRef,
  processes: readonly ProcessEntry[],
  dependencies: ProbeDependencies,
  signal: AbortSignal,
): Promise<ServerFiles> {
  const definition = nodeDefinition(node, dependencies);
  if (!definition) return { files: [], errors: [`this host has no definition of ${node.product}`] };
  try {
    await dependencies.servers?.refresh(node, definition, dependencies, signal);
    const programs = describePrograms(node, definition, dependencies);
    const errors: string[] = [];
    const ofUnits = await listUnitPrograms(node, definition, programs, dependencies, signal).catch((error) => {
      errors.push(`its units cannot be read: ${describeError(error)}`);
      return [];
    });
    const running = await listRunningPrograms(node, definition, programs, processes, dependencies);
    const stated = (await Promise.all(programs.paths.map(listInstalled))).flat();
    let found = [...new Set([...ofUnits, ...running, ...stated])].filter(isProgram);
    // A unit may hide its program in a script, and the server has not been seen running.
    if (found.length === 0) found = await searchPath(programs.names);
    if (found.length === 0 && Object.values(programs).flat().length > 0)
      errors.push(`no program of ${definition.title} was found`);
    if (found.length > MAX_PROGRAMS) errors.push(`it has more than ${MAX_PROGRAMS} programs`);
    const files = await Promise.all(found.slice(0, MAX_PROGRAMS).map(followLinks));
    return { files: [...new Set(files.flat())].filter(isProgram), errors };
  } catch (error) {
    return { files: [], errors: [describeError(error)] };
  }
}

/** A process whose program was mounted over itself and then replaced shows only "/". */
const isProgram = (file: string): boolean => isAbsolute(file) && file !== "/" && !LAUNCHER.test(basename(file));

function describePrograms(node: NodeRef, definition: Definition, dependencies: ProbeDependencies): Programs {
  const options = optionsHere(node, definition, dependencies);
  const context = templateContext(definition, options, { node: node.node, ...node.keys });
  const expand = (template: string): string => resolveTemplate(template, context);
  const applies = ({ on }: { readonly on?: readonly string[] | undefined }): boolean =>
    !on || on.some((role) => node.roles.includes(role));
  const probes = Object.values(definition.probes).filter(applies);
  const searches = probes.flatMap((probe) => ("processes" in probe ? probe.processes : []));
  // A template with `given` values needs the result of another probe.
  const scripts = probes.flatMap((probe) =>
    "replaced" in probe
      ? probe.replaced.programs.filter((path) => !Object.keys(probe.given).some((key) => path.includes(`{${key}}`)))
      : [],
  );
  return {
    // Beside `servers`, a search for processes also names tools and helpers.
    names: definition.servers
      ? Object.values(definition.servers)
          .filter(applies)
          .flatMap(({ named, startedBy }) => [...named, ...startedBy])
      : searches.flatMap(({ named = [] }) => named.map(expand)),
    // The folder of a search with names may be one for all products, such as /opt.
    folders: searches.flatMap(({ named, under }) => (under && !named ? (withRealPath(expand(under)) ?? []) : [])),
    paths: [...scripts, ...(PACKAGING.get(definition.product)?.programs ?? [])].map(expand).map(normalize),
  };
}

/** The first word of a command that is a program of the server. It may follow an interpreter, or be part of a class path. */
async function findProgram(words: readonly string[], { names, folders }: Programs): Promise<string[]> {
  const paths = words.flatMap((word) => word.split(":")).filter(isProgram);
  for (const path of paths.map(normalize)) {
    const isInFolder = folders.some((folder) => path.startsWith(`${folder}/`));
    if (!isInFolder && !names.includes(basename(path))) continue;
    // A data folder or a file of variables may have the server's name. A program that is gone may still be in a package.
    const found = await stat(path).catch(() => null);
    if (!found || (found.isFile() && (isInFolder || found.mode & EXECUTABLE))) return [path];
  }
  return [];
}

/** What the node's next start would run. */
async function listUnitPrograms(
  node: NodeRef,
  definition: Definition,
  programs: Programs,
  dependencies: ProbeDependencies,
  signal: AbortSignal,
): Promise<string[]> {
  // Only a host with systemd looks for servers.
  if (!dependencies.servers) return [];
  const ofServers = Object.values(dependencies.servers.describeSite(node, definition).units);
  const all = [...ofServers, ...listNodeUnits(node, definition, dependencies)].map(withoutSuffix);
  const units = [...new Set(all)].filter((unit) => UNIT_NAME.test(unit));
  const starts = units.length > 0 ? await readNextStarts(units, dependencies, signal) : [];
  const isUnnamed = programs.names.length + programs.folders.length === 0;
  if (isUnnamed) return starts.flatMap(({ command }) => command.slice(0, 1));
  return (await Promise.all(starts.map(({ command }) => findProgram(splitScripts(command), programs)))).flat();
}

/** Where the agent searches for servers, it knows which process is this node's, and remembers its program after a stop. */
async function listRunningPrograms(
  node: NodeRef,
  definition: Definition,
  programs: Programs,
  processes: readonly ProcessEntry[],
  { servers }: ProbeDependencies,
): Promise<string[]> {
  const site = definition.servers && servers?.describeSite(node, definition);
  const wanted = site ? { ...programs, names: [] } : programs;
  const dropSuffix = (file: string): string => file.replace(REPLACED_SUFFIX, "");
  const ofProcesses = processes
    .filter((one) => isNamed(one, wanted.names) || matchProcess(one, wanted.folders) === "under")
    .map(({ exe, argv }) => findProgram([typeof exe === "string" ? dropSuffix(exe) : "", ...argv], wanted));
  return [
    ...(site?.servers ?? []).map(({ program }) => dropSuffix(program)),
    ...(await Promise.all(ofProcesses)).flat(),
  ];
}

/** The files that exist. Throws if that cannot be told. */
async function listInstalled(pattern: string): Promise<string[]> {
  const [folder = "", rest] = pattern.split("/*/");
  const versions = rest === undefined ? [] : ((await readdir(folder || "/").catch(ignoreMissing)) ?? []);
  const files = rest === undefined ? [pattern] : versions.map((name) => join(folder, name, rest));
  const found: string[] = [];
  for (const file of files) if (await lstat(file).catch(ignoreMissing)) found.push(file);
  return found;
}

function ignoreMissing(error: NodeJS.ErrnoException): null {
  if (error.code === "ENOENT" || error.code === "ENOTDIR") return null;
  throw error;
}

async function searchPath(names: readonly string[]): Promise<string[]> {
  const files = names.flatMap((name) => COMMAND_PATH.split(":").map((folder) => join(folder, name)));
  return (await Promise.all(files.filter(isProgram).map(listInstalled))).flat();
}

/** The file, and all that its links lead to. */
async function followLinks(file: string): Promise<string[]> {
  const chain: string[] = [];
  for (let next: string | null = file; next !== null && chain.length <= MAX_LINKS; ) {
    const here: string = await resolveFolder(next);
    chain.push(here);
    const target: string | null = await readlink(here).catch(() => null);
    next = target === null ? null : resolve(dirname(here), target);
  }
  return chain;
}
