/** HAProxy's servers. It starts no process, since a run asks several times a second. */

import type { Inspection } from "../../../inspection/inspection.ts";
import { mergeServers } from "../answers.ts";
import { readProcesses } from "../processes.ts";
import type { Results } from "../results.ts";

export const inspect: Inspection<Results["haproxy/state"]> = async (host, { socket = "" }) => ({
  servers: mergeServers((await readProcesses(host.askSocket, socket)).reached),
});
