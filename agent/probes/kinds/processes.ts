/**
 * The processes probe: lists the processes that run from a product's root or have one of its names, and what else its user runs. It reports "none" only if no
 * process was hidden: permission denied is unknown, not down.
 */

import { existsSync, opendirSync, readlinkSync, realpathSync } from "node:fs";
import { readdir, stat } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import { aborted } from "node:util";
import { listPids } from "../../../shared/proc-stat.ts";
import type { declareProcesses } from "../../../shared/results/kind-results.ts";
import type { Result } from "../../../shared/results/result.ts";
import type { AccountLookup } from "../../host/accounts.ts";
import { readListeningSockets } from "../listening-ports.ts";
import { answerUnknown, firstOf, type ProbeAnswer, seen } from "../probe-answer.ts";
import type { ProbeDependencies } from "../probe-dependencies.ts";
import { DENIED, type ProcessEntry, type Program, readProcess, readUnit } from "../process-entry.ts";
import { isNamed, isStartedAs, matchProcess, seenProcess } from "../process-summary.ts";

export type ProcessesValue = Result<ReturnType<typeof declareProcesses>>;

/** Processes read per turn of the event loop: about 3 ms. */
const CHUNK = 64;
/** A process that forks and ends during the scan is found through its child: new processes are scanned again, at most this many times. */
const PASSES = 3;
/** For all processes of one scan together. After them, an empty command line is taken as it is. */
const LOADING_WAITS = 100;
const LOADING_PAUSE_MS = 5;
/** Other processes are only for people, who do not read more. */
const OTHERS_SHOWN = 100;

interface ProcessScan {
  readonly root?: string | undefined;
  /** Programs that count wherever they are installed and whoever runs them. */
  readonly named?: readonly string[] | undefined;
  /** Clients and tools, which never count. */
  readonly except?: readonly string[] | undefined;
  /** If given, a process in a container counts exactly if it uses one of these. */
  readonly containers?: (NodeResources & { readonly named?: readonly string[] | undefined }) | undefined;
  /** Null without a root, and in a rehearsal, where everything runs as the agent's own user. */
  readonly user: string | null;
  /** In a rehearsal, the file tree of the simulated host; processes from elsewhere do not count. */
  readonly host?: string | undefined;
  readonly withinMs: number;
  /** Command line options whose values are published, by name. */
  readonly options?: Readonly<Record<string, string>>;
  /** Texts that are looked for in command lines, by name. */
  readonly texts?: Readonly<Record<string, string>>;
}

type ScanDependencies = Pick<ProbeDependencies, "accounts" | "processGroups" | "proc" | "intrusive">;

export async function processesProbe(
  scan: ProcessScan,
  dependencies: ScanDependencies,
  signal: AbortSignal,
): Promise<ProbeAnswer> {
  const deadline = AbortSignal.any([signal, AbortSignal.timeout(scan.withinMs)]);
  const roots = scan.root === undefined ? [] : withRealPath(scan.root);
  if (roots === null) return answerUnknown(`${scan.root} cannot be read by the agent`);
  const account = scan.user === null ? null : await dependencies.accounts.byName(scan.user, deadline);
  if (account?.kind === "unknown") return answerUnknown(account.reason);
  const uid = productUid(account);
  const survey: Survey = {
    processes: [],
    contained: [],
    others: [],
    undecided: [],
    denied: !isVisible(dependencies.proc, 1),
  };
  const { user, host, named } = scan;
  // In a rehearsal only processes of the simulated host are reported, and each of its many hosts scans all of them.
  const isWanted = (program: Program) =>
    user !== null ||
    (named !== undefined && host === undefined) ||
    matchProcess(program, host === undefined ? roots : [...roots, host]) !== "outside";
  if (!(await visitAll(dependencies, deadline, isWanted, (entry) => sort(entry, roots, scan, survey))))
    return answerUnknown(`the processes could not be read within ${scan.withinMs} ms`);

  const doubtful = survey.undecided.find((entry) => entry.uid === uid);
  if (doubtful)
    return answerUnknown(
      `process ${doubtful.pid} (${doubtful.name}) may be of ${scan.root}: the agent may not see what it executes`,
    );
  if (survey.denied && !seesAllOf(named === undefined ? uid : null))
    return answerUnknown(
      "other users' processes are hidden from the agent (proc is mounted with hidepid): run it as root",
    );
  const users = await selectContained(survey.contained, scan, dependencies.proc, deadline);
  if (typeof users === "string") return answerUnknown(users);
  const describe = (entry: ProcessEntry) => ({
    ...seenProcess(entry, dependencies.accounts.nameOf(entry.uid), scan.options ?? {}, scan.texts),
    ...(named === undefined ? {} : { unit: readUnit(dependencies.proc, entry.pid) }),
  });
  const others = survey.others.filter((entry) => isTold(entry, scan, uid));
  const value: ProcessesValue = {
    visible: survey.denied || survey.undecided.length > 0 ? "partial" : "all",
    processes: [
      ...survey.processes.map(describe),
      ...users.map((entry) => ({ ...describe(entry), inContainer: true as const })),
    ],
    others: firstOf(others, OTHERS_SHOWN, describe),
  };
  return { yields: seen(value) };
}

/** Those that use the node's data or ports, or why that is unknown. A folder may be on a mount that hangs. */
async function selectContained(
  contained: readonly ProcessEntry[],
  { containers }: ProcessScan,
  proc: string,
  deadline: AbortSignal,
): Promise<ProcessEntry[] | string> {
  if (containers === undefined || contained.length === 0) return [];
  const pids = contained.map(({ pid }) => pid);
  try {
    const users = await Promise.race([selectUsers(proc, pids, containers), aborted(deadline, contained)]);
    if (users === undefined) throw deadline.reason;
    return contained.filter(({ pid }) => users.has(pid));
  } catch (error) {
    return `${contained[0]?.name} runs in a container (pid ${pids[0]}), and its open files cannot be read: ${(error as Error).message}`;
  }
}

/** Processes of the user, or of the simulated host's file tree. */
function isTold(entry: ProcessEntry, { user, host }: ProcessScan, uid: number | null): boolean {
  if (user !== null) return entry.uid === uid;
  return host !== undefined && matchProcess(entry, [host]) === "under";
}

interface Survey {
  readonly processes: ProcessEntry[];
  /** They would count outside a container. */
  readonly contained: ProcessEntry[];
  readonly others: ProcessEntry[];
  readonly undecided: ProcessEntry[];
  /** At least one process could not be inspected at all. */
  denied: boolean;
}

function sort(
  entry: ProcessEntry | "denied",
  roots: readonly string[],
  { named, except = [], containers, host }: ProcessScan,
  survey: Survey,
): void {
  if (entry === "denied") {
    survey.denied = true;
    return;
  }
  if (isStartedAs(entry, except)) {
    if (roots.length > 0) survey.others.push(entry);
    return;
  }
  if (containers !== undefined && host === undefined && entry.inContainer) {
    const servers = [...(named ?? []), ...(containers.named ?? [])];
    if (isNamed(entry, servers) || matchProcess(entry, roots) === "under") survey.contained.push(entry);
    return;
  }
  const isHere = host === undefined ? !entry.inContainer : matchProcess(entry, [host]) === "under";
  if (named !== undefined && isHere && isNamed(entry, named)) {
    survey.processes.push(entry);
    return;
  }
  if (roots.length === 0) return;
  switch (matchProcess(entry, roots)) {
    case "under":
      survey.processes.push(entry);
      break;
    case "outside":
      survey.others.push(entry);
      break;
    case "undecided":
      survey.undecided.push(entry);
  }
}

/** False if the deadline came first. Leaves out the agent itself and the commands of running probes. */
export async function visitAll(
  { proc, processGroups, intrusive }: ScanDependencies,
  deadline: AbortSignal,
  isWanted: (program: Program) => boolean,
  visit: (entry: ProcessEntry | "denied") => void,
): Promise<boolean> {
  const isProbe = ({ group, session }: ProcessEntry) => processGroups.has(group) || intrusive?.ownsSession(session);
  const visited = new Set([process.pid]);
  let waits = LOADING_WAITS;
  for (let pass = 0; pass < PASSES; pass += 1) {
    const fresh = listPids(proc).filter((pid) => !visited.has(pid));
    if (fresh.length === 0) return true;
    for (const [i, pid] of fresh.entries()) {
      if (i % CHUNK === CHUNK - 1) await nextTurn();
      if (deadline.aborted) return false;
      visited.add(pid);
      const read = () => readProcess(proc, pid, (program) => isLoading(program) || isWanted(program));
      let entry = read();
      while (entry !== null && entry !== "denied" && isLoading(entry) && !isProbe(entry) && waits > 0) {
        waits -= 1;
        await sleep(LOADING_PAUSE_MS);
        entry = read();
      }
      if (entry === "denied" || (entry !== null && !isProbe(entry))) visit(entry);
    }
  }
  return true;
}

/** During exec the kernel shows the new executable before its arguments, which alone tell whose script an interpreter runs. */
const isLoading = ({ exe, argv }: Program): boolean => exe !== DENIED && argv.length === 0;

/** The root as given and with links resolved; null if permission is denied. A missing root has no real path. */
export function withRealPath(root: string): string[] | null {
  const given = root.replace(/(?<=.)\/+$/, "");
  try {
    return [...new Set([given, realpathSync(given)])];
  } catch (error) {
    return ["ENOENT", "ENOTDIR"].includes((error as NodeJS.ErrnoException).code ?? "") ? [given] : null;
  }
}

/** The user id of the product's processes; null if the user does not exist here, so that none can run. */
function productUid(account: AccountLookup | null): number | null {
  if (account === null) return process.geteuid?.() ?? null;
  return account.kind === "found" ? account.account.uid : null;
}

/** Process 1 always exists and belongs to root. */
export const isVisible = (proc: string, pid: number) => existsSync(join(proc, String(pid), "stat"));

/** hidepid hides only other users' processes, and none from root. */
const seesAllOf = (uid: number | null) => process.geteuid?.() === 0 || (uid !== null && uid === process.geteuid?.());

// Decides whether a process in a container uses a node's data or ports. Paths mean nothing across mount namespaces, so folders are compared
// by device and inode, and listeners by their sockets' inodes.

interface NodeResources {
  /** Folders of this host. */
  readonly data: readonly string[];
  readonly ports: readonly number[];
}

/** Descriptors that are read of each process. A server opens its files and listeners before its clients' connections. */
const DESCRIPTORS = 1024;
/** Of each data folder. */
const SUBFOLDERS = 256;

/** Rejects if a process or a folder may not be read. */
async function selectUsers(proc: string, pids: readonly number[], node: NodeResources): Promise<Set<number>> {
  const users = new Set<number>();
  if (pids.length === 0) return users;
  const folders = await identifyFolders(node.data);
  const sockets = new Set(readListeningSockets(proc, node.ports).map((inode) => `socket:[${inode}]`));
  for (const pid of pids) {
    const links = readLinks(`${proc}/${pid}`);
    if (links.some((link) => sockets.has(link)) || (await isInside(`${proc}/${pid}`, links, folders))) users.add(pid);
  }
  return users;
}

/** With the folders directly in them: a container may mount only one of those. */
async function identifyFolders(data: readonly string[]): Promise<Set<string>> {
  const identities = new Set<string>();
  for (const folder of data.map((path) => resolve(path))) {
    const entries = (await readdir(folder, { withFileTypes: true }).catch(ignoreMissing)) ?? [];
    const inner = entries.filter((entry) => entry.isDirectory()).slice(0, SUBFOLDERS);
    for (const path of [folder, ...inner.map(({ name }) => join(folder, name))]) {
      const identity = await identify(path);
      if (identity !== null) identities.add(identity);
    }
  }
  return identities;
}

/** Its program, working directory and open files; fewer if it ends meanwhile. */
function readLinks(process: string): string[] {
  const names = ["exe", "cwd"];
  try {
    const descriptors = opendirSync(`${process}/fd`);
    try {
      for (let entry = descriptors.readSync(); entry && names.length < DESCRIPTORS; entry = descriptors.readSync())
        names.push(`fd/${entry.name}`);
    } finally {
      descriptors.closeSync();
    }
  } catch (error) {
    ignoreMissing(error);
  }
  return names.flatMap((name) => readLink(`${process}/${name}`) ?? []);
}

/** Whether one of the paths lies in one of the folders, as the process sees them. */
async function isInside(process: string, links: readonly string[], folders: ReadonlySet<string>): Promise<boolean> {
  if (folders.size === 0) return false;
  // After a chroot the links begin with the path of its root.
  const root = readLink(`${process}/root`) ?? "/";
  const paths = links.filter((link) => link.startsWith("/"));
  const own = paths.map((path) => (path.startsWith(`${root}/`) ? path.slice(root.length) : path));
  const candidates = new Set<string>();
  for (let path of own) for (; !candidates.has(path); path = dirname(path)) candidates.add(path);
  for (const path of candidates) if (folders.has((await identify(`${process}/root${path}`)) ?? "")) return true;
  return false;
}

async function identify(path: string): Promise<string | null> {
  const found = await stat(path, { bigint: true }).catch(ignoreMissing);
  return found === null ? null : `${found.dev}:${found.ino}`;
}

function readLink(path: string): string | null {
  try {
    return readlinkSync(path);
  } catch (error) {
    return ignoreMissing(error);
  }
}

function ignoreMissing(error: unknown): null {
  if (["ENOENT", "ESRCH", "ENOTDIR"].includes((error as NodeJS.ErrnoException).code ?? "")) return null;
  throw error;
}
