import { beforeAll } from "vitest";
import { testManualRuns } from "../manual.ts";
import { ADMIN } from "../three-nodes/database.ts";
import { judge, untilItWrites } from "../three-nodes/judge.ts";
import { restore, sharedCluster } from "../three-nodes/shared-cluster.ts";
import { readVariant } from "../variant.ts";
import { selectPaths } from "./configuration.ts";
import { patroni } from "./database.ts";

const database = patroni(readVariant());
const hosts = sharedCluster(database);

beforeAll(() => restore(hosts, database), 10 * 60_000);

testManualRuns(hosts, {
  ...{ admin: ADMIN, cluster: database.cluster, members: database.nodes, verbs: ["stop", "start", "roll"] },
  harm: async () => {
    await untilItWrites(hosts);
    return (await judge(hosts, database)).missing;
  },
  early: {
    findHost: async () => (await database.leader?.(hosts)) ?? "",
    stop: "systemctl stop patroni",
    start: "systemctl start patroni",
  },
  unknownForm: {
    during: "start",
    findHosts: async () => {
      const leader = await database.leader?.(hosts);
      return database.nodes.filter((node) => node !== leader).slice(0, 1);
    },
    tool: `${selectPaths(readVariant()).programs}/psql`,
    filter: "sed -E 'y/{}/<>/'",
    reason: /JSON/,
  },
});
