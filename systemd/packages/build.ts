/**
 * Builds all packages: lays down an installation with systemd/install.sh, adds documents, gives each file to its package, and packs them.
 */
import { createHash } from "node:crypto";
import {
  chmodSync,
  createReadStream,
  createWriteStream,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join, relative } from "node:path";
import { pipeline } from "node:stream/promises";
import { createGzip } from "node:zlib";
import { execa } from "execa";
import { PACKAGES, type PackageName, packageOf } from "./contents.ts";
import { makeDeb } from "./deb.ts";
import { addDocuments } from "./documents.ts";
import { addNatsLibraries } from "./nats-libraries.ts";
import { fileName, type Release, type Staged } from "./release.ts";
import { makeRpm, signRpms } from "./rpm.ts";
import { billOfMaterials } from "./sbom.ts";

/** Where the tarball has the files of /etc. */
const SAMPLES = "usr/lib/muster/samples";

/** `root`: the clone. `natsServer`: the program to pack. `out`: an empty folder for the packages. */
export async function buildPackages(root: string, release: Release, natsServer: string, out: string): Promise<void> {
  const env = { PATH: `${process.env.PATH}${delimiter}${join(root, ".tools/packaging/bin")}` };
  const scratch = mkdtempSync(join(tmpdir(), "muster-packages-"));
  try {
    const tree = join(scratch, "all");
    await execa(join(root, "systemd/install.sh"), ["all"], { env: { DESTDIR: tree } });
    await addDocuments(root, release, tree, natsServer);
    if (release.nodeArchive) await unpackNode(release.nodeArchive, join(tree, "usr/lib/muster"));
    await execa("strip", ["--strip-unneeded", join(tree, "usr/lib/muster/node")], { env });
    await addNatsLibraries(tree, natsServer);
    settle(tree, release.epoch);
    await makeTarball(release, tree, out);
    const staged = divide(tree, scratch, release.epoch);
    // Each is packed on one core.
    const pack = {
      deb: (one: Staged) => makeDeb(release, one, out),
      rpm: (one: Staged) => makeRpm(release, one, out, join(scratch, "rpm"), env),
    };
    await Promise.all(release.formats.map((format) => inTurn(staged, pack[format])));
    writeFileSync(join(out, "sbom.cdx.json"), await billOfMaterials(root, release, natsServer));
    const { signingKey } = release;
    if (signingKey) await signRpms(out, signingKey, env);
    writeFileSync(join(out, "SHA256SUMS"), checksums(out));
    if (signingKey)
      await execa("gpg", ["--local-user", signingKey, "--armor", "--detach-sign", join(out, "SHA256SUMS")]);
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

/** Replaces the folder's Node. Another version would be untested, and the bill of materials would be wrong. */
async function unpackNode(archive: string, folder: string): Promise<void> {
  const { stdout: pinned } = await execa(join(folder, "node"), ["--version"]);
  const member = `node-${pinned}-linux-${process.arch}/bin/node`;
  const { failed, stderr } = await execa(
    "tar",
    ["-xf", archive, "--no-same-owner", "--strip-components=2", "-C", folder, member],
    { reject: false },
  );
  if (failed) throw new Error(`MUSTER_NODE_ARCHIVE must be the official archive of Node ${pinned}: ${stderr}`);
}

async function inTurn<T>(all: readonly T[], work: (one: T) => Promise<void>): Promise<void> {
  for (const one of all) await work(one);
}

/** For hosts without dpkg or rpm. gzip, because every tar reads it. */
export async function makeTarball(release: Release, installation: string, out: string): Promise<void> {
  const tree = `${installation}.tarball`;
  await execa("cp", ["--archive", "--link", installation, tree]);
  turnConfigurationIntoSamples(tree);
  settle(tree, release.epoch);
  const how = ["--no-recursion", "--format=gnu", "--numeric-owner", "--owner=0", "--group=0"];
  const input = withoutHostFolders(tree).join("\n");
  await execa("tar", [...how, "-c", "-f", `${tree}.tar`, "-C", tree, "-T", "-"], { input });
  // From a file, not a pipe: how it comes in pieces can change the result.
  const packed = createWriteStream(join(out, fileName(release, "muster", "tar.gz")));
  await pipeline(createReadStream(`${tree}.tar`), createGzip({ level: release.quick ? 0 : 6 }), packed);
  for (const path of [tree, `${tree}.tar`]) rmSync(path, { recursive: true });
}

/** tar overwrites whatever it unpacks, so the tarball has nothing in /etc. systemd-tmpfiles copies a sample only if its file is missing. */
function turnConfigurationIntoSamples(tree: string): void {
  renameSync(join(tree, "etc"), join(tree, SAMPLES));
  const copies = filesBelow(join(tree, SAMPLES)).map((file) => `C /etc/${file} - - - - /${SAMPLES}/${file}\n`);
  const rules = join(tree, "usr/lib/tmpfiles.d/muster.conf");
  const text = `${readFileSync(rules, "utf8")}# A missing configuration file is copied from its sample.\n${copies.join("")}`;
  // The file is a hard link to that of the packages, which must not change.
  rmSync(rules);
  writeFileSync(rules, text);
}

/**
 * Everything but the folders that a host has itself: while tar unpacks into a folder that it lists, only root may enter it, and a database on
 * that host fails.
 */
function withoutHostFolders(tree: string): string[] {
  const all = readdirSync(tree, { recursive: true, withFileTypes: true });
  const listed = all.map((entry) => ({ entry, path: relative(tree, join(entry.parentPath, entry.name)) }));
  return listed.flatMap(({ entry, path }) => (entry.isDirectory() && !path.includes("muster") ? [] : [path])).sort();
}

/** Moves each file into the folder of its package. */
function divide(tree: string, scratch: string, epoch: number): Staged[] {
  const files = new Map<PackageName, string[]>(PACKAGES.map((name) => [name, []]));
  for (const file of filesBelow(tree)) {
    const name = packageOf(file);
    mkdirSync(join(scratch, name, dirname(file)), { recursive: true });
    renameSync(join(tree, file), join(scratch, name, file));
    files.get(name)?.push(file);
  }
  return [...files].map(([name, own]) => {
    settle(join(scratch, name), epoch);
    return { name, tree: join(scratch, name), files: own };
  });
}

function filesBelow(tree: string): string[] {
  return readdirSync(tree, { recursive: true, withFileTypes: true })
    .filter((entry) => !entry.isDirectory())
    .map((entry) => join(entry.parentPath, entry.name).slice(tree.length + 1))
    .sort();
}

/** Times and rights that do not depend on who builds, and when. */
function settle(tree: string, epoch: number): void {
  for (const path of [".", ...readdirSync(tree, { recursive: true, encoding: "utf8" })]) {
    const { mode } = statSync(join(tree, path));
    chmodSync(join(tree, path), mode & 0o100 ? 0o755 : 0o644);
    utimesSync(join(tree, path), epoch, epoch);
  }
}

function checksums(out: string): string {
  const digest = (file: string) =>
    createHash("sha256")
      .update(readFileSync(join(out, file)))
      .digest("hex");
  return readdirSync(out)
    .sort()
    .map((file) => `${digest(file)}  ${file}\n`)
    .join("");
}
