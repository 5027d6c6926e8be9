/**
 * Creates each simulated host's file tree with the vendor's commands. Starts nothing.
 */
import { chmod, copyFile, link, mkdir, realpath, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { commandScript } from "../../calls/scripts.ts";
import { sysroot } from "../../files.ts";
import { installScript } from "../../install.ts";
import { type FullWorldConfig, setupOf } from "./config.ts";
import { COMMAND_NAMES, commandPath, logPath, nodeHome, programPath, settingsPath, waitingShell } from "./paths.ts";

/** Can be repeated on the same directory. */
export async function prepareHosts(config: FullWorldConfig): Promise<void> {
  const { dir } = config;
  await rm(waitingShell(dir), { force: true });
  await copyFile(await realpath("/bin/sh"), waitingShell(dir));
  await chmod(waitingShell(dir), 0o755);
  const nodes = Object.values(setupOf(config, 0).nodes);
  for (const host of new Set(nodes.map((node) => node.host))) await prepareHost(config, host);
  for (const { host, id, port } of nodes) await prepareNode(dir, host, id, port);
}

async function prepareHost({ dir, password, options }: FullWorldConfig, host: string): Promise<void> {
  const { passwordFile } = options;
  // For clients of the port; memsqlctl needs no password.
  if (typeof passwordFile === "string") {
    const path = join(sysroot(dir, host), passwordFile);
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, `${password}\n`);
  }
  for (const command of COMMAND_NAMES)
    installScript(commandPath(dir, host, command), commandScript(dir, host, command));
  for (const program of ["memsqld", "memsqld_safe"] as const) {
    const path = programPath(dir, host, program);
    await mkdir(dirname(path), { recursive: true });
    await rm(path, { force: true });
    await link(waitingShell(dir), path);
  }
}

async function prepareNode(dir: string, host: string, id: string, port: number): Promise<void> {
  for (const part of ["data", "plancache", "tracelogs", "auditlogs"])
    await mkdir(join(nodeHome(dir, host, id), part), { recursive: true });
  await writeFile(settingsPath(dir, host, id), `[server]\nport = ${port}\n`);
  await writeFile(logPath(dir, host, id), "", { flag: "a" });
}
