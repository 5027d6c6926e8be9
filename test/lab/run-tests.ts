/**
 * Runs a product's tests on its cluster, checks that every probe returned a value, and saves the results.
 */
import { hash } from "node:crypto";
import { existsSync, globSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { loadDefinition } from "../../shared/definition/load-definition.ts";
import { FOR_DISCOVERY } from "../../shared/definition/schema/probe-schema.ts";
import type { LabCluster } from "./clusters.ts";
import { type Hosts, hostsAt, type Place, REPOSITORY } from "./hosts.ts";
import { saveFileResult } from "./report/commit-results.ts";
import { mergeWrites, saveVariantResults, type Writes } from "./report/variant-results.ts";
import { findSilentProbes, readAgentLogs } from "./silent-probes.ts";
import { DEFAULT_VARIANT, formatFlags, type Variant } from "./variant.ts";

export interface Selection {
  readonly files: readonly string[];
  /** A pattern for the tests' titles. */
  readonly only: string | undefined;
}

/** What is tested. */
export interface Subject {
  readonly product: string;
  readonly probes: readonly string[];
  /** See `readCommit`. */
  readonly commit: string;
  readonly beganMs: number;
}

/** Of vitest's JSON report. */
interface ReportedFile {
  readonly status: string;
  readonly assertionResults: readonly { title: string; status: string; meta: { writes?: Writes } }[];
}

/** With the digest of the changes besides, if there are any. */
export async function readCommit(clone: string): Promise<string> {
  const git = execa({ cwd: clone, reject: false });
  const { stdout: head } = await git`git rev-parse --short HEAD`;
  const { stdout: changes } = await git`git diff HEAD -- agent controller shared systemd`;
  return `${head || "unknown"}${changes ? `+${hash("sha256", changes).slice(0, 6)}` : ""}`;
}

/** Read before Muster is installed: the clone may change while the tests run. */
export async function readSubject(product: string, clone: string, definition = product): Promise<Subject> {
  const { probes } = loadDefinition(join(clone, "shared/products", definition, "product.yaml"));
  const usual = Object.keys(probes).filter((probe) => !probes[probe]?.verbs?.includes(FOR_DISCOVERY));
  return { product, probes: usual, commit: await readCommit(clone), beganMs: Date.now() };
}

export function listTestFiles(cluster: LabCluster, { hardened, layout }: Variant): string[] {
  const pattern = hardened ? "test/lab/hardened/*" : `${cluster.tests}/${layout ? "adopt*" : "*"}`;
  return globSync(`${pattern}.test.ts`, { cwd: REPOSITORY }).sort();
}

/** Gives each test file its cluster. `isFresh`: the last file has failed, so what it has left should not be used. */
export type ProvideLab = (isFresh: boolean) => Promise<Place>;

/** One file after the other, each once: they share the cluster, and each takes minutes. Returns the exit code. */
export async function runTests(
  { product, probes, commit, beganMs }: Subject,
  cluster: LabCluster,
  variant: Variant,
  provideLab: ProvideLab,
  { files, only }: Selection,
): Promise<number> {
  const isUsual = only === undefined && formatFlags(variant) === formatFlags(DEFAULT_VARIANT);
  const tests: ReportedFile["assertionResults"][number][] = [];
  let [silent, hasFailed, versions] = [probes, false, { system: "", server: "" }];
  for (const file of files.length > 0 ? files : listTestFiles(cluster, variant)) {
    const place = await provideLab(hasFailed);
    if (versions.system === "") versions = await readVersions(cluster, hostsAt(place));
    const fileBeganMs = Date.now();
    const ran = await runVitest(product, place, variant, [file, ...(only ? ["-t", only] : [])]);
    const failed = ran.flatMap(({ status, title }) => (status === "passed" ? [] : title));
    const seconds = Math.round((Date.now() - fileBeganMs) / 1000);
    if (isUsual) saveFileResult(commit, file, { passed: ran.length - failed.length, failed, seconds });
    hasFailed = failed.length > 0;
    tests.push(...ran);
    if (silent.length > 0) silent = findSilentProbes(silent, await readAgentLogs(hostsAt(place), beganMs));
  }
  if (tests.length === 0) {
    console.error("lab: no test ran");
    return 1;
  }
  const partial = files.length > 0 || only !== undefined || variant.layout !== undefined || variant.hardened === true;
  const file = saveVariantResults({
    ...{ product, flags: formatFlags(variant), ...versions, day: new Date().toISOString().slice(0, 10), partial },
    tests: Object.fromEntries(tests.map(({ title, status }) => [title, { passed: status === "passed", commit }])),
    writes: mergeWrites(tests.map(({ meta }) => meta.writes)),
    silentProbes: Object.fromEntries(silent.map((probe) => [probe, cluster.unusedProbes?.[probe] ?? null])),
  });
  console.error(`lab: results are in ${file}`);
  const exitCode = tests.every(({ status }) => status === "passed") ? 0 : 1;
  const unexplained = silent.filter((probe) => !cluster.unusedProbes?.[probe]);
  if (unexplained.length === 0) return exitCode;
  console.error(
    `lab: ${partial ? "in the selected tests" : "FAILED:"} no agent got a value from: ${unexplained.join(", ")}`,
  );
  return partial ? exitCode : 1;
}

async function runVitest(name: string, place: Place, variant: Variant, filter: readonly string[]) {
  const report = join(place.directory, ".report.json");
  rmSync(report, { force: true });
  const reporters = ["--reporter=verbose", "--reporter=json", `--outputFile.json=${report}`];
  const { exitCode } = await execa("vitest", ["run", "--no-file-parallelism", "--retry=0", ...reporters, ...filter], {
    cwd: REPOSITORY,
    env: { MUSTER_LAB: JSON.stringify(place), MUSTER_LAB_VARIANT: JSON.stringify(variant), MUSTER_LAB_CLUSTER: name },
    stdio: "inherit",
    reject: false,
  });
  const files: ReportedFile[] = existsSync(report) ? JSON.parse(readFileSync(report, "utf8")).testResults : [];
  const tests = files.flatMap(listTests);
  const isUnexplained = exitCode !== 0 && tests.every(({ status }) => status === "passed");
  return isUnexplained ? [...tests, { title: "the run of vitest", status: "failed", meta: {} }] : tests;
}

/** Without the skipped ones. A file that fails outside its tests counts as one failed test. */
function listTests({ status, assertionResults }: ReportedFile): ReportedFile["assertionResults"] {
  const ran = assertionResults.filter((test) => ["passed", "failed"].includes(test.status));
  const broken = status === "failed" && ran.every((test) => test.status === "passed");
  return broken ? [...ran, { title: "the setup of a test file", status, meta: {} }] : ran;
}

async function readVersions(cluster: LabCluster, hosts: Hosts): Promise<{ system: string; server: string }> {
  const script = '. /etc/os-release; set -- $(systemctl --version); echo "$NAME $VERSION_ID, $1 $2"';
  const system = await hosts.run(cluster.nodes[0] ?? cluster.admin, ["sh", "-c", script]);
  return { system: system.replace(" GNU/Linux", ""), server: (await cluster.readVersion?.(hosts)) ?? "" };
}
