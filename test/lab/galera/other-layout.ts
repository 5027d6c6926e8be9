/**
 * MariaDB as roles for several instances set it up: other data, ports and names, and only the host's address. The first host runs an instance of
 * the packaged template, with a group suffix. The others have a unit, a user and an option file of their own. Debian's unit stays installed.
 */
import type { Hosts } from "../hosts.ts";
import type { Variant } from "../variant.ts";
import { formatConfiguration, NODES } from "./configuration.ts";

const PORT = 13306;
const GALERA_PORT = 14567;
const OTHER_DATA = "/srv/shop/data";
const SOCKET = "/srv/shop/shop.sock";
const FILE = "/etc/shop/server.cnf";
const CLIENT = `[client]\nsocket = ${SOCKET}\n`;

export const otherUnit = (host: string): string => (host === "gal-1" ? "mariadb@shop" : "shop-db");

const UNIT = `[Service]
Type=notify
User=shop
ExecStart=/bin/sh -c "exec /usr/sbin/mariadbd --defaults-file=${FILE} \\
  $_WSREP_NEW_CLUSTER $$(/usr/bin/galera_recovery --defaults-file=${FILE})"
SendSIGKILL=no
TimeoutSec=900
[Install]
WantedBy=multi-user.target
`;

export async function installOtherLayout(hosts: Hosts, host: string, variant: Variant): Promise<void> {
  const isInstance = otherUnit(host).includes("@");
  const address = hosts.address(host);
  const own = `datadir = ${OTHER_DATA}
socket = ${SOCKET}
pid-file = /srv/shop/shop.pid
log-error = /srv/shop/server.log
port = ${PORT}
bind-address = ${address}
skip-name-resolve
wsrep_node_name = shop${NODES.indexOf(host)}
wsrep_node_address = ${address}:${GALERA_PORT}
wsrep_sst_receive_address = ${address}:14444
wsrep_cluster_address = gcomm://${NODES.map((node) => `${hosts.address(node)}:${GALERA_PORT}`).join(",")}
`;
  const group = isInstance ? "[mariadb.shop]" : "[mysqld]";
  const settings = `${formatConfiguration(hosts, variant).replace("[galera]", group)}${group}\n${own}`;
  const user = isInstance ? "mysql" : "shop";
  const prepare = [
    "useradd --system --user-group --groups mysql shop",
    "mkdir -p /etc/shop /srv/shop /etc/systemd/system/mariadb@shop.service.d",
    `cp -a /var/lib/mysql ${OTHER_DATA}`,
    `chown -R ${user}: /srv/shop`,
  ];
  await hosts.run(host, ["sh", "-ec", prepare.join("\n")], { deadlineMs: 120_000 });
  await hosts.write(host, isInstance ? "/etc/mysql/mariadb.conf.d/90-shop.cnf" : FILE, settings);
  await hosts.write(host, "/root/.my.cnf", CLIENT, "600");
  // Debian's check after a start knows only the default instance.
  if (isInstance)
    await hosts.write(host, "/etc/systemd/system/mariadb@shop.service.d/site.conf", "[Service]\nExecStartPost=\n");
  else await hosts.write(host, "/etc/systemd/system/shop-db.service", UNIT);
  await hosts.run(host, ["systemctl", "daemon-reload"]);
}

export async function startOtherLayout(hosts: Hosts, limit: { deadlineMs: number }): Promise<void> {
  const found = "systemctl set-environment _WSREP_NEW_CLUSTER=--wsrep-new-cluster; systemctl start shop-db";
  await hosts.run("gal-3", ["sh", "-ec", `${found}; systemctl unset-environment _WSREP_NEW_CLUSTER`], limit);
  // MariaDB 10.11.19 was seen Synced after its first state transfer while its unit stayed activating.
  const join = 'timeout 40 systemctl start "$1" || { systemctl stop "$1"; timeout 60 systemctl start "$1"; }';
  for (const host of ["gal-2", "gal-1"]) await hosts.run(host, ["sh", "-c", join, "sh", otherUnit(host)], limit);
}

/** As roles that secure an installation do. */
export async function requireRootPassword(hosts: Hosts): Promise<void> {
  await hosts.run("gal-1", ["mariadb", "-e", "alter user root@localhost identified by 'of-root'"]);
  for (const host of NODES) await hosts.write(host, "/root/.my.cnf", `${CLIENT}password = of-root\n`, "600");
}
