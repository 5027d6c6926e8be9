import { beforeAll } from "vitest";
import { testManualRuns } from "../manual.ts";
import { ADMIN, CLUSTER, HOSTS } from "./hosts.ts";
import { missingRows } from "./seen.ts";
import { restore, sharedCluster } from "./shared-cluster.ts";

const hosts = sharedCluster();

beforeAll(() => restore(hosts), 10 * 60_000);

testManualRuns(hosts, {
  ...{ admin: ADMIN, cluster: CLUSTER, members: HOSTS, verbs: ["stop", "start"] },
  harm: async () => (await missingRows(hosts)).map(String),
  early: {
    findHost: async () => "at-eng1",
    stop: "su - atscale -c /opt/atscale/bin/atscale_stop",
    start: "while pgrep -f 'bin/[s]upervisord'; do sleep 1; done; su - atscale -c /opt/atscale/bin/atscale_start",
  },
  unknownForm: {
    during: "start",
    findHosts: async () => ["at-qe1"],
    tool: "/opt/atscale/bin/atscale_service_control",
    filter: "sed -E 's/RUNNING/is awake/'",
    reason: /supervisor/,
  },
});
