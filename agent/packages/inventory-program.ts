/**
 * A program of its own: reads one part of this host's inventory, and writes it as JSON. The agent starts it in a unit that can write
 * only to FOLDER and to private temporary folders (agent/packages/inventory-unit.ts), so the unit's deadline is this program's too.
 *
 *     node agent/packages/inventory-program.ts FOLDER     reads FOLDER/request.json, and writes FOLDER/result.json
 */
import {
  chmodSync,
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statfsSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { execaSync } from "execa";
import { LIMITS } from "../../shared/limits.ts";
import { countAptUpdates, findNewestKernel, listDnfUpdates, type UpdateCounts } from "./inventory-parsers.ts";
import {
  type InventoryRequest,
  type PackageManager,
  REASON_CHARACTERS,
  type SystemReading,
} from "./inventory-types.ts";

export type InventoryResult = SystemReading | UpdateCounts | { readonly failure: string };

/** The lists of a large distribution take some hundred MB, and must not fill a disk that a database uses. */
const MIN_FREE_BYTES = 1024 ** 3;
const DNF_HAS_UPDATES = 100;

/** The hooks of an update start services and refresh other caches. The other indexes are not needed to count updates. */
const APT_CLEARED = [
  ...["Pre-Invoke", "Post-Invoke", "Post-Invoke-Success", "Post-Invoke-Stats"].map((hook) => `APT::Update::${hook}`),
  ...["APT::Install::Pre-Invoke", "APT::Install::Post-Invoke-Success", "AptCli::Hooks"],
  ...["Translations", "CNF", "Contents-deb", "Contents-udeb", "Contents-deb-legacy", "DEP-11", "DEP-11-icons"]
    .concat("DEP-11-icons-small")
    .map((index) => `Acquire::IndexTargets::deb::${index}`),
];

const [folder = ""] = process.argv.slice(2);
const request: InventoryRequest = JSON.parse(readFileSync(join(folder, "request.json"), "utf8"));
writeFileSync(join(folder, "result.json"), JSON.stringify(read(request)));

function read({ part, manager, options }: InventoryRequest): InventoryResult {
  try {
    if (part === "system") return readSystem(manager);
    const scratch = mkdtempSync("/var/tmp/muster-inventory-");
    // apt downloads as another user.
    chmodSync(scratch, 0o755);
    return manager === "apt" ? readApt(scratch, options) : readDnf(scratch, options);
  } catch (error) {
    return { failure: (error as Error).message };
  }
}

function readSystem(manager: PackageManager): SystemReading {
  const script = fileURLToPath(new URL(`../../patch-${manager}`, import.meta.url));
  const { exit, stdout, complaint } = run(script, ["reboot-needed"]);
  const reasons = [stdout.replaceAll(/\s+/g, " ").trim(), ""];
  const kernels = [
    ...globSync("/boot/vmlinu[xz]-*").map((file) => basename(file).slice("vmlinuz-".length)),
    ...globSync("/lib/modules/*/vmlinuz").map((file) => basename(dirname(file))),
  ];
  return {
    needsReboot: exit === 0 || exit === 1 ? exit === 0 : null,
    rebootReason: (reasons[exit] ?? complaint).slice(0, REASON_CHARACTERS),
    newestKernel: findNewestKernel(kernels),
    lastInstallMs: Math.floor(listInstallTimes(manager).reduce((a, b) => Math.max(a, b || 0), 0)),
  };
}

/** dpkg rewrites NAME.list whenever it unpacks a package. rpm stores the keys of repositories as packages. */
function listInstallTimes(manager: PackageManager): number[] {
  if (manager === "apt")
    return globSync("/var/lib/dpkg/info/*.list").map((file) => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0);
  const { exit, stdout } = run("rpm", ["--query", "--all", "--queryformat", "%{INSTALLTIME} %{NAME}\\n"]);
  const lines = exit === 0 ? stdout.split("\n").filter((line) => !line.endsWith(" gpg-pubkey")) : [];
  return lines.map((line) => Number.parseInt(line, 10) * 1000);
}

function readApt(scratch: string, options: readonly string[]): UpdateCounts {
  const [lists, settings] = [join(scratch, "lists"), join(scratch, "apt.conf")];
  copyLists("/var/lib/apt/lists", ["*Release", "*Release.gpg", "*_Packages*"], lists);
  mkdirSync(join(lists, "partial"));
  mkdirSync(join(scratch, "archives/partial"), { recursive: true });
  writeFileSync(settings, APT_CLEARED.map((name) => `#clear ${name};\n`).join(""));
  const own = [
    ...["-c", settings, "-o", `Dir::State::lists=${lists}`, "-o", `Dir::Cache=${scratch}`],
    ...["-o", `Dir::Cache::archives=${scratch}/archives`, "-o", "Dir::Cache::pkgcache=pkgcache.bin"],
    ...["-o", "Dir::Cache::srcpkgcache=", "-o", "Debug::NoLocking=true", "-o", "APT::Update::Error-Mode=any"],
  ];
  const update = mustRun("apt-get", ["-q", ...options, ...own, "update"]);
  // Before apt 2.1.16 an unreachable repository is only a warning, and the copied lists would pass for new ones.
  if (/^W: (Failed to fetch|Some index files failed)/m.test(update.stderr)) throw new Error(update.complaint);
  const simulation = mustRun("apt-get", ["--simulate", ...options, ...own, "--with-new-pkgs", "upgrade"]);
  const settingOptions = options.filter((word, i) => word.startsWith("-o") || options[i - 1] === "-o");
  return countAptUpdates(simulation.stdout, mustRun("apt-cache", [...settingOptions, ...own, "policy"]).stdout);
}

function readDnf(scratch: string, options: readonly string[]): UpdateCounts {
  requireRelease(options);
  const cache = join(scratch, "cache");
  const hostCache = existsSync("/var/cache/libdnf5") ? "/var/cache/libdnf5" : "/var/cache/dnf";
  copyLists(hostCache, ["*/repodata/*", "*.solv", "*.solvx", "*/solv/*"], cache);
  const places = { cachedir: cache, system_cachedir: cache, persistdir: scratch, logdir: scratch };
  const own = [
    ...["--assumeyes", "--quiet", "--setopt=*.skip_if_unavailable=False", "--setopt=*.countme=False"],
    ...Object.entries(places).map(([name, path]) => `--setopt=${name}=${path}`),
  ];
  const count = (flag: string): number => {
    const { exit, stdout } = mustRun("dnf", ["check-update", flag, ...options, ...own], [0, DNF_HAS_UPDATES]);
    const { size } = listDnfUpdates(stdout);
    if (exit === DNF_HAS_UPDATES && size === 0) throw new Error("dnf has updates, and its list of them is unreadable");
    return exit === 0 ? 0 : size;
  };
  const updates = count("--refresh");
  const indexes = globSync(`${cache}/*/repodata/repomd.xml`).map((file) => readFileSync(file, "utf8"));
  if (indexes.length === 0) throw new Error("dnf has no repository");
  const hasAdvisories = indexes.some((index) => index.includes('type="updateinfo"'));
  return { updates, securityUpdates: hasAdvisories ? updates && count("--security") : null, heldUpdates: 0 };
}

/** Amazon Linux from 2023 on is locked to the release of its image, so dnf would never find an update. */
function requireRelease(options: readonly string[]): void {
  const isAmazon = existsSync("/etc/os-release") && /^ID="?amzn"?$/m.test(readFileSync("/etc/os-release", "utf8"));
  if (!isAmazon || statSync("/etc/dnf/vars/releasever", { throwIfNoEntry: false })?.size) return;
  if (!options.some((option) => option.startsWith("--releasever")))
    throw new Error("Amazon Linux finds no updates without a release: write latest into /etc/dnf/vars/releasever");
}

/** Begins with a copy of the host's own lists, so that only those that have changed are downloaded. */
function copyLists(from: string, patterns: readonly string[], to: string): void {
  const describe = (): { readonly name: string; readonly size: number; readonly mtimeMs: number }[] =>
    globSync(patterns, { cwd: from }).map((name) => {
      const { size = 0, mtimeMs = 0 } = statSync(join(from, name), { throwIfNoEntry: false }) ?? {};
      return { name, size, mtimeMs };
    });
  const files = describe();
  const needed = files.reduce((sum, { size }) => sum + size, MIN_FREE_BYTES);
  const { bavail, bsize } = statfsSync(dirname(to));
  if (bavail * bsize < needed)
    throw new Error(`/var/tmp needs ${Math.ceil(needed / 1024 ** 2)} MB of free space for the package lists`);
  try {
    for (const { name } of files) cpSync(join(from, name), join(to, name), { preserveTimestamps: true });
    if (JSON.stringify(describe()) !== JSON.stringify(files)) throw new Error("the host has refreshed its lists");
  } catch {
    // A mixture of old and new lists could hide an update, so everything is downloaded instead.
    rmSync(to, { recursive: true, force: true });
  }
  mkdirSync(to, { recursive: true });
}

interface Output {
  readonly exit: number;
  readonly stdout: string;
  readonly stderr: string;
  /** The line that best explains a failure, without the password that a repository's address may contain. */
  readonly complaint: string;
}

function run(program: string, words: readonly string[]): Output {
  const options = { reject: false, stdin: "ignore", maxBuffer: LIMITS.packageListBytes } as const;
  const result = execaSync(program, words, { ...options, env: { LC_ALL: "C.UTF-8" } });
  const { stdout = "", stderr = "", exitCode, signal, code, isMaxBuffer } = result;
  const lines = `${stdout}\n${stderr}`.split("\n").filter((line) => line.trim() !== "");
  const line = lines.find((one) => /^(E: |W: Failed|Error: )/.test(one)) ?? lines.at(-1) ?? `exit status ${exitCode}`;
  const cause = isMaxBuffer ? "its output is too long" : (signal ?? code ?? line.slice(0, 1000));
  const complaint = `${basename(program)}: ${cause.replaceAll(/(?<=\/\/)[^/\s]*@/g, "")}`;
  return { exit: isMaxBuffer ? -1 : (exitCode ?? -1), stdout, stderr, complaint };
}

function mustRun(program: string, words: readonly string[], exits: readonly number[] = [0]): Output {
  const output = run(program, words);
  if (!exits.includes(output.exit)) throw new Error(output.complaint);
  return output;
}
