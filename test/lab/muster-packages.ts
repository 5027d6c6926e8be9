/**
 * Muster's packages for the lab's hosts: those that `npm run package` has built, or, where the sources are newer, quickly built ones.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { VERSION } from "../../shared/version.ts";
import { checkOutRelease, RELEASE_ENV } from "../released/checkout.ts";
import { quickPackages, TOOLS } from "../support/packages.ts";
import { REPOSITORY } from "./hosts.ts";

const SOURCES = ["agent", "controller", "proto", "shared", "systemd", "package-lock.json", "package.json"];
const CHECKSUMS = "SHA256SUMS";

/** A folder that the hosts can read. */
export interface Packages {
  readonly folder: string;
  /** Differs between any two builds of different files. */
  readonly checksums: string;
}

export async function packagesOf(clone: string): Promise<Packages> {
  const released = join(clone, "dist");
  if (clone === REPOSITORY && isCurrent(released, clone)) return inFolder(released);
  const quick = join(REPOSITORY, ".tools/lab/packages");
  const own = join(quick, clone.replaceAll("/", "_"));
  if (!isCurrent(own, clone)) {
    rmSync(own, { recursive: true, force: true });
    mkdirSync(own, { recursive: true });
    await quickPackages(own, ["deb"], clone);
  }
  return inFolder(own);
}

/** The packages of a released commit, built by its own code. */
export async function buildRelease(commit: string): Promise<Packages> {
  const folder = join(REPOSITORY, ".tools/lab/packages", commit);
  if (existsSync(join(folder, CHECKSUMS))) return inFolder(folder);
  mkdirSync(folder, { recursive: true });
  const script = `await (await import("./test/support/packages.ts")).quickPackages(process.argv[1], ["deb"])`;
  const env = { ...RELEASE_ENV, PATH: `${process.env.PATH}:${TOOLS}` };
  await execa(process.execPath, ["--eval", script, folder], { cwd: await checkOutRelease(commit), env });
  return inFolder(folder);
}

/** Paths of the packages, for dpkg. */
export function packageFiles({ folder }: Packages, names: readonly string[]): string[] {
  const files = readdirSync(folder);
  return names.map((name) => {
    const file = files.find((each) => each.startsWith(`${name}_`) && each.endsWith(".deb"));
    if (!file) throw new Error(`${folder} has no package ${name} ${VERSION}`);
    return join(folder, file);
  });
}

const inFolder = (folder: string): Packages => ({
  folder,
  checksums: readFileSync(join(folder, CHECKSUMS), "utf8"),
});

function isCurrent(folder: string, clone: string): boolean {
  const built = statSync(join(folder, CHECKSUMS), { throwIfNoEntry: false });
  return built !== undefined && SOURCES.every((source) => newest(join(clone, source)) < built.mtimeMs);
}

function newest(path: string): number {
  if (!existsSync(path)) return 0;
  const found = statSync(path);
  if (!found.isDirectory()) return found.mtimeMs;
  return Math.max(found.mtimeMs, ...readdirSync(path).map((name) => newest(join(path, name))));
}
