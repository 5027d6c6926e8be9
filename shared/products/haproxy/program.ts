/** HAProxy's actions: SOCKET drain SERVERS | SOCKET undrain SERVERS | SOCKET route FROM TO. */
import { askConnection } from "../../inspection/ask-socket.ts";
import type { ProgramHost } from "../bundled-programs.ts";
import { findTracked, formatId, parseTableNames } from "./answers.ts";
import { type Ask, type ReachedProcess, readProcesses } from "./processes.ts";

const ANSWER_WITHIN_MS = 4_000;

export const runsInAgent = (): boolean => true;

export async function run([socket = "", verb = "", ...lists]: readonly string[], host: ProgramHost): Promise<void> {
  const ask: Ask = async (path, request) => {
    const signal = AbortSignal.timeout(ANSWER_WITHIN_MS);
    return await askConnection(await host.connect(path, signal), path, request, signal);
  };
  if (!["drain", "undrain", "route"].includes(verb)) throw new Error(`there is no action "${verb}"`);
  const [ids = [], to = []] = lists.map((list) => list.split(",").filter(Boolean));
  const { reached, whyIncomplete } = await readProcesses(ask, socket);
  if (whyIncomplete && verb !== "undrain") throw new Error(whyIncomplete);
  for (const one of reached) {
    if (verb === "route") await route(ask, one, ids, to);
    else await setServers(ask, one, ids, verb === "drain" ? "state drain" : "state ready");
    if (verb === "drain") await forgetStickyClients(ask, one, ids);
  }
}

async function route(ask: Ask, reached: ReachedProcess, from: readonly string[], to: readonly string[]): Promise<void> {
  const follow = (id: string): string => findTracked(reached.servers, id);
  await setServers(ask, reached, from.map(follow), "health down");
  await setServers(ask, reached, to.map(follow), "health up");
}

/** HAProxy answers a change with nothing, or with an error. */
async function setServers(
  ask: Ask,
  { socket }: ReachedProcess,
  ids: readonly string[],
  setting: string,
): Promise<void> {
  for (const id of new Set(ids)) {
    const answer = (await ask(socket, `set server ${id} ${setting}\n`)).trim();
    if (answer !== "") throw new Error(`HAProxy refused "set server ${id} ${setting}": ${answer}`);
  }
}

/** A drained server still gets the clients that its backend's stick table sends there. */
async function forgetStickyClients(
  ask: Ask,
  { socket, servers }: ReachedProcess,
  ids: readonly string[],
): Promise<void> {
  const tables = parseTableNames(await ask(socket, "show table\n"));
  const sticky = servers.filter((server) => ids.includes(formatId(server)) && tables.includes(server.backend));
  for (const { backend, number } of sticky) {
    const answer = (await ask(socket, `clear table ${backend} data.server_id eq ${number}\n`)).trim();
    // A table that only counts has no servers.
    if (answer !== "" && !answer.includes("not stored"))
      throw new Error(`HAProxy did not clear the stick table ${backend}: ${answer}`);
  }
}
