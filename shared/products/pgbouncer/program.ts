/**
 * PgBouncer's actions and probes. The console knows its own user by the peer of the socket, so the agent cannot ask it itself.
 *
 *     USER SOCKET-FOLDER PORT state | resume | expire DATABASES
 *                             pause DATABASES SECONDS AGENT
 *                             route DATABASES ADDRESS CONFIG FOLDER PAUSED
 *                             obstacles DATABASES ADDRESSES CONFIG FOLDER PROGRAM
 */
import { crc32 } from "node:zlib";
import { describeDatabases, toSettings } from "./answers.ts";
import { listDatabases, withConsole } from "./console.ts";
import { endPause, type Pooler, pause, resume } from "./pause.ts";
import { actAs } from "./rights.ts";

const splitList = (list: string): string[] => list.split(",").filter(Boolean);

export async function run(args: readonly string[]): Promise<unknown> {
  const [user = "", sockets = "", port = "", verb = "", names = "", value = "", ...paths] = args;
  const id = `${port}-${crc32(`${sockets} ${names}`)}`;
  const pooler: Pooler = { user, socket: `${sockets}/.s.PGSQL.${port}`, databases: splitList(names), id };
  const [config = "", folder = "", last = ""] = paths;
  const files = { config, folder: folder || "/" };
  actAs(user);
  switch (verb) {
    case "state":
      return await readState(pooler);
    case "pause":
      return await pause(pooler, Number(value), [...paths, "call", "pgbouncer", user, sockets, port, "expire", names]);
    case "resume":
      return await endPause(pooler);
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

function readState({ socket, databases }: Pooler): Promise<object> {
  return withConsole(socket, async (query) => {
    const settings = toSettings(await query("SHOW CONFIG"));
    return { servers: describeDatabases(await listDatabases(query, databases), await query("SHOW POOLS"), settings) };
  });
}
