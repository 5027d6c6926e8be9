/**
 * Installs Muster's packages on the cluster's hosts, as docs/first-cluster.md describes.
 */
import { createHash } from "node:crypto";
import type { Finished, Hosts } from "./hosts.ts";
import { type Packages, packageFiles, packagesOf } from "./muster-packages.ts";
import { until } from "./until.ts";

export interface Fleet {
  /** Runs the controller and NATS. */
  readonly admin: string;
  /** Each gets an agent. */
  readonly members: readonly string[];
  readonly cluster: string;
  /** The text of the cluster file. Null to apply none. */
  readonly file: string | null;
}

const INSTALL_WITHIN_MS = 300_000;
const PRESENT_WITHIN_MS = 120_000;

const PARTS = {
  controller: ["muster-runtime", "muster", "muster-controller"],
  agent: ["muster-runtime", "muster-agent"],
} as const;
/** The last installed version: it is not installed again. */
const INSTALLED = "/var/lib/muster-installed";
const JOINED = "/var/lib/muster/agent/identity/certificate.pem";

/** Installs or updates Muster from a clone or packages, starts everything, and applies the cluster file. */
export async function installMuster(hosts: Hosts, from: string | Packages, fleet: Fleet): Promise<void> {
  const { admin, members } = fleet;
  const packages = typeof from === "string" ? await packagesOf(from) : from;
  const digest = createHash("sha256").update(packages.checksums).digest("hex");
  if ((await hosts.exec(admin, ["cat", INSTALLED])).stdout === digest) return;
  // An interrupted installation leaves a mixture of versions.
  await hosts.run(admin, ["rm", "-f", INSTALLED]);
  // Hosts inherit this machine's login scripts, which can be slow, and which a power cut can leave locked.
  await hosts.run(admin, ["truncate", "--size=0", "/root/.bashrc", "/root/.bash_profile"]);
  await installPart(hosts, admin, "controller", packages);
  await restart(hosts, admin, "muster-nats", "muster-controller");
  const installAgent = async (host: string) => {
    await installPart(hosts, host, "agent", packages);
    await restart(hosts, host, "muster-agent");
    await letJoin(hosts, admin, host);
  };
  await Promise.all(members.map(installAgent));
  await takeIn(hosts, fleet);
  await hosts.write(admin, INSTALLED, digest);
}

/** A host stays in the fleet when another version is installed. */
async function letJoin(hosts: Hosts, admin: string, host: string): Promise<void> {
  if ((await hosts.exec(host, ["test", "-e", JOINED])).exitCode === 0) return;
  const { exitCode, stdout, stderr } = await muster(hosts, admin, `host add ${await hosts.run(host, ["hostname"])}`);
  if (exitCode !== 0) throw new Error(`muster host add: ${stderr}`);
  await hosts.run(host, ["muster-agent", "join", `${admin}:7410`], { input: stdout, deadlineMs: INSTALL_WITHIN_MS });
}

async function takeIn(hosts: Hosts, { admin, members, cluster, file }: Fleet): Promise<void> {
  await untilPresent(hosts, admin, members);
  if (file === null) return;
  const domain = (await hosts.run(admin, ["hostname"])).slice(admin.length);
  await hosts.write(
    admin,
    `/root/${cluster}.yaml`,
    domain ? file.replaceAll(/^ {2}(\S+): \{ (?=roles)/gm, `$&host: $1${domain}, `) : file,
  );
  const applied = await muster(hosts, admin, `apply -f ${cluster}.yaml`);
  if (applied.exitCode !== 0) throw new Error(`muster apply: ${applied.stderr}`);
}

export function untilPresent(hosts: Hosts, admin: string, members: readonly string[]): Promise<unknown> {
  return until("every agent is present", PRESENT_WITHIN_MS, async () => {
    const { stdout } = await muster(hosts, admin, "hosts");
    return members.every((host) => new RegExp(`^${host}[ .].*\\bpresent\\b`, "m").test(stdout));
  });
}

const REFUSED = 3;
let lastRefusal = "";

/** For the report of a failed test. */
export const readLastRefusal = (): string => lastRefusal;

/** A command line on the controller's host, without `muster`. */
export async function muster(hosts: Hosts, admin: string, line: string, deadlineMs = 60_000): Promise<Finished> {
  const finished = await hosts.exec(admin, ["bash", "-lc", `cd && muster ${line}`], { deadlineMs });
  if (finished.exitCode === REFUSED)
    lastRefusal = `The last refusal: muster ${line}\n${finished.stdout}${finished.stderr}`;
  return finished;
}

/** Installs or upgrades; a part that runs is started again. */
export async function installPart(
  hosts: Hosts,
  host: string,
  part: keyof typeof PARTS,
  packages: Packages,
): Promise<void> {
  const files = packageFiles(packages, PARTS[part]);
  await hosts.run(host, ["dpkg", "--no-triggers", "--force-confold,unsafe-io", "--install", ...files], {
    deadlineMs: INSTALL_WITHIN_MS,
  });
}

async function restart(hosts: Hosts, host: string, ...units: readonly string[]): Promise<void> {
  await hosts.run(host, ["systemctl", "daemon-reload"]);
  await hosts.run(host, ["systemctl", "enable", "--quiet", ...units]);
  await hosts.run(host, ["systemctl", "restart", ...units], { deadlineMs: INSTALL_WITHIN_MS });
}
