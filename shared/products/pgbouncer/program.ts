/**
 * PgBouncer's actions and probes. The console knows its own user by the peer of the socket.
 *
 *     USER SOCKET-FOLDER PORT state | resume | expire DATABASES
 *                             pause DATABASES SECONDS AGENT
 *                             route DATABASES ADDRESS CONFIG FOLDER PAUSED
 *                             obstacles DATABASES ADDRESSES CONFIG FOLDER PROGRAM
 */
import { connect } from "node:net";
import { crc32 } from "node:zlib";
import type { ProgramHost } from "../bundled-programs.ts";
import { describeDatabases, toSettings } from "./answers.ts";
import { type Connect, listDatabases, withConsole } from "./console.ts";
import { endPause, type Pooler, pause, resume } from "./pause.ts";
import { actAs } from "./rights.ts";

const splitList = (list: string): string[] => list.split(",").filter(Boolean);

/** A route and its check use PgBouncer's files, which takes a process with the rights of its user. */
export const runsInAgent = ([, , , verb = ""]: readonly string[]): boolean =>
  ["state", "pause", "resume"].includes(verb);

export async function run(args: readonly string[], host: ProgramHost): Promise<unknown> {
  const [user = "", sockets = "", port = "", verb = "", names = "", value = "", ...paths] = args;
  const id = `${port}-${crc32(`${sockets} ${names}`)}`;
  const path = `${sockets}/.s.PGSQL.${port}`;
  const becomesUser = !runsInAgent(args);
  const open: Connect = async (signal) =>
    becomesUser ? connect({ path, signal }) : await host.connect(path, signal, user);
  const pooler: Pooler = { user, open, databases: splitList(names), id };
  const [config = "", folder = "", last = ""] = paths;
  const files = { config, folder: folder || "/" };
  if (becomesUser) actAs(user);
  switch (verb) {
    case "state":
      return await readState(pooler);
    case "pause":
      return await pause(host, pooler, Number(value), [
        ...paths,
        "call",
        "pgbouncer",
        user,
        sockets,
        port,
        "expire",
        names,
      ]);
    case "resume":
      return await endPause(host, pooler);
    case "expire":
      return await resume(pooler);
    case "route": {
      const { route } = await import("./route.ts");
      return await route(pooler, value, files, splitList(last));
    }
    case "obstacles": {
      const { findObstacles } = await import("./obstacles.ts");
      return { obstacles: await findObstacles(pooler, splitList(value), files, last) };
    }
    default:
      throw new Error(`there is no action "${verb}"`);
  }
}

function readState({ open, databases }: Pooler): Promise<object> {
  return withConsole(open, async (query) => {
    const settings = toSettings(await query("SHOW CONFIG"));
    return { servers: describeDatabases(await listDatabases(query, databases), await query("SHOW POOLS"), settings) };
  });
}
