/** The files of the simulated hosts: the tree with the vendor's commands, and those that depend on the world's state. */
import { chownSync, mkdirSync, statSync, writeFileSync } from "node:fs";
import { mkdir, rm, symlink, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { commandScript } from "../../calls/scripts.ts";
import { files } from "../../files.ts";
import { installScript, linkProgram, makePipes } from "../../install.ts";
import { type FullWorldConfig, setupOf } from "./config.ts";
import {
  balancerPath,
  COMMAND_NAMES,
  COMMANDS,
  type CommandName,
  DATA_DIRECTORY,
  installRoot,
  programPath,
  strangerHome,
  strangerPath,
  VERSION,
} from "./paths.ts";
import { hasPostgres, servicesOf } from "./world/topology.ts";
import type { WantedFile } from "./world/wanted.ts";

interface HostFiles {
  /** Writes files that differ from the last request, and sets their owners. */
  see(wanted: readonly WantedFile[]): void;
}

/** "nobody" on Linux: a user that owns no install root. */
const FOREIGN_UID = 65_534;

/** `tell`: reports failures to a person. Only root can change owners. */
export function keepFiles(dir: string, tell: (text: string) => void): HostFiles {
  const kept = new Map<string, WantedFile>();
  return {
    see: (wanted) => {
      for (const file of wanted) {
        const path = join(installRoot(dir, file.node), file.path);
        const last = kept.get(path);
        kept.set(path, file);
        if (last?.text !== file.text) write(path, file.text);
        if (last?.foreign === file.foreign) continue;
        if (process.getuid?.() === 0)
          giveTo(path, file.foreign ? FOREIGN_UID : statSync(installRoot(dir, file.node)).uid);
        else if (file.foreign) tell(`root-owned: not root, so ${file.path} of ${file.node} stays its owner's`);
      }
    },
  };
}

function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

function giveTo(path: string, uid: number): void {
  chownSync(path, uid, statSync(path).gid);
}

// Creates each simulated host's file tree with the vendor's commands. Starts nothing.

/** Programs that are not services. */
const OTHER_PROGRAMS = ["supervisord", "postgres"];

/** Can be repeated on the same directory. */
export async function prepareHosts(config: FullWorldConfig): Promise<void> {
  await writeFile(
    join(config.dir, files.flood),
    "INFO  flushing 4096 buffers of the aggregate cache before shutdown\n".repeat(15_420),
  );
  for (const node of Object.keys(config.nodes)) await prepareHost(config, node);
}

/** Installs a vendor command. */
export function installCommand(dir: string, node: string, command: CommandName): void {
  installScript(join(installRoot(dir, node), COMMANDS[command]), commandScript(dir, node, command));
}

async function prepareHost(config: FullWorldConfig, node: string): Promise<void> {
  const { dir } = config;
  const root = installRoot(dir, node);
  for (const path of ["conf", "data", "log", "bin", `${VERSION}/bin`])
    await mkdir(join(root, path), { recursive: true });
  await rm(join(root, "current"), { force: true });
  await symlink(VERSION, join(root, "current"));
  if (hasPostgres(config, node)) await mkdir(join(root, DATA_DIRECTORY, "global"), { recursive: true, mode: 0o700 });
  for (const command of COMMAND_NAMES) installCommand(dir, node, command);
  const { balancerProgram } = config.options;
  const program = typeof balancerProgram === "string" ? balancerProgram : undefined;
  installScript(balancerPath(dir, node, program), commandScript(dir, node, "muster-lb"));
  const programs = [...servicesOf(setupOf(config, 0), node), ...OTHER_PROGRAMS];
  for (const program of programs) await linkProgram(dir, programPath(dir, node, program));
  await linkProgram(dir, strangerPath(dir, node, "less"));
  await prepareStranger(strangerHome(dir, node));
}

/** A pipe for the extra process to read, so that it waits like a pager. */
async function prepareStranger(home: string): Promise<void> {
  await mkdir(home, { recursive: true });
  const log = join(home, "engine.log");
  await rm(log, { force: true });
  await makePipes([log]);
}
