/** Edits a host's agent.yaml by its keys, so that a test need not know in which style an earlier one has written it. */
import { parse, stringify } from "yaml";
import type { Hosts } from "./hosts.ts";

const AGENT_CONFIG = "/etc/muster/agent.yaml";
const RESTART_WITHIN_MS = 120_000;

/** Replaces these top-level keys, and restarts the agent. */
export async function configureAgent(hosts: Hosts, host: string, keys: object): Promise<void> {
  const before = parse(await hosts.run(host, ["cat", AGENT_CONFIG]));
  await hosts.write(host, AGENT_CONFIG, stringify({ ...before, ...keys }));
  await hosts.run(host, ["systemctl", "restart", "muster-agent"], { deadlineMs: RESTART_WITHIN_MS });
}
