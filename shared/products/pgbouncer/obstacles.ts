/** Finds, without changing anything, why a route would fail after the leader has moved. It runs as PgBouncer's user. */
import { lookup } from "node:dns/promises";
import { once } from "node:events";
import { createReadStream, existsSync, statSync } from "node:fs";
import { connect, isIP } from "node:net";
import { createInterface } from "node:readline";
import type { ProxyObstacle } from "../../definition/schema/proxy-schema.ts";
import { tryOr } from "../../errors.ts";
import { describeError } from "../../text.ts";
import { type Row, sharesPort, toSettings } from "./answers.ts";
import { type Configuration, findParameter, findRoute } from "./configuration.ts";
import { listDatabases, withConsole } from "./console.ts";
import { checkChangeable, locateFile } from "./files.ts";
import type { Pooler } from "./pause.ts";
import { type Files, findMainFile, readFiles } from "./route.ts";
import { type Finding, tryLoading } from "./try-loading.ts";

/** Long enough for one lost packet. */
const CONNECT_WITHIN_MS = 2_000;
const LOCAL = /^([/@]|(localhost|127\.0\.0\.1|::1|)$)/;
const WILDCARD = "Muster changes the line for *, so every other database of that line moves too, without a pause";

/** `addresses`: what a route would write for each node. */
export async function findObstacles(
  { open, databases }: Pooler,
  addresses: readonly string[],
  files: Files,
  program: string,
): Promise<ProxyObstacle[]> {
  const { settings, listed } = await withConsole(open, async (query) => ({
    settings: toSettings(await query("SHOW CONFIG")),
    listed: await listDatabases(query, databases),
  }));
  const routed = listed.filter(
    ({ name = "", host = "" }) => databases.includes(name) && (addresses.includes(host) || !LOCAL.test(host)),
  );
  if (routed.length === 0) return [];
  const common = [
    ...(await tryLoading(program, findMainFile(settings, files), files.folder)),
    ...(await findOtherProcesses(settings)),
  ];
  const reading = readFiles(settings, files);
  const connections = new Map<string, Promise<Finding[]>>();
  const reach = (port: string): Promise<Finding[]> => {
    const tried = connections.get(port) ?? tryConnecting(addresses, port);
    connections.set(port, tried);
    return tried;
  };
  const found = routed.map(async ({ name: backend = "", host = "" }): Promise<ProxyObstacle[]> => {
    const own = [...(await checkLine(reading, backend, files, reach)), ...(await findAliases(host, addresses))];
    return [...own, ...common].map((finding) => ({ backend, step: "route", ...finding }));
  });
  return (await Promise.all(found)).flat();
}

async function checkLine(
  reading: Promise<Configuration>,
  database: string,
  { folder }: Files,
  reach: (port: string) => Promise<Finding[]>,
): Promise<Finding[]> {
  try {
    const line = findRoute(await reading, database);
    const port = findParameter(line, "port")?.value ?? "5432";
    const findings = [...checkFile(locateFile(folder, line.file)), ...(await reach(port))];
    return line.key === "*" ? [...findings, { kind: "caveat", why: WILDCARD }] : findings;
  } catch (error) {
    const passesWhen = `the host of ${database} is set in a file that PgBouncer's user may write`;
    return [{ kind: "impossible", why: describeError(error), passesWhen }];
  }
}

function checkFile(path: string): Finding[] {
  const isAgentRoot = tryOr(() => statSync(`/proc/${process.ppid}`).uid === 0, true);
  const reason = checkChangeable(path, isAgentRoot);
  const why = `${path} is written in place, because ${reason}. If its host crashes at that moment, the file may be damaged, so keep a copy`;
  return reason === "" ? [] : [{ kind: "caveat", why }];
}

async function tryConnecting(addresses: readonly string[], port: string): Promise<Finding[]> {
  const tries = addresses.map(async (address): Promise<Finding[]> => {
    const signal = AbortSignal.timeout(CONNECT_WITHIN_MS);
    const socket = connect({ host: address, port: Number(port), signal });
    try {
      await once(socket, "connect");
      return [];
    } catch (error) {
      const { message, code } = error as NodeJS.ErrnoException;
      const why = `its host cannot connect to ${address} on port ${port} (${signal.aborted ? "no answer" : message || code})`;
      const passesWhen =
        "the proxy's `servers` in the cluster file has an address for that node that the proxy can reach";
      return [{ kind: "impossible", address, why, passesWhen }];
    } finally {
      socket.destroy();
    }
  });
  return (await Promise.all(tries)).flat();
}

/** Only for an IP address: a name that resolves to the leader may be one that follows it. */
async function findAliases(host: string, addresses: readonly string[]): Promise<Finding[]> {
  if (addresses.includes(host) || !isIP(host)) return [];
  const resolveName = async (name: string): Promise<string[]> =>
    (await lookup(name, { all: true }).catch(() => [])).map(({ address }) => address);
  const [own = [], ...others] = await Promise.all([host, ...addresses].map(resolveName));
  return addresses
    .filter((_, i) => others[i]?.some((one) => own.includes(one)))
    .map((address) => ({ kind: "alias", address, why: `its host ${host} is an address of ${address}` }));
}

async function findOtherProcesses(settings: Row): Promise<Finding[]> {
  const processes = sharesPort(settings) ? await countListeners(Number(settings.listen_port)) : 1;
  if (processes <= 1) return [];
  const why = `${processes} processes share the port ${settings.listen_port} (so_reuseport), and a reload reaches only one`;
  const passesWhen = "the cluster file names each process as a proxy, with its own unit and socket";
  return [{ kind: "impossible", processes, why, passesWhen }];
}

const LISTENING = "0A";

/** The most sockets that listen on one address with this port. */
async function countListeners(port: number): Promise<number> {
  const counts = new Map<string, number>();
  for (const table of ["/proc/net/tcp", "/proc/net/tcp6"].filter(existsSync))
    for await (const line of createInterface({ input: createReadStream(table) })) {
      const [, local = "", , state] = line.trim().split(/ +/);
      if (state === LISTENING && Number.parseInt(local.slice(-4), 16) === port)
        counts.set(local, (counts.get(local) ?? 0) + 1);
    }
  return Math.max(0, ...counts.values());
}
