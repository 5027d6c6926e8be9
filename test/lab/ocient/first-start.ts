/**
 * Turns booted hosts into a running Ocient system, in the order of the vendor's page.
 */
import type { Hosts } from "../hosts.ts";
import { beginSimulator, SHARED } from "../stand-in/begin.ts";
import { until } from "../until.ts";
import { CLUSTER, HOSTS, type Host, ROLES } from "./hosts.ts";

const READY_WITHIN_MS = 120_000;
/** The model's clock against ours: a node is ready after some seconds, as short as lets every state be seen. */
const SPEED = 3;
/** The hosts' systemd has the limit, not the model. */
const NO_LIMIT_SECONDS = 7 * 24 * 3600;

export async function startFirstTime(hosts: Hosts): Promise<void> {
  const nodes = Object.fromEntries(HOSTS.map((host) => [host, { roles: ROLES[host], address: hosts.address(host) }]));
  const model = { cluster: CLUSTER, nodes, start: "stopped", speed: SPEED, stopTimeoutSeconds: NO_LIMIT_SECONDS };
  await beginSimulator(hosts, new URL("simulator.ts", import.meta.url), model);
  await Promise.all(HOSTS.map((host) => hosts.run(host, ["sh", "-ec", LINKS, "sh", `${SHARED}/hosts/${host}`])));
  for (const group of [having("administrator"), having("foundation"), having("loader")]) {
    await Promise.all(group.map((host) => hosts.run(host, ["systemctl", "start", "rolehostd"])));
    await Promise.all(group.map((host) => untilReady(hosts, host)));
  }
  await Promise.all(having("loader").map((host) => hosts.run(host, ["systemctl", "start", "lat"])));
}

/** The simulator writes the logs and answers the vendor's command line. */
const LINKS = `ln -s "$1/usr/local/bin/pyocient" /usr/local/bin/pyocient
mkdir -p /var/opt && ln -s "$1/var/opt/ocient" /var/opt/ocient
# The unit ignores SIGTERM, which would make every shutdown take 90 s.
mkdir /etc/systemd/system/host.service.d
printf '[Service]\\nKillSignal=SIGKILL\\n' >/etc/systemd/system/host.service.d/stop.conf
systemctl enable --quiet --now host
systemctl enable --quiet rolehostd`;

const having = (role: string) => HOSTS.filter((host) => ROLES[host].some((each) => each === role));

function untilReady(hosts: Hosts, host: Host): Promise<unknown> {
  return until(`${host} has started`, READY_WITHIN_MS, async () => {
    const log = await hosts.run(host, ["tail", "-n", "2", "/var/opt/ocient/rolehostd.log"]);
    return log.includes("accepting work");
  });
}
