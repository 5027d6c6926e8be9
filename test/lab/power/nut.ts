/**
 * Debian's NUT on the rack: `dummy-ups`, `upsd` and a primary `upsmon`, whose shutdown command only writes a file.
 * What docs/power.md prescribes is read from that page.
 */
import { readFileSync } from "node:fs";
import type { Hosts } from "../hosts.ts";
import { until } from "../until.ts";
import { RACK } from "./bmcs.ts";

export const NUT_PACKAGES = ["nut-server", "nut-client"];
export const UPS = { name: "ups", username: "muster", password: "nut-s3cret" };
const SHUTDOWN_FILE = "/run/primary-shut-down";
const SERVED_WITHIN_MS = 60_000;

export interface Battery {
  readonly status: string;
  readonly charge: number;
  /** In seconds. */
  readonly runtime: number;
}
export const CHARGED: Battery = { status: "OL", charge: 100, runtime: 3600 };

/** The manual's example that contains `words`. */
export function readExample(language: string, words: string): string {
  const page = readFileSync(new URL("../../../docs/power.md", import.meta.url), "utf8");
  const example = page.split("```").find((part) => part.startsWith(`${language}\n`) && part.includes(words));
  if (!example) throw new Error(`docs/power.md has no example with ${words}`);
  return example.slice(language.length + 1).replace("CHOOSE-ONE", UPS.password);
}

export async function startSecondary(hosts: Hosts, host: string): Promise<void> {
  await hosts.write(host, "/etc/nut/nut.conf", "MODE=netclient\n");
  await hosts.write(host, "/etc/nut/upsmon.conf", readExample("ini", "SHUTDOWNCMD"));
  await hosts.run(host, ["sh", "-c", "systemctl enable nut.target nut-monitor && systemctl restart nut-monitor"]);
}

const listFiles = (hosts: Hosts) => ({
  "nut.conf": "MODE=netserver\n",
  "ups.conf": `pollinterval = 1\n[${UPS.name}]\ndriver = dummy-ups\nport = battery.seq\n`,
  "upsd.conf": `LISTEN ${hosts.address(RACK)}\n`,
  "upsd.users": `[primary]\npassword = primary\nupsmon primary\n${readExample("ini", "[muster]")}`,
  "upsmon.conf": `MONITOR ${UPS.name}@${RACK} 1 primary primary primary
SHUTDOWNCMD "date +%s%3N >${SHUTDOWN_FILE}"
POWERDOWNFLAG /run/killpower
${readExample("ini", "HOSTSYNC")}`,
});

/** As after a boot of the primary: a forced shutdown is cleared. */
export async function restartNut(hosts: Hosts, battery = CHARGED): Promise<void> {
  await hosts.run(RACK, ["systemctl", "stop", "nut-monitor", "nut-server"]);
  await hosts.run(RACK, ["rm", "-f", SHUTDOWN_FILE, "/run/killpower"]);
  for (const [name, text] of Object.entries(listFiles(hosts))) await hosts.write(RACK, `/etc/nut/${name}`, text);
  await writeBattery(hosts, battery);
  await hosts.run(RACK, ["systemctl", "restart", `nut-driver@${UPS.name}`]);
  await hosts.run(RACK, ["systemctl", "start", "nut-server"]);
  await setBattery(hosts, battery);
  await hosts.run(RACK, ["systemctl", "start", "nut-monitor"]);
}

/** Resolves once upsd serves the values. */
export async function setBattery(hosts: Hosts, battery: Battery): Promise<void> {
  const lines = await writeBattery(hosts, battery);
  await until(`upsd reports ${battery.status}`, SERVED_WITHIN_MS, async () => {
    const { stdout } = await hosts.exec(RACK, ["upsc", `${UPS.name}@${RACK}`]);
    return lines.every((line) => stdout.replace("FSD ", "").split("\n").includes(line));
  });
}

async function writeBattery(hosts: Hosts, { status, charge, runtime }: Battery): Promise<string[]> {
  const lines = [`battery.charge: ${charge}`, `battery.runtime: ${runtime}`, `ups.status: ${status}`];
  await hosts.write(RACK, "/etc/nut/battery.seq", `${lines.join("\n")}\n`);
  return lines;
}

/** When the primary ran its shutdown command, after which a real UPS cuts the power. Null if it has not. */
export async function readShutdownMs(hosts: Hosts): Promise<number | null> {
  return Number((await hosts.exec(RACK, ["cat", SHUTDOWN_FILE])).stdout) || null;
}

/** The host of each login, sorted. */
export async function listLogins(hosts: Hosts): Promise<string[]> {
  const addresses = (await hosts.exec(RACK, ["upsc", "-c", `${UPS.name}@${RACK}`])).stdout.split("\n");
  return addresses.flatMap((address) => hosts.nodes.filter((host) => hosts.address(host) === address)).sort();
}
