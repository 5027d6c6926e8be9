/** `npm run package`: builds the packages of this clone into dist/. */
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { execa } from "execa";
import { evaluateNatsVersion, OLDEST_SYNCING_NATS } from "../../shared/bus/evaluate-nats-version.ts";
import { buildPackages } from "./build.ts";
import { describeBuild, type Release } from "./release.ts";

const ROOT = fileURLToPath(new URL("../..", import.meta.url)).replace(/\/$/, "");
const OUT = join(ROOT, "dist");
const CHOOSE_NATS = `Set MUSTER_NATS_SERVER to NATS's own release, ${OLDEST_SYNCING_NATS} or newer.`;

async function main(): Promise<void> {
  const natsServer = process.env.MUSTER_NATS_SERVER;
  if (!natsServer) throw new Error("Run it as: npm run package");
  const nats = (await execa(natsServer, ["--version"])).stdout.replace(/^\D*/, "");
  if (nats.localeCompare("2.10.27", "en", { numeric: true }) < 0)
    throw new Error(`nats-server ${nats} may hang after a full disk. ${CHOOSE_NATS}`);
  if (evaluateNatsVersion(nats) === "nats-vulnerable")
    throw new Error(`nats-server ${nats} lets clients past their permissions. ${CHOOSE_NATS}`);
  const { version } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")) as { version: string };
  const release: Release = {
    version,
    build: await describeBuild(ROOT),
    architecture: process.arch === "arm64" ? "arm64" : "amd64",
    epoch: await sourceDate(),
    formats: ["deb", "rpm"],
    quick: false,
    signingKey: process.env.MUSTER_SIGNING_KEY,
    nodeArchive: process.env.MUSTER_NODE_ARCHIVE,
  };
  rmSync(OUT, { recursive: true, force: true });
  mkdirSync(OUT);
  console.log("Building the packages: a minute or two, mostly for compressing Node.");
  await buildPackages(ROOT, release, natsServer, OUT);
  for (const file of readdirSync(OUT).sort())
    console.log(`${(statSync(join(OUT, file)).size / 1e6).toFixed(1).padStart(6)} MB  dist/${file}`);
  if (evaluateNatsVersion(nats) === "nats-unsupported")
    console.warn(`The packaged nats-server ${nats} gets no more fixes. ${CHOOSE_NATS}`);
}

/** In seconds: SOURCE_DATE_EPOCH, else that of the last commit, else that of package.json. */
async function sourceDate(): Promise<number> {
  const given = Number(process.env.SOURCE_DATE_EPOCH);
  if (given > 0) return given;
  const { stdout, exitCode } = await execa("git", ["log", "-1", "--format=%ct"], { cwd: ROOT, reject: false });
  return exitCode === 0 ? Number(stdout) : Math.floor(statSync(join(ROOT, "package.json")).mtimeMs / 1000);
}

await main();
