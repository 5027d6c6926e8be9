/**
 * Installs commands, programs and pipes in a world's directory.
 */

import { chmodSync, mkdirSync, writeFileSync } from "node:fs";
import { chmod, copyFile, link, mkdir, realpath, rm, writeFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { execa } from "execa";
import { askScript, commandScript } from "./calls/scripts.ts";
import { files } from "./files.ts";

/** The files that every world has, whatever its product. Can be repeated on the same directory. */
export async function prepareDirectory(dir: string): Promise<void> {
  await mkdir(dir, { recursive: true });
  await writeFile(join(dir, files.ask), askScript());
  installScript(join(dir, files.fault), commandScript(dir, "", "fault"));
  await installProgram(join(dir, files.program));
}

/** Creates named pipes that any user may write to. */
export async function makePipes(paths: readonly string[]): Promise<void> {
  if (paths.length > 0)
    await execa("mkfifo", ["-m", "666", ...paths], { stdin: "ignore", stdout: "ignore", cleanup: false });
}

export function installScript(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  chmodSync(path, 0o755);
}

/**
 * `cat` waits on a pipe from the world and ends with it. If cat is one name of a multi-call program (busybox), a copy with another name
 * would not work; a shell waits in the same way.
 */
async function installProgram(path: string): Promise<void> {
  const cat = await realpath("/bin/cat");
  await rm(path, { force: true });
  await copyFile(basename(cat) === "cat" ? cat : await realpath("/bin/sh"), path);
  await chmod(path, 0o755);
}

export async function linkProgram(dir: string, path: string, program = join(dir, files.program)): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  await rm(path, { force: true });
  await link(program, path);
}
