/** Configures muster-nats on this host as a member of the group. systemd/nats/run-nats-server reads what is written here. */
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { dirname, join } from "node:path";
import type { ControllerConfig } from "../../../shared/config/controller.ts";
import { isLoopback } from "../../../shared/config/endpoint.ts";
import type { TlsConfig } from "../../../shared/config/parts.ts";
import { hasJoined } from "../../../shared/identity/nats-servers.ts";
import { joinedFiles } from "../../../shared/identity/own-certificates.ts";
import { replaceFileSync } from "../../../shared/replace-file.ts";
import { describeError } from "../../../shared/text.ts";
import { signalNats } from "../../access/nats-users-file.ts";
import { type Group, NATS_PORTS } from "./site-record.ts";

export type LocalNats = "serving" | "unused" | "stopped" | "external";

/**
 * The settings that keep the server from running. A server outside the group must not listen: an agent that reached it would report to
 * nobody.
 */
const UNUSED = "# unused\n";
const PORTS_OPEN_MS = 10_000;
const CONNECT_WITHIN_MS = 3_000;

export const locateGroupSettings = (state: string): string => join(state, "nats-group.conf");

/** Whether two names mean the same host. They match with or without their domain. */
export const isSameHost = (one: string, other: string): boolean =>
  `${other}.`.startsWith(`${one}.`) || one.startsWith(`${other}.`);

export const readServerHost = (server: string): string => server.replace(/^.*[/@]/, "").replace(/:\d+$/, "");

/** Writes the settings. Kills a NATS server that runs with different settings, so that systemd starts it again with these. */
export function configureLocalNats(config: ControllerConfig, group: Group | null): LocalNats {
  const { name, state, nats, natsUsers } = config;
  const file = locateGroupSettings(state);
  const wanted = chooseSettings(config, group);
  if ((readIfPresent(file) ?? "") !== wanted) replaceFileSync(file, wanted);
  const running = readIfPresent(join(dirname(natsUsers.pidFile), "group.conf"));
  if (running !== null && running !== wanted) signalNats(natsUsers.pidFile, "SIGKILL");
  if (nats.servers?.map(readServerHost).every((host) => !isLoopback(host) && !isSameHost(host, name)))
    return "external";
  if (running !== wanted) return "stopped";
  return wanted === UNUSED ? "unused" : "serving";
}

function chooseSettings({ name, state, tls, nats }: ControllerConfig, group: Group | null): string {
  if (group?.controllers.includes(name)) return formatGroupSettings(name, group, tls ?? joinedFiles(state));
  return group || (hasJoined(state) && !nats.servers) ? UNUSED : "";
}

/**
 * Returns the NATS settings for a member of the group. Without `verify_cert_and_check_known_urls`, any member of the fleet could join as a
 * server, past all permissions. Pure.
 */
export function formatGroupSettings(name: string, { id, controllers }: Group, { ca, cert, key }: TlsConfig): string {
  const head = `# group ${id}\n# Written by muster-controller: changes are overwritten.\nserver_name: "${name}-${id}"\n`;
  if (controllers.length === 1) return `${head}cluster {}\n`;
  return `${head}cluster {
  name: "muster-${id}"
  listen: "0.0.0.0:${NATS_PORTS.routes}"
  advertise: "${name}:${NATS_PORTS.routes}"
  no_advertise: true
  routes: ${JSON.stringify(controllers.map((host) => `nats://${host}:${NATS_PORTS.routes}`))}
  tls {
    cert_file: ${JSON.stringify(cert)}
    key_file: ${JSON.stringify(key)}
    ca_file: ${JSON.stringify(ca)}
    verify_cert_and_check_known_urls: true
    timeout: 10
  }
}
`;
}

/** Listens on the NATS ports for some seconds, so that the other controllers can test the firewall. A port in use is left alone. */
export async function openPorts(nats: LocalNats): Promise<void> {
  for (const port of nats === "unused" ? Object.values(NATS_PORTS) : [NATS_PORTS.routes]) {
    const server = createServer((socket) => socket.destroy());
    server.listen({ port, signal: AbortSignal.timeout(PORTS_OPEN_MS) });
    await once(server, "listening").catch(() => undefined);
  }
}

/** Returns "HOST:PORT (error)" for each port of NATS that cannot be reached. */
export async function findBlockedPorts(hosts: readonly string[]): Promise<string[]> {
  const tryPort = async (host: string, port: number): Promise<string[]> => {
    const socket = connect({ host, port, timeout: CONNECT_WITHIN_MS });
    socket.once("timeout", () => socket.destroy(new Error(`no answer within ${CONNECT_WITHIN_MS / 1000} s`)));
    try {
      await once(socket, "connect");
      return [];
    } catch (error) {
      return [`${host}:${port} (${describeError(error)})`];
    } finally {
      socket.destroy();
    }
  };
  const tries = hosts.flatMap((host) => Object.values(NATS_PORTS).map((port) => tryPort(host, port)));
  return (await Promise.all(tries)).flat();
}

const readIfPresent = (file: string): string | null => (existsSync(file) ? readFileSync(file, "utf8") : null);
