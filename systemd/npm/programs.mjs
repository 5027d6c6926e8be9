/**
 * Prints the folder with the programs of an npm installation, after bundling them if this is their first use. Runs on Node 20.
 * Why no install script does this: docs/internals/decisions.md.
 */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import fs from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { checkPlatform } from "../build/platform.mjs";
import { makeCacheFolder } from "./cache-folder.mjs";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));
const SOURCES = ["package.json", "tsconfig.json", "agent", "controller", "docs", "proto", "shared", "systemd"];
/** A build takes seconds on an idle machine. Its output must stay out of the command's own. */
const STEP = { timeout: 10 * 60_000, stdio: ["ignore", 2, 2] };
const require = createRequire(import.meta.url);

try {
  checkPlatform(process.versions.node, process.platform, process.arch);
  const files = SOURCES.flatMap(listFiles);
  const id = hashParts(files.flatMap((file) => [file, fs.readFileSync(join(ROOT, file))]));
  const folder = ownsPackage() ? join(ROOT, "systemd/lib/muster") : join(makeCacheFolder(), hashParts([ROOT, id]));
  if (!fs.existsSync(folder)) buildPrograms(files, id, folder);
  console.log(folder);
} catch (error) {
  console.error(`Muster could not prepare its programs: ${error.message}\nSee ${join(ROOT, "docs/install.md")}`);
  process.exitCode = 1;
}

function listFiles(path) {
  if (!fs.statSync(join(ROOT, path)).isDirectory()) return [path];
  const names = path === "systemd/lib" ? [] : fs.readdirSync(join(ROOT, path)).sort();
  return names.flatMap((name) => listFiles(join(path, name)));
}

function hashParts(parts) {
  return parts
    .reduce((hash, part) => hash.update(part), createHash("sha256"))
    .digest("hex")
    .slice(0, 40);
}

/** Root must leave no files in a user's prefix. A linked clone changes, so a build kept inside it would go stale. */
function ownsPackage() {
  try {
    fs.accessSync(ROOT, fs.constants.W_OK);
    return fs.statSync(ROOT).uid === process.getuid() && ROOT.includes("/node_modules/");
  } catch {
    return false;
  }
}

function buildPrograms(files, id, folder) {
  const node = resolveModule(`node-linux-${process.arch}/bin/node`);
  if (!node) throw new Error("npm left out Node 24. Install Muster again with --include=optional.");
  if (process.stderr.isTTY) console.error("Preparing Muster for its first use...");
  process.umask(0o022);
  fs.mkdirSync(dirname(folder), { recursive: true });
  // Node runs no TypeScript below node_modules, so the build works on a copy.
  const copy = fs.mkdtempSync(join(tmpdir(), "muster-build-"));
  const fresh = fs.mkdtempSync(`${folder}.`);
  // Ctrl-C ends the running step, and the temporary folders are still removed.
  process.on("SIGINT", () => {});
  try {
    for (const file of files) fs.cpSync(join(ROOT, file), join(copy, file));
    fs.writeFileSync(join(copy, "package.json"), JSON.stringify({ ...require("../../package.json"), gitHead: id }));
    fs.symlinkSync(join(node, "../../.."), join(copy, "node_modules"));
    const env = { ...process.env, NODE_PATH: ensureBundler(join(copy, "bundler")) };
    execFileSync(node, ["systemd/bundle.ts", fresh, "agent", "controller"], { ...STEP, cwd: copy, env });
    const links = { node, "fetch-nats-server.mjs": join(ROOT, "systemd/npm/fetch-nats-server.mjs") };
    for (const [name, target] of Object.entries(links))
      fs.symlinkSync(relative(fs.realpathSync(fresh), target), join(fresh, name));
    execFileSync("chmod", ["-R", "u=rwX,go=rX", fresh], STEP);
    fs.renameSync(fresh, folder);
  } catch (error) {
    // Another first use may have finished sooner.
    if (!fs.existsSync(folder)) throw error;
  } finally {
    for (const path of [copy, fresh]) fs.rmSync(path, { recursive: true, force: true });
  }
}

/** On a Node before 20.19 or 22.12, npm skips the bundler's native part, although it only ever runs on Muster's own Node. */
function ensureBundler(prefix) {
  const binding = `@rolldown/binding-linux-${process.arch}-gnu`;
  const flags = ["--prefix", prefix, "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error"];
  if (!resolveModule(binding))
    execFileSync("npm", ["install", ...flags, `${binding}@${require("rolldown/package.json").version}`], STEP);
  return join(prefix, "node_modules");
}

function resolveModule(name) {
  try {
    return require.resolve(name);
  } catch {
    return null;
  }
}
