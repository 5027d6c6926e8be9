/** What keeps a drain or a route from having its effect in this HAProxy. */

import type { ProxyObstacle } from "../../../definition/schema/proxy-schema.ts";
import type { InspectedHost, Inspection } from "../../../inspection/inspection.ts";
import { describeError } from "../../../text.ts";
import { mergeServers } from "../answers.ts";
import { readProcesses } from "../processes.ts";
import { readConfiguration } from "../read-configuration.ts";
import type { Results } from "../results.ts";

const WITHOUT_CHECK =
  "HAProxy does not check all of its servers, so the old leader stays marked as down even if it leads again after a failover, and a reload of HAProxy sends writes to it again";

export const inspect: Inspection<Results["haproxy/obstacles"]> = async (host, { socket = "" }) => {
  const { reached, whyIncomplete: why } = await readProcesses(host.askSocket, socket);
  const backends = Map.groupBy(mergeServers(reached), ({ backend }) => backend);
  const obstacles = [...backends].flatMap(([backend, servers]): ProxyObstacle[] => {
    const isChecked = servers.every((server) => server.isChecked || server.tracks !== "");
    if (why === "") return isChecked ? [] : [{ backend, step: "route", kind: "caveat", why: WITHOUT_CHECK }];
    return [
      { backend, step: "drain", kind: "impossible", why },
      { backend, step: "route", kind: isChecked ? "by-itself" : "impossible", why },
    ];
  });
  return { obstacles: [...obstacles, ...(await findPersistence(host, reached[0]?.pid ?? 0, [...backends.keys()]))] };
};

async function findPersistence(host: InspectedHost, pid: number, names: readonly string[]): Promise<ProxyObstacle[]> {
  try {
    const { backends } = await readConfiguration(host, pid);
    return names.flatMap((backend): ProxyObstacle[] => {
      const rule = backends.find(({ name }) => name === backend)?.persistence;
      if (rule === undefined)
        return [
          { backend, step: "drain", kind: "unchecked", why: "HAProxy's configuration files do not have this backend" },
        ];
      const why = `${rule} sends clients even to a drained server`;
      return rule === "" ? [] : [{ backend, step: "drain", kind: "impossible", why }];
    });
  } catch (error) {
    return names.map((backend) => ({ backend, step: "drain", kind: "unchecked", why: describeError(error) }));
  }
}
