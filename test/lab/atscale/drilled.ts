import type { Drilled } from "../drill/drilled.ts";
import { lendVote } from "./consul.ts";
import { ADMIN, CLUSTER, ENGINES, HOSTS } from "./hosts.ts";
import { missingRows } from "./seen.ts";

export const atscale: Drilled = {
  product: "atscale",
  cluster: CLUSTER,
  admin: ADMIN,
  members: HOSTS,
  database: "real Patroni, PostgreSQL, supervisord and Consul on five hosts; AtScale's own services are stand-ins",
  judge: "the rows that PostgreSQL acknowledged to a client, against those that it has",
  further: ["restart"],
  kill: async (hosts) => {
    await hosts.run("at-qe2", ["pkill", "-KILL", "-u", "atscale"]);
  },
  followAdvice: async (hosts, reason) => {
    if (!reason.includes("Run only Consul there")) return;
    for (const engine of ENGINES)
      if ((await hosts.exec(engine, ["pgrep", "-x", "consul"])).exitCode !== 0) await lendVote(hosts, engine);
  },
  harm: async (hosts) => {
    try {
      return (await missingRows(hosts)).map((row) => `acknowledged row ${row} is missing`);
    } catch {
      // Stopped: the rows are counted after the next start.
      return [];
    }
  },
};
