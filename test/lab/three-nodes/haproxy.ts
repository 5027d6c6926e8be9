/** Debian's HAProxy on the proxy's host, with the check intervals of Patroni's sample configuration. */
import type { Hosts } from "../hosts.ts";
import { PROXY } from "./database.ts";

export interface Backend {
  readonly name: string;
  /** Where HAProxy listens. */
  readonly port: number;
  readonly check: string;
  /** What follows each server's address. */
  readonly server: string;
}

export async function startHaproxy(
  hosts: Hosts,
  nodes: readonly string[],
  backends: readonly Backend[],
): Promise<void> {
  const sections = backends.map(
    ({ name, port, check, server }) => `listen ${name}
  bind *:${port}
  balance roundrobin
  ${check}
  default-server inter 3s fall 3 rise 2 on-marked-down shutdown-sessions
${nodes.map((node) => `  server ${node} ${hosts.address(node)}${server}\n`).join("")}`,
  );
  await hosts.write(
    PROXY,
    "/etc/haproxy/haproxy.cfg",
    `global
  maxconn 200
  stats socket /run/haproxy/admin.sock mode 660 level admin
  user haproxy
  group haproxy
defaults
  mode tcp
  retries 2
  timeout client 30m
  timeout connect 4s
  timeout server 30m
  timeout check 5s
${sections.join("")}`,
  );
  await hosts.run(PROXY, ["sh", "-ec", "mkdir -p /run/haproxy; systemctl enable haproxy; systemctl restart haproxy"]);
}

/** BACKEND/SERVER of those that are drained, as HAProxy itself says. */
export async function listDrained(hosts: Hosts): Promise<string[]> {
  const ask = `import socket
s = socket.socket(socket.AF_UNIX); s.connect("/run/haproxy/admin.sock"); s.send(b"show servers state\\n"); print(s.makefile().read())`;
  const rows = (await hosts.run(PROXY, ["python3", "-c", ask])).split("\n").map((line) => line.split(" "));
  return rows.filter((row) => row[6] === "8").map((row) => `${row[1]}/${row[3]}`);
}
