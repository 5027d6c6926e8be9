/**
 * Gives Muster its power settings, as docs/power.md describes.
 */
import { readlink } from "node:fs/promises";
import { expect } from "vitest";
import { parse, stringify } from "yaml";
import type { Hosts } from "../hosts.ts";
import { LONG } from "../patroni/database.ts";
import { ADMIN } from "../three-nodes/database.ts";
import { LIMIT } from "../three-nodes/patching.ts";
import { muster } from "../three-nodes/shared-cluster.ts";
import { until } from "../until.ts";
import { BMC_LOGIN, findBmcPort, RACK } from "./bmcs.ts";
import { readExample } from "./nut.ts";

export const STAGGER_MS = 4_000;
export const BMC_PASSWORD_FILE = "/etc/muster/bmc-password";

export async function configurePower(hosts: Hosts, switched: readonly string[], more: object = {}): Promise<void> {
  await Promise.all(switched.map((host) => allowPowerOff(hosts, host)));
  await writeSecret(hosts, BMC_PASSWORD_FILE, BMC_LOGIN.password);
  const describeDevice = (host: string) => ({
    agent: "/usr/sbin/fence_ipmilan",
    options: { ip: RACK, ipport: findBmcPort(hosts, host), username: BMC_LOGIN.username, lanplus: 1, cipher: 3 },
    secretFiles: { password: BMC_PASSWORD_FILE },
  });
  const devices = Object.fromEntries(switched.map((host) => [host, describeDevice(host)]));
  await changeSettings(hosts, ADMIN, "controller", { power: { stagger: `${STAGGER_MS}ms`, devices }, ...more });
}

export async function allowPowerOff(hosts: Hosts, host: string, more: object = {}): Promise<void> {
  // Outside a pid namespace of its own, the command would switch this machine off.
  expect(await hosts.run(host, ["readlink", "/proc/1/ns/pid"])).not.toBe(await readlink("/proc/self/ns/pid"));
  await changeSettings(hosts, host, "agent", {
    power: { ...parse(readExample("yaml", "powerOff: [")).power, ...more },
  });
}

export async function writeSecret(hosts: Hosts, path: string, secret: string): Promise<void> {
  await hosts.write(ADMIN, path, `${secret}\n`, "640");
  await hosts.run(ADMIN, ["chown", "root:muster", path]);
}

async function changeSettings(hosts: Hosts, host: string, part: string, changes: object): Promise<void> {
  const path = `/etc/muster/${part}.yaml`;
  const before = await hosts.run(host, ["cat", path]);
  const after = stringify({ ...parse(before), ...changes });
  if (after.trim() === before) return;
  await hosts.write(host, path, after);
  await hosts.run(host, ["systemctl", "restart", `muster-${part}`], LONG);
}

/** Returns what Muster printed. */
export async function expectExit(hosts: Hosts, code: number, line: string): Promise<string> {
  const { exitCode, stdout, stderr } = await muster(hosts, line, LIMIT.timeout);
  console.log(`$ muster ${line}\n${stdout}\n${stderr}`);
  expect(exitCode, `muster ${line}`).toBe(code);
  return `${stdout}\n${stderr}`;
}

export const waitUntilWhole = (hosts: Hosts): Promise<true> =>
  until("Muster sees every cluster up", LONG.deadlineMs, async () => {
    const { clusters } = JSON.parse((await muster(hosts, "status -o json")).stdout || "{}");
    return Array.isArray(clusters) && clusters.length > 0 && clusters.every(({ state }) => state === "up");
  });
