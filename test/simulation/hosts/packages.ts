/** The package managers of simulated hosts: they follow the contract of the bundled scripts, and record what they install. */
import type { PackageChange } from "../../../controller/cluster/run/log/log-entry.ts";
import { DOWNLOAD_GONE_EXIT } from "../../../shared/config/patching.ts";

/** The package that holds the server of every node. */
export const SERVER_PACKAGE = "db-server";

export interface PackageCall {
  readonly host: string;
  readonly action: string;
  /** As the host received it, with its variables. */
  readonly argv: readonly string[];
  readonly print: (text: string) => void;
  readonly sleep: (ms: number) => Promise<unknown>;
  /** False once the host has gone down under the command. */
  readonly isAlive: () => boolean;
  /** Runs the command as a host without downloads would. */
  readonly runPlain: () => Promise<number>;
}

const listLines = (changes: readonly PackageChange[]): string =>
  changes.map(({ name, from, to }) => `muster-package ${name} ${from ?? "-"} ${to ?? "-"}\n`).join("");

export class SimPackages {
  /** The hosts that have a command `download`. */
  readonly hosts = new Set<string>();
  /** What the mirror offers. */
  updates: readonly PackageChange[] = [{ name: "curl", from: "8.1-1", to: "8.1-2" }];
  downloadMs = 10_000;
  obeysExclusions = true;
  /** The hosts whose next download fails. */
  readonly failsOnce = new Set<string>();
  readonly fetched = new Map<string, { readonly id: string; readonly changes: readonly PackageChange[] }>();
  readonly installed = new Map<string, readonly PackageChange[]>();
  /** The host of each download that has begun. */
  readonly downloads: string[] = [];
  /** "JOB HOST" for each download that has succeeded. */
  readonly completed = new Set<string>();
  readonly downloading = new Set<string>();
  onDownload = (_host: string): void => undefined;
  onInstall = (_host: string, _changes: readonly PackageChange[]): void => undefined;

  async run(call: PackageCall): Promise<number> {
    const { host, action, argv, print, runPlain } = call;
    const read = (name: string) => argv.find((word) => word.startsWith(`${name}=`))?.slice(name.length + 1);
    const id = read("MUSTER_DOWNLOAD");
    if (action === "download") return await this.#download(call, id ?? "", read("MUSTER_EXCLUDE")?.split(" ") ?? []);
    if (action !== "patch" && action !== "has-updates") return await runPlain();
    const fetched = this.fetched.get(host);
    if (id !== undefined && fetched?.id !== id) return DOWNLOAD_GONE_EXIT;
    const exit = await runPlain();
    if (action !== "patch" || exit !== 0) return exit;
    const changes = id === undefined ? this.updates : (fetched?.changes ?? []);
    this.installed.set(host, changes);
    this.onInstall(host, changes);
    print(listLines(changes));
    return 0;
  }

  async #download(
    { host, print, sleep, isAlive }: PackageCall,
    id: string,
    excluded: readonly string[],
  ): Promise<number> {
    this.downloads.push(host);
    this.downloading.add(host);
    this.fetched.delete(host);
    this.onDownload(host);
    await sleep(this.downloadMs);
    this.downloading.delete(host);
    if (!isAlive() || this.failsOnce.delete(host)) {
      print("E: Failed to fetch curl.deb  404  Not Found\n");
      return 100;
    }
    const changes = this.updates.filter(({ name }) => !this.obeysExclusions || !excluded.includes(name));
    this.fetched.set(host, { id, changes });
    this.completed.add(`${id.split("/")[0]} ${host}`);
    print(listLines(changes));
    return 0;
  }
}
