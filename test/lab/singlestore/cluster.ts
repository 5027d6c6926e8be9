/**
 * A SingleStore cluster on four hosts: the vendor's tools and memsqld are programs there that do what a simulator on a fifth says.
 */
import type { LabCluster } from "../clusters.ts";
import type { Hosts } from "../hosts.ts";
import { installMuster } from "../install-muster.ts";
import { beginSimulator, SHARED, SIMULATOR } from "../stand-in/begin.ts";
import { standIn } from "../stand-in/image.ts";
import { makeWhole } from "../stand-in/make-whole.ts";
import { until } from "../until.ts";
import type { Variant } from "../variant.ts";
import { CLUSTER, HOSTS, model, ROLES } from "./model.ts";

const ADMIN = "db-admin";
const FILE = `cluster: ${CLUSTER}
product: singlestore
nodes:
${HOSTS.map((host) => `  ${host}: { roles: [${ROLES[host]}] }\n`).join("")}`;
const UP_WITHIN_MS = 120_000;

export const singlestore: LabCluster = {
  says: "SingleStore, simulated: its tools and memsqld are programs on the hosts",
  nodes: [...HOSTS, ADMIN, SIMULATOR],
  domain: "corp.example",
  image: standIn,
  start: startFirstTime,
  installMuster: (hosts, clone) =>
    installMuster(hosts, clone, { admin: ADMIN, members: HOSTS, cluster: CLUSTER, file: FILE }),
  makeWhole: (hosts) => makeWhole(hosts, CLUSTER, HOSTS),
  tests: "test/lab/singlestore",
  tryThis: [`muster status ${CLUSTER}`, `muster plan stop ${CLUSTER}`],
  admin: ADMIN,
};

/** The model begins with every node up: its programs start as soon as their hosts have reported. */
async function startFirstTime(hosts: Hosts, { layout }: Variant): Promise<void> {
  const world = { ...model(hosts.address), ...(layout && { procedure: "roll" }) };
  await beginSimulator(hosts, new URL("simulator.ts", import.meta.url), world);
  await Promise.all(HOSTS.map((host) => hosts.write(host, "/usr/bin/memsqlctl", wrapNodeTool(host), "755")));
  await Promise.all(HOSTS.map((host) => hosts.run(host, ["sh", "-ec", TOOLS, "sh", `${SHARED}/hosts/${host}`])));
  await until("memsqld runs on every host", UP_WITHIN_MS, async () => {
    const found = await Promise.all(HOSTS.map((host) => hosts.exec(host, ["pgrep", "-x", "memsqld"])));
    return found.every(({ exitCode }) => exitCode === 0);
  });
}

/** While start-node runs, it has a child that begins the node's programs. */
const wrapNodeTool = (host: string): string => `#!/bin/sh
tool=${SHARED}/hosts/${host}/usr/bin/memsqlctl
[ "$1" = start-node ] || exec "$tool" "$@"
starter=$(PART=starter PART_KEY=starter /usr/lib/stand-in/host &)
trap 'kill "$starter"' EXIT
"$tool" "$@"
`;

const TOOLS = `ln -s "$1/usr/bin/sdb-admin" "$1/usr/bin/memsql-admin" /usr/bin/
chown -R memsql "$1/var/lib/memsql"
# The unit ignores SIGTERM, which would make every shutdown take 90 s.
mkdir /etc/systemd/system/host.service.d
printf '[Service]\\nKillSignal=SIGKILL\\n' >/etc/systemd/system/host.service.d/stop.conf
systemctl enable --quiet --now host`;
