/** Consul's voters, as Consul itself lists them, and the remedy for a start that lacks one. */
import type { Hosts } from "../hosts.ts";
import { until } from "../until.ts";
import { CONSUL } from "./configuration.ts";
import type { Engine, Host } from "./hosts.ts";

const CHANGED_WITHIN_MS = 180_000;

export async function awaitVoters(hosts: Hosts, asked: Host, voters: readonly Host[]): Promise<void> {
  await until(`Consul's voters are ${voters.join(", ")}`, CHANGED_WITHIN_MS, async () => {
    const { stdout } = await hosts.exec(asked, [CONSUL, "operator", "raft", "list-peers", "-stale"]);
    const rows = stdout.split("\n").filter((row) => / true /.test(row));
    return (
      rows.length === voters.length &&
      voters.every((host) => rows.some((row) => row.includes(`${hosts.address(host)}:`)))
    );
  });
}

/** What the pause advises: Consul runs alone on the stopped engine until all servers vote again. */
export async function lendVote(hosts: Hosts, stopped: Engine): Promise<void> {
  const consul = [CONSUL, "agent", "-config-file", "/opt/atscale/conf/consul.json"];
  await hosts.run(stopped, ["systemd-run", "--collect", "--unit=consul-alone", "--uid=atscale", ...consul]);
  try {
    await awaitVoters(hosts, "at-coord", ["at-coord", "at-eng1", "at-eng2"]);
  } finally {
    await hosts.run(stopped, ["systemctl", "stop", "consul-alone"], { deadlineMs: CHANGED_WITHIN_MS });
  }
}
