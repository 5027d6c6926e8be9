/** The ways to patch a cluster. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Hosts } from "../../lab/hosts.ts";
import { ADMIN } from "../../lab/three-nodes/database.ts";
import { formatPlaybook } from "../outage/contenders.ts";
import type { Conditions, Contender, FloorParts } from "./nights.ts";
import type { Site } from "./sites.ts";

/** The lab's hosts see the repository under the same path. */
const HERE = import.meta.dirname;
const WITHIN = { deadlineMs: 40 * 60_000 };
const BOOT_POLL_MS = 100;

export interface Patched {
  readonly output: string;
  readonly parts?: FloorParts;
}

/** Throws unless the contender reports success. */
export async function runContender(
  hosts: Hosts,
  site: Site,
  contender: Contender,
  conditions: Conditions,
): Promise<Patched> {
  if (contender === "floor") return { output: "", parts: await runFloor(hosts, site, conditions) };
  const { cluster, hasOutage, nodes, product } = site;
  const variables = { step: formatStep(site).join(" "), uptime_seconds: conditions.uptimeSeconds };
  const playbook = [...formatPlaybook(`${HERE}/${product}/${contender}.yaml`), "-e", JSON.stringify(variables)];
  const muster = ["muster", "patch", cluster, ...(hasOutage ? ["--outage", cluster] : []), "--yes"];
  const commands = { usual: playbook, best: playbook, muster, parallel: [...muster, "--parallel", `${nodes.length}`] };
  const { exitCode, stdout, stderr } = await hosts.exec(ADMIN, commands[contender], WITHIN);
  const output = `${stdout}\n${stderr}`;
  if (exitCode !== 0) throw new Error(`${commands[contender].join(" ")} exited with ${exitCode}:\n${output}`);
  return { output };
}

const formatStep = ({ product }: Site): string[] => ["bash", `${HERE}/steps.sh`, product];

/** Stops, installs, reboots and starts, with the updates already on the hosts. It has no ssh, no switchover and no checks. */
async function runFloor(hosts: Hosts, site: Site, { rebootSeconds, uptimeSeconds }: Conditions): Promise<FloorParts> {
  const runStep = (on: readonly string[], ...step: string[]): Promise<unknown> =>
    Promise.all(on.map((host) => hosts.run(host, [...formatStep(site), ...step], WITHIN)));
  const reboot = async (host: string): Promise<void> => {
    const deadlineMs = Date.now() + WITHIN.deadlineMs;
    // The shutdown may end systemctl too.
    await hosts.exec(host, ["systemctl", "reboot"]);
    await sleep(rebootSeconds * 1000);
    while ((await hosts.exec(host, [...formatStep(site), "has_booted"])).exitCode !== 0) {
      if (Date.now() > deadlineMs) throw new Error(`${host} has not booted`);
      await sleep(BOOT_POLL_MS);
    }
  };
  const parts = { stop: 0, install: 0, reboot: 0, start: 0 };
  const time = async (part: keyof FloorParts, work: () => Promise<unknown>): Promise<void> => {
    const beganMs = Date.now();
    await work();
    parts[part] += Date.now() - beganMs;
  };
  await runStep(site.nodes, "download");
  for (const { stops, starts } of await site.listBatches(hosts)) {
    for (const host of stops) await time("stop", () => runStep([host], "stop_node"));
    await time("install", () => runStep(stops, "install_updates"));
    if (rebootSeconds > 0) await time("reboot", () => Promise.all(stops.map(reboot)));
    for (const together of starts) await time("start", () => runStep(together, "start_node", `${uptimeSeconds}`));
  }
  return parts;
}
