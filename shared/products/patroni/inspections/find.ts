/** The settings by which the agent reaches a member, and what a discovery says of it. */
import { once } from "node:events";
import { connect } from "node:net";
import { uptime } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import type { InspectedHost, Inspection, ServerCommand, Variables } from "../../../inspection/inspection.ts";
import { findSetting } from "../../../inspection/settings.ts";
import { parseProcStat, TICK_MS } from "../../../proc-stat.ts";
import { listCertifiedNames } from "../certificates.ts";
import {
  type Configuration,
  findProgram,
  loadConfiguration,
  PROGRAMS,
  resolveLinks,
  SYSTEM_TOOL,
} from "../configuration.ts";
import { listStoreServers } from "../store.ts";

const UNSUPPORTED_SECTIONS = ["citus", "raft", "kubernetes"];
const LOCAL_HOSTS = ["", "*", "::", "0.0.0.0", "127.0.0.1", "localhost"];
const MAX_FILES = 32;
const MAX_NAMES = 20;
const ANSWER_WITHIN_MS = 2_000;

export const inspect: Inspection = async (host, { pid = "0" }) => {
  const config = await loadConfiguration(host, await findCommand(host, pid));
  const { command, file, get } = config;
  const entry = file === "" ? null : await host.stat(file);
  const listed = entry?.type === "folder" ? await host.listFolder(file) : null;
  const parts = (listed ?? []).slice(0, MAX_FILES).map(({ name }) => join(file, name));
  const variables = Object.keys(command.environment).filter((name) => name.startsWith("PATRONI_"));
  return {
    // The agent reads the settings again when a file changes whose key begins with "config".
    config: entry ? file : "/dev/null",
    ...Object.fromEntries(parts.map((part, i) => [`config${i}`, part])),
    script: command.program,
    scope: get("scope"),
    name: get("name"),
    variables: variables.sort().join(","),
    stores: listStoreServers(config).join(",") || "-",
    kind: UNSUPPORTED_SECTIONS.find((name) => Object.keys(findSetting(config.settings, name) ?? {}).length > 0) ?? "",
    ...(await describeRestApi(host, config, entry !== null && (await hasChangedSinceStart(host, file, pid)))),
    ...(await describePostgres(host, config)),
  };
};

/** A running member must stay reachable when its wrapper is edited, although its next start is unknown then. */
async function findCommand(host: InspectedHost, pid: string): Promise<ServerCommand> {
  try {
    return host.findCommand(PROGRAMS);
  } catch (error) {
    const read = async (name: string): Promise<string[]> =>
      ((await host.readFile(`/proc/${pid}/${name}`)) ?? "").split("\0").filter(Boolean);
    const words = await read("cmdline");
    const at = words.findIndex((word) => PROGRAMS.includes(basename(word)));
    if (at < 0) throw error;
    const folder = await resolveLinks(host, `/proc/${pid}/cwd`);
    const environment = Object.fromEntries((await read("environ")).map((pair) => pair.split(/=(.*)/s)));
    const program = resolve(folder, words[at] ?? "");
    return {
      interpreter: words.slice(0, at),
      program,
      args: words.slice(at + 1),
      environment,
      folder,
      origin: "process",
    };
  }
}

interface Address {
  readonly host: string;
  readonly port: number;
}

/** The address at which Patroni itself would connect. */
function splitListen(listen: string, usualPort: number): Address {
  const [names = "", port = usualPort] = listen.trim().split(/:(?=\d+$)/);
  const hosts = names.replaceAll(/[[\] ]/g, "").split(",");
  return { host: hosts.some((one) => LOCAL_HOSTS.includes(one)) ? "localhost" : (hosts[0] ?? ""), port: Number(port) };
}

async function hasChangedSinceStart(host: InspectedHost, file: string, pid: string): Promise<boolean> {
  const ticks = parseProcStat((await host.readFile(`/proc/${pid}/stat`)) ?? "")?.startTicks;
  if (ticks === undefined) return false;
  const startedAt = Math.floor(Date.now() / 1000 - uptime() + (Number(ticks) * TICK_MS) / 1000);
  return (
    (await host.run(["find", "-L", file, "-maxdepth", "1", "-newerct", `@${startedAt}`], SYSTEM_TOOL)).stdout !== ""
  );
}

/** `hasChanged`: the running Patroni may not have loaded the file yet. */
async function describeRestApi(
  host: InspectedHost,
  { get, getPath }: Configuration,
  hasChanged: boolean,
): Promise<Variables> {
  const address = splitListen(get("restapi.listen"), 8008);
  const client = get("ctl.certfile") ? "ctl" : "restapi";
  return {
    restPort: String(address.port),
    scheme: (hasChanged ? await askScheme(address) : null) ?? (get("restapi.certfile") ? "https" : "http"),
    ca: getPath("ctl.cacert", "restapi.cafile", "restapi.certfile"),
    names: (await listCertifiedNames(host, getPath("restapi.certfile"))).slice(0, MAX_NAMES).join(","),
    ...(get("restapi.verify_client") === "required" && {
      certificate: getPath(`${client}.certfile`),
      key: getPath(`${client}.keyfile`),
    }),
  };
}

/** A server with TLS closes or resets a connection that sends plain HTTP. Null if nothing answers. */
async function askScheme(address: Address): Promise<string | null> {
  const socket = connect({ ...address, signal: AbortSignal.timeout(ANSWER_WITHIN_MS) });
  try {
    socket.write("GET /liveness HTTP/1.0\r\n\r\n");
    await once(socket, "readable");
    return String(socket.read()).startsWith("HTTP/") ? "http" : "https";
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ECONNRESET" ? "https" : null;
  } finally {
    socket.destroy();
  }
}

async function describePostgres(host: InspectedHost, config: Configuration): Promise<Variables> {
  const get = (key: string): string => config.get(`postgresql.${key}`);
  const isOn = (key: string): boolean => /^(on|true|yes|1)$/i.test(get(key));
  const data = config.getPath("postgresql.data_dir");
  const programs =
    config.getPath("postgresql.bin_dir") ||
    (await findProgram(host, config, "postgres").then(
      async (server) => dirname(await resolveLinks(host, server)),
      () => "",
    ));
  const socket = get("parameters.unix_socket_directories").split(",")[0]?.trim() ?? "";
  const address = splitListen(get("listen"), 5432);
  return {
    data,
    realData: await resolveLinks(host, data),
    programs,
    realPrograms: await resolveLinks(host, programs),
    port: String(address.port),
    socket: socket && resolve(data, socket),
    logs: isOn("parameters.logging_collector") ? resolve(data, get("parameters.log_directory") || "log") : "",
    superuser: get("authentication.superuser.username"),
    superuserHost: isOn("use_unix_socket") ? "" : address.host,
  };
}
