/**
 * The faults that a person asked a rehearsal for, and how they are given and cleared. They are kept in the stage's directory, so that a
 * command in another terminal can change them. The controller knows nothing of it: it sees only what a real repair would show.
 */
import { randomUUID } from "node:crypto";
import { existsSync, lstatSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { execa } from "execa";
import type { Cluster, ClusterNode } from "../../shared/cluster/cluster.ts";
import { SIMULATED_COMMANDS } from "../../shared/config/patching.ts";
import { MusterError } from "../../shared/errors.ts";
import { BOOT_ID_FILE } from "../../shared/proc-stat.ts";
import { HALT_FILE } from "./reboots.ts";
import { HOST_FAULTS, installHostCommands } from "./simulator/calls/host-commands.ts";
import { files, sysroot, writeAtomically, writeBootId } from "./simulator/files.ts";
import { readCommands } from "./simulator/records.ts";
import { parseFault } from "./simulator/world/faults.ts";

export const DEAD_HOST = "dead-host";
const FAULTS_FILE = "faults.json";
/** The simulator answers at once, unless the machine is very busy. */
const ANSWERS_WITHIN_MS = 60_000;
/** By fault: the command that the host accepts without carrying it out. */
const HELD_COMMANDS: Readonly<Record<string, string>> = { "never-reboots": "reboot", "shutdown-hangs": "power-off" };

/** The nodes of one host. Its file tree is named after the first. */
type HostNodes = readonly string[];

export type PlacedNode = Pick<ClusterNode, "name" | "host">;

interface FaultyWorld {
  readonly product: string;
  readonly nodes: readonly PlacedNode[];
  readonly faults: readonly string[];
}

export interface StagedFaults {
  /** By the directory of each simulator. */
  readonly worlds: Readonly<Record<string, FaultyWorld>>;
  /** Each is NODE:FAULT, as it was typed. */
  readonly given: readonly string[];
  readonly cleared: readonly string[];
  /** Otherwise every site check passes. */
  readonly playsChecks: boolean;
}

export const groupByHost = (nodes: readonly PlacedNode[]): HostNodes[] =>
  [...Map.groupBy(nodes, ({ host }) => host).values()].map((here) => here.map(({ name }) => name));

/** From now on, these faults can be cleared. */
export function recordFaults(
  { dir, worldDir }: { readonly dir: string; readonly worldDir: string },
  { product, nodes }: Cluster,
  faults: readonly string[],
  playsChecks = false,
): void {
  const before = existsSync(join(dir, FAULTS_FILE)) ? readFaults(dir) : null;
  const worlds = { ...before?.worlds, [worldDir]: { product, nodes, faults } };
  writeFaults(dir, {
    playsChecks: before?.playsChecks ?? playsChecks,
    worlds,
    given: [...new Set(Object.values(worlds).flatMap((world) => world.faults))],
    cleared: [],
  });
}

const writeFaults = (dir: string, staged: StagedFaults): void =>
  writeAtomically(join(dir, FAULTS_FILE), JSON.stringify(staged));

export const readFaults = (dir: string): StagedFaults =>
  JSON.parse(readFileSync(join(dir, FAULTS_FILE), "utf8")) as StagedFaults;

export const listActive = ({ given, cleared }: StagedFaults): string[] =>
  given.filter((fault) => !cleared.includes(fault));

/** The directory of the rehearsal whose controller has this address. Null for any other controller, which is not called. */
export function findStageDir(address: string): string | null {
  const socket = /^unix:(\/.+)$/.exec(address)?.[1];
  if (socket === undefined) return null;
  const dir = dirname(socket);
  // Its scripts will be run, and anybody can create the directory of a rehearsal that has ended.
  return existsSync(join(dir, FAULTS_FILE)) && lstatSync(dir).uid === process.getuid?.() ? dir : null;
}

/** The names of those faults that affect this host's patch, reboot or power. */
export const listHostFaults = (faults: readonly string[], here: HostNodes): string[] =>
  faults.flatMap((text) => parseFault(HOST_FAULTS, text, here)?.name ?? []);

export const isHostDead = (faults: readonly string[], here: HostNodes): boolean =>
  ["*", ...here].some((node) => faults.includes(`${node}:${DEAD_HOST}`));

/** Whether a host with this fault accepts a command without carrying it out. */
export const holdsUpCommand = (fault: string): boolean => Object.hasOwn(HELD_COMMANDS, fault.split(":")[1] ?? "");

/** `worldDirs`: of the simulators that know the fault. */
export async function giveFault(dir: string, fault: string, worldDirs: readonly string[]): Promise<void> {
  const staged = readFaults(dir);
  const [node = "", name = ""] = fault.split(/[:=]/);
  const add = (faults: readonly string[]): string[] => [...new Set([...faults, fault])];
  const worlds = { ...staged.worlds };
  const after = { ...staged, worlds, given: add(staged.given), cleared: staged.cleared.filter((one) => one !== fault) };
  for (const [worldDir, world] of Object.entries(staged.worlds).filter(([one]) => worldDirs.includes(one))) {
    worlds[worldDir] = { ...world, faults: add(world.faults) };
    const isOfHost = Object.hasOwn(HOST_FAULTS, name);
    if (!isOfHost) await tellSimulator(worldDir, fault);
    for (const here of groupByHost(world.nodes).filter((one) => node === "*" || one.includes(node))) {
      const [tree = ""] = here;
      if (isOfHost) installHostCommands(worldDir, tree, listHostFaults(listActive(after), here));
      if (name === DEAD_HOST) writeFileSync(join(sysroot(worldDir, tree), HALT_FILE), "");
    }
  }
  writeFaults(dir, after);
}

/** `fault` is one of the active ones. */
export async function clearFault(dir: string, fault: string): Promise<void> {
  const staged = readFaults(dir);
  const [node = "", name = ""] = fault.split(/[:=]/);
  // The models clear a fault with any number, and with `*` on every node.
  const ended = listActive(staged).filter((other) => {
    const [itsNode, itsName] = other.split(/[:=]/);
    return itsName === name && (node === "*" || node === itsNode);
  });
  const after = { ...staged, cleared: [...staged.cleared, ...ended] };
  for (const [worldDir, { nodes, faults }] of Object.entries(staged.worlds))
    if (faults.includes(fault)) await repairWorld(worldDir, groupByHost(nodes), fault, listActive(after));
  writeFaults(dir, after);
}

async function repairWorld(
  worldDir: string,
  hosts: readonly HostNodes[],
  fault: string,
  left: readonly string[],
): Promise<void> {
  const [node = "", name = ""] = fault.split(/[:=]/);
  const named = hosts.filter((here) => node === "*" || here.includes(node));
  if (Object.hasOwn(HOST_FAULTS, name)) {
    for (const here of named) await repairHost(worldDir, here, name, listHostFaults(left, here));
  } else if (name === DEAD_HOST) {
    const repaired = named.filter((here) => !isHostDead(left, here));
    await bootHosts(worldDir, repaired, node === "*" ? [node] : repaired.flat());
  } else await tellSimulator(worldDir, "--clear", fault);
}

/** A reboot or power-off that the fault has held up is repeated, as a person at the host would. */
async function repairHost(
  worldDir: string,
  [tree = ""]: HostNodes,
  name: string,
  left: readonly string[],
): Promise<void> {
  installHostCommands(worldDir, tree, left);
  const held = HELD_COMMANDS[name];
  const last = readCommands(worldDir).findLast(({ node }) => node === tree);
  if (held !== undefined && last?.command === held && !left.includes(name))
    await runScript(join(sysroot(worldDir, tree), SIMULATED_COMMANDS, held));
}

/** Gives these hosts their power back. `nodes`: those for which `dead-host` is cleared. */
export async function bootHosts(
  worldDir: string,
  hosts: readonly HostNodes[],
  nodes: readonly string[] = hosts.flat(),
): Promise<void> {
  if (hosts.length === 0) return;
  const readBoot = (tree: string) => readFileSync(join(sysroot(worldDir, tree), BOOT_ID_FILE), "utf8");
  const before = new Map(hosts.map(([tree = ""]) => [tree, readBoot(tree)]));
  await tellSimulator(worldDir, "--clear", ...nodes.map((node) => `${node}:${DEAD_HOST}`));
  // A new boot id starts the agent. Some models write it themselves.
  for (const [tree, boot] of before) if (readBoot(tree) === boot) writeBootId(worldDir, tree, randomUUID());
}

/** `words`: faults to set, or `--clear` and faults to clear. */
export const tellSimulator = (worldDir: string, ...words: string[]): Promise<void> =>
  runScript(join(worldDir, files.fault), words);

async function runScript(script: string, words: readonly string[] = []): Promise<void> {
  const { failed, stderr, shortMessage } = await execa(script, words, { timeout: ANSWERS_WITHIN_MS, reject: false });
  if (failed) throw new MusterError("internal", `the simulator failed: ${stderr || shortMessage}`);
}
