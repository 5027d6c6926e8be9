/**
 * One `ipmi_sim` for each host. They run on a host that never loses power, and really switch the lab's hosts.
 */
import type { Hosts } from "../hosts.ts";

/** Runs the BMCs and NUT, and no part of Muster. */
export const RACK = "rack";
export const BMC_PACKAGES = ["fence-agents", "ipmitool", "openipmi"];
export const BMC_LOGIN = { username: "muster", password: "bmc-s3cret" };
const FIRST_PORT = 6230;
/** Written by boot-nodes.sh. */
const POWER_LOG = "/run/lab/power.log";

/** Arguments: the host, then ipmi_sim's request. */
const CHASSIS = `#!/bin/sh
case "$2 $3 $4" in
  "get power ") grep " $1 " ${POWER_LOG} | tail -n 1 | grep -q ' off$' && echo power:0 || echo power:1 ;;
  "set power 1") echo "on $1" >/run/lab/outlets ;;
  "set power 0") echo "off $1" >/run/lab/outlets ;;
  *) exit 1 ;;
esac
`;
const BOARD = "mc_setbmc 0x20\nmc_add 0x20 0 no-device-sdrs 1 1 0 0x9f 1 1\nmc_enable 0x20\n";

export const findBmcPort = (hosts: Hosts, host: string): number => FIRST_PORT + hosts.nodes.indexOf(host);

const formatSettings = (hosts: Hosts, host: string) => `name "${host}"
set_working_mc 0x20
startlan 1
  addr ${hosts.address(RACK)} ${findBmcPort(hosts, host)}
  priv_limit admin
  allowed_auths_admin md5
  guid ${String(findBmcPort(hosts, host)).padStart(32, "0")}
endlan
chassis_control "/etc/bmc/chassis ${host}"
user 2 true "${BMC_LOGIN.username}" "${BMC_LOGIN.password}" admin 10 md5
`;

export async function startBmcs(hosts: Hosts, switched: readonly string[]): Promise<void> {
  await hosts.serveOutlets();
  await hosts.write(RACK, "/etc/bmc/chassis", CHASSIS, "755");
  await hosts.write(RACK, "/etc/bmc/board", BOARD);
  const unit = "[Service]\nExecStart=ipmi_sim -n -c /etc/bmc/%i.conf -f /etc/bmc/board -s /tmp\n";
  await hosts.write(RACK, "/etc/systemd/system/bmc@.service", unit);
  for (const host of switched) await hosts.write(RACK, `/etc/bmc/${host}.conf`, formatSettings(hosts, host));
  await hosts.run(RACK, ["systemctl", "restart", ...switched.map((host) => `bmc@${host}`)]);
}

interface PowerEvent {
  readonly atMs: number;
  readonly host: string;
  /** `cut` precedes the `off` of a host that did not shut down. */
  readonly event: "on" | "off" | "cut";
}

export async function readPowerEvents(hosts: Hosts, sinceMs = 0): Promise<PowerEvent[]> {
  return (await hosts.run(RACK, ["cat", POWER_LOG]))
    .split("\n")
    .map((line) => line.split(" "))
    .map(([seconds, host, event]) => ({ atMs: Number(seconds) * 1000, host, event }) as PowerEvent)
    .filter(({ atMs }) => atMs >= sinceMs);
}

export async function listHostsOff(hosts: Hosts): Promise<string[]> {
  const events = await readPowerEvents(hosts);
  return hosts.nodes.filter((name) => events.findLast(({ host }) => host === name)?.event === "off");
}
