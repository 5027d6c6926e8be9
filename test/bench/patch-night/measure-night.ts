/** Prepares the hosts for patch nights, and measures one. Nothing that Muster or a playbook reports enters the result. */
import { loadavg } from "node:os";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import type { Hosts } from "../../lab/hosts.ts";
import { untilPresent } from "../../lab/install-muster.ts";
import { awaitGreen } from "../../lab/patch-outage.ts";
import { ADMIN } from "../../lab/three-nodes/database.ts";
import { installContenders } from "../outage/contenders.ts";
import { findLongestGap } from "../outage/samples.ts";
import { runContender } from "./contenders.ts";
import type { Mirror } from "./mirror.ts";
import {
  type Conditions,
  type Contender,
  findFaults,
  type HostRecord,
  listDownAt,
  type Night,
  sumDowntimes,
} from "./nights.ts";
import type { Site } from "./sites.ts";
import { watchNodes } from "./watch-nodes.ts";

const UPDATES = ["bash", join(import.meta.dirname, "updates.sh")];
const AGENT_CONFIG = "/etc/muster/agent.yaml";
/** The lines of docs/guides/patch-night.md. */
const PATCHING = {
  patch: ["/usr/lib/muster/patch-apt", "upgrade"],
  hasUpdates: ["/usr/lib/muster/patch-apt", "has-updates"],
  rebootNeeded: ["/usr/lib/muster/patch-apt", "reboot-needed"],
  reboot: ["/usr/bin/systemctl", "reboot"],
};
const SLOW_BOOT = "slow-boot.service";
/** Each boot adds a line. */
const BOOTS = "/root/boots";
const LONG = { deadlineMs: 5 * 60_000 };

/** A lab host boots in a second, so each boot waits `rebootSeconds` before any service starts, until the result is disposed of. */
export async function prepareHosts(hosts: Hosts, site: Site, rebootSeconds: number): Promise<AsyncDisposable> {
  const unit = `[Unit]
DefaultDependencies=no
Before=sysinit.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -c 'echo boot >>${BOOTS}; sleep ${rebootSeconds}'
[Install]
WantedBy=sysinit.target
`;
  await installContenders(hosts, site);
  for (const host of site.nodes) {
    const before = parse(await hosts.run(host, ["cat", AGENT_CONFIG]));
    await hosts.write(host, AGENT_CONFIG, stringify({ ...before, patching: PATCHING }));
    await hosts.write(host, `/etc/systemd/system/${SLOW_BOOT}`, unit);
    await hosts.run(host, ["systemctl", "enable", "--quiet", SLOW_BOOT], LONG);
  }
  // A host that a failed night has left off must not hide that failure.
  const disable = (host: string): Promise<unknown> => hosts.exec(host, ["systemctl", "disable", SLOW_BOOT], LONG);
  return { [Symbol.asyncDispose]: async () => void (await Promise.all(site.nodes.map(disable))) };
}

/** Throws if the contender fails, loses a write, or leaves a host without its updates or its reboot. */
export async function measureNight(
  hosts: Hosts,
  site: Site,
  mirror: Mirror,
  contender: Contender,
  conditions: Conditions,
): Promise<Night> {
  const ended = new AbortController();
  const watched = watchNodes(hosts, site, ended.signal);
  const beganMs = Date.now();
  const patched = await runContender(hosts, site, contender, conditions).finally(() => ended.abort());
  const [endedMs, load = 0] = [Date.now(), loadavg()[0]];

  const downtimes = await watched;
  const records = await Promise.all(site.nodes.map((host) => readRecord(hosts, host)));
  const rules = { watched: site.health.hosts, hasOutage: site.hasOutage, boots: conditions.rebootSeconds > 0 ? 1 : 0 };
  const faults = findFaults(records, downtimes, rules);
  if (faults.length > 0) throw new Error(`${contender}: ${faults.join("; ")}\n${patched.output}`);
  const gapMs = findLongestGap(await site.judge(hosts, beganMs), beganMs, endedMs);
  const sent = mirror.transfers.filter(({ atMs }) => atMs >= beganMs);
  const sentWhileDown = sent.filter(({ atMs }) => listDownAt(downtimes, atMs).length > 0);
  const [bytes = 0, bytesWhileDown = 0] = [sent, sentWhileDown].map((all) =>
    all.reduce((sum, one) => sum + one.bytes, 0),
  );
  if (bytes < site.nodes.length * conditions.megabytes * 1e6)
    throw new Error(`${contender} has downloaded only ${bytes} bytes, so some updates came from a cache`);
  return {
    ...{ product: site.product, ...conditions, contender, beganMs, load, totalMs: endedMs - beganMs },
    ...{ downMs: sumDowntimes(downtimes), gapMs, bytesWhileDown, downtimes, records, ...patched },
  };
}

/** Undoes the updates, and waits until the cluster is healthy. The agents restart, so that they keep nothing from the night before. */
export async function resetSite(hosts: Hosts, site: Site, { url }: Mirror): Promise<void> {
  const { cluster, nodes } = site;
  const resetHost = async (host: string): Promise<void> => {
    await hosts.run(host, [...UPDATES, "reset", url], LONG);
    await hosts.write(host, BOOTS, "");
    await hosts.run(host, ["systemctl", "restart", "muster-agent"], LONG);
    // Opens the connection that a playbook will use.
    await hosts.run(ADMIN, ["ssh", host, "true"], LONG);
  };
  await Promise.all(nodes.map(resetHost));
  await untilPresent(hosts, ADMIN, nodes);
  await site.restore(hosts);
  await awaitGreen({ hosts, admin: ADMIN, cluster, nodes });
}

async function readRecord(hosts: Hosts, host: string): Promise<HostRecord> {
  const readLines = async (...argv: string[]): Promise<string[]> =>
    (await hosts.run(host, argv, LONG)).split("\n").filter(Boolean);
  const configuredMs = (await readLines(...UPDATES, "verify")).map(Number);
  return { host, configuredMs, boots: (await readLines("cat", BOOTS)).length };
}
