/** The parts of SingleStore's conditions: states in which one part alone decides. */
import { singlestoreScene } from "../../simulation/cases/scenes.ts";
import type { Change } from "./judge-case.ts";
import {
  CLUSTER,
  CRASHED,
  databases,
  L1,
  L1_ID,
  L2,
  leaves,
  listedAs,
  ONE_COPY,
  offlineWithout,
  onMaster,
  partition,
  STOPPED,
  summary,
  UNBALANCED,
} from "./singlestore-changes.ts";
import { testVariants } from "./test-cases.ts";

const THIS = {
  id: L1_ID,
  role: "leaf",
  host: null,
  port: 3306,
  process: "stopped",
  connectable: false,
  recovery: "unknown",
};
const NEIGHBOUR = { ...THIS, id: "B".repeat(40), port: 3307, process: "running", connectable: true };
/** l1 is stopped, and a neighbour runs. */
const twoListed = (own: object = {}, other: object = {}): Change => ({
  nodes: {
    nodes: [
      { ...THIS, ...own },
      { ...NEIGHBOUR, ...other },
    ],
  },
  processes: STOPPED.processes,
});
const besides = (process: object): Change => ({
  ...twoListed(),
  declared: { l1: { port: 3306 } },
  processes: { processes: [{ pid: 9, name: "memsqld", ...process }] },
  config: { path: "/own.cnf" },
});
const DETACHED = onMaster(leaves("detached"));
const NO_PARTITION = { ...DETACHED, databases: { databases: [] } };
const MASTER_RECOVERS = onMaster({ ...leaves("detached"), master: { nodes: { recovery: "recovering" } } });
const MASTER_LISTS_NONE = onMaster({ ...leaves("detached"), master: { nodes: { role: "aggregator" } } });
const awaited = (...names: string[]): Change => ({ ...DETACHED, baseline: { awaited: L1_ID, databases: names } });
const ON_LEAF_1 = partition("master");
const placed = (...status: object[]): Change => onMaster({ placement: { status } });
const LAST_COPY = "no: it has the last copy of sales_0";
const CHILD_OFFLINE = {
  cluster: {
    aggregators: [
      { host: "127.9.9.1", port: 3306, state: "online" },
      { host: "127.9.9.2", port: 3306, state: "offline" },
    ],
  },
};
const UNNUMBERED = { numbers: { numbers: { number: null } } };
const UNSHOWN = "unknown: SHOW LEAVES does not list it";

await testVariants("singlestore", singlestoreScene({ text: CLUSTER }), {
  "conditions.stopped": [
    ["l1", twoListed(), "unknown: list-nodes shows several matching nodes"],
    ["l1", { ...twoListed(), declared: { l1: { port: 3306 } } }, "yes."],
    ["l1", { ...twoListed(), declared: { l1: { port: 3307 } } }, "no: memsqld runs"],
    ["l1", { ...twoListed(), declared: { l1: { port: 3308 } } }, "unknown: list-nodes shows no such node"],
    ["l1", { ...twoListed(), declared: { l1: { id: L1_ID.slice(0, 10).toLowerCase() } } }, "yes."],
    ["l1", { ...twoListed({ id: L1_ID.slice(0, 10) }), declared: { l1: { id: L1_ID } } }, "yes."],
    ["l1", twoListed({ host: "L1.example.com" }, { host: "l10" }), "yes."],
    ["l1", twoListed({ host: "localhost" }, { host: "l10" }), "yes."],
    ["l1", { ...twoListed({ host: "l1" }, { host: "l10" }), declared: { l1: { host: "l1.example.com" } } }, "yes."],
    ["l1", twoListed({ host: "10.0.0.3" }, { host: "l10" }), "yes."],
    [
      "l1",
      { ...twoListed({ host: "10.0.0.3" }, { host: "l10" }), declared: { l1: { member: "10.0.0.9" } } },
      "unknown: list-nodes shows no such node",
    ],
    ["l1", besides({ arguments: { config: "/other.cnf" } }), "yes."],
    ["l1", besides({ arguments: { config: "/own.cnf" } }), "no: processes left: memsqld (pid 9)"],
    ["l1", besides({ arguments: { config: "/other.cnf" }, inContainer: true }), "no: processes left"],
    [
      "l1",
      besides({ arguments: { config: null } }),
      "unknown: Muster cannot tell to which node memsqld (pid 9) belongs",
    ],
    ["l1", { ...CRASHED, processes: { processes: { arguments: { config: null } } } }, "no: processes left"],
    ["l1", { ...CRASHED, processes: { processes: { name: "less" } } }, "yes."],
  ],
  "conditions.connectable": [
    ["l1", listedAs({ connectable: null }), "unknown: list-nodes does not show whether it accepts connections"],
  ],
  "conditions.recovered": [
    ["l1", { processes: STOPPED.processes }, "yes."],
    ["l1", databases("offline"), "no: 0/1 databases recovered, sales_0 offline"],
    ["l1", { ...databases("offline"), baseline: { databases: ["sales_0"] } }, "no: 0/1 databases recovered"],
    ["l1", { ...databases("recovering"), baseline: { databases: ["hr_0"] } }, "no: 0/1 databases recovered"],
  ],
  "conditions.up": [
    ["c1", listedAs({ recovery: "unknown" }), "unknown: its recovery state is unknown"],
    ["l1", { baseline: { databases: ["sales_9"], awaited: "" } }, "yes."],
    ["l1", { baseline: { databases: ["sales_9"], awaited: L1_ID } }, "no: sales_9 missing since the stop"],
    [
      "l1",
      { baseline: { databases: ["sales_9"], awaited: "" }, databases: { databases: [] } },
      "no: sales_9 missing since the stop",
    ],
    ["m1", { ...summary("offline"), baseline: { healthy: [] } }, "yes."],
    ["m1", { ...summary("offline"), baseline: { healthy: ["hr"] } }, "no: cannot serve hr (offline)"],
    ["m1", offlineWithout([], ["online", "online"]), "no: cannot serve"],
    ["m1", offlineWithout(["c1"]), "no: cannot serve"],
    ["m1", offlineWithout(["l1"], ["offline", "offline"]), "no: cannot serve"],
    ["m1", offlineWithout(["l1"], ["online", "attaching"]), "no: cannot serve"],
    ["m1", offlineWithout(["l1"], ["detached", "online"]), "hopeless: cannot serve"],
    ["m1", offlineWithout(["l1"], undefined, { recovering: "1" }), "no: cannot serve"],
    ["m1", offlineWithout(["l1"], undefined, { pending: "1" }), "no: cannot serve"],
    ["m1", offlineWithout(["l1"], undefined, { transition: "1" }), "no: cannot serve"],
    ["m1", offlineWithout(["l1"], undefined, { summary: "degraded" }), "yes"],
    ["m1", { ...offlineWithout(["l1"]), ...listedAs({ recovery: "recovering" }) }, "no: not online yet"],
  ],
  "conditions.settled": [["l1", { ...databases("offline"), baseline: { databases: ["hr_0"] } }, "yes."]],
  "conditions.as-found": [
    ["m1", { baseline: { healthy: ["sales", "gone"] } }, "no"],
    ["m1", { baseline: { healthy: ["sales", "gone"], awaited: "" } }, "yes."],
    ["m1", { ...summary("degraded"), baseline: { healthy: [] } }, "yes."],
    ["m1", { ...summary("degraded"), baseline: { healthy: ["hr"] } }, "no: sales degraded, hr degraded"],
    ["m1", { ...summary("degraded"), node: { without: ["l1"] } }, "yes."],
    ["m1", { ...leaves("offline"), baseline: { leaves: ["127.9.9.4:3306"] } }, "yes."],
    ["m1", { ...leaves("offline"), baseline: { leaves: ["127.9.9.3:3306"] } }, "no: leaf 127.9.9.3:3306 offline"],
    ["m1", { ...leaves("offline"), baseline: { leaves: ["127.9.9.3:3306"] }, node: { without: ["l1"] } }, "yes."],
    ["m1", { ...CHILD_OFFLINE, baseline: { aggregators: ["127.9.9.1:3306"] } }, "yes."],
    ["m1", { ...CHILD_OFFLINE, baseline: { aggregators: ["127.9.9.2:3306"] } }, "no: aggregator 127.9.9.2:3306"],
    ["m1", { ...CHILD_OFFLINE, baseline: { aggregators: ["127.9.9.2:3306"] }, node: { without: ["c1"] } }, "yes."],
  ],
  "conditions.attaching": [
    ["l1", { ...DETACHED, ...databases("recovering") }, "yes."],
    ["l1", { ...DETACHED, ...listedAs({ connectable: false }) }, "yes."],
    ["l1", MASTER_RECOVERS, "yes."],
    ["l1", MASTER_LISTS_NONE, "yes."],
  ],
  "conditions.attached": [
    [
      "l1",
      { ...databases("pending"), ...onMaster({ master: { nodes: { role: "aggregator" } } }) },
      "no: the master is not online",
    ],
    ["l1", listedAs({ port: 3307 }), UNSHOWN],
    ["l1", { numbers: { numbers: { id: NEIGHBOUR.id } } }, UNSHOWN],
    ["l1", onMaster({ cluster: { leaves: { nodeid: 3 } } }), UNSHOWN],
    ["l1", UNNUMBERED, UNSHOWN],
    ["l1", { ...UNNUMBERED, declared: { l1: { member: L1.host } } }, "yes."],
    ["l1", { ...UNNUMBERED, declared: { l1: { host: L1.host } } }, "yes."],
  ],
  "conditions.balanced": [
    ["m1", { needs: { ...UNBALANCED.needs, ...ONE_COPY.needs } }, "yes."],
    ["m1", { needs: { restore: [{ each: "hr" }] } }, "no: partitions of hr are not balanced"],
  ],
  "conditions.dispensable": [
    ["l1", placed(ON_LEAF_1, { ...partition("replica", L2), state: "recovering" }), LAST_COPY],
    ["l1", placed(ON_LEAF_1, { ...partition("replica", L2), state: null }), LAST_COPY],
    ["l1", placed(ON_LEAF_1, { ...partition("replica", L2), role: null }), LAST_COPY],
    ["l1", placed(ON_LEAF_1, { ...partition("replica", L2), copies: 1 }), LAST_COPY],
    ["l1", placed(ON_LEAF_1, partition("detached replica", L2)), LAST_COPY],
    ["l1", placed(ON_LEAF_1, partition("orphan", L2)), LAST_COPY],
    ["l1", placed({ ...ON_LEAF_1, copies: 3 }), `${LAST_COPY} and 2 more`],
    ["l1", placed({ ...partition("master", L2), state: "offline" }), "yes."],
    ["l1", placed(partition("orphan")), "yes."],
    ["l1", placed({ ...ON_LEAF_1, database_name: "cluster" }), "yes."],
  ],
  "conditions.with-data": [
    ["l1", { ...NO_PARTITION, ...CRASHED }, "yes."],
    ["l1", { ...NO_PARTITION, ...listedAs({ connectable: false }) }, "yes."],
    ["l1", { ...NO_PARTITION, ...MASTER_RECOVERS }, "yes."],
    ["l1", { ...NO_PARTITION, ...MASTER_LISTS_NONE }, "yes."],
    ["l1", { ...NO_PARTITION, ...onMaster(leaves("online")) }, "yes."],
    ["l1", { ...NO_PARTITION, ...onMaster({ cluster: { leaves: { state: "detached" }, databases: [] } }) }, "yes."],
    ["l1", { ...NO_PARTITION, baseline: { awaited: "" } }, "no: it holds no partition"],
    ["l1", { ...awaited("sales_9"), ...databases("recovering") }, "yes."],
    ["l1", awaited("sales_0", "dropped_0"), "yes."],
    ["l1", awaited("sales_9"), "no: it lacks sales_9 since its stop"],
    ["l1", awaited("sales_8", "sales_9"), "no: it lacks sales_8 and 1 more of its partitions"],
    ["l1", { ...DETACHED, baseline: { awaited: L1_ID.slice(0, 10) } }, "yes."],
    [
      "l1",
      { ...awaited(), ...listedAs({ id: L1_ID.slice(0, 10) }), numbers: { numbers: { id: L1_ID.slice(0, 10) } } },
      "yes.",
    ],
  ],
});
