/** The parts of SingleStore's rules and checks: states in which one part alone decides. l1 pairs with l2, and l3 with l4. */
import { singlestoreScene } from "../../simulation/cases/scenes.ts";
import type { Change } from "./judge-case.ts";
import { CLUSTER, CRASHED, databases, L1, L1_ID, L2, onMaster, STOPPED, VOTING, WORK } from "./singlestore-changes.ts";
import { type Cases, testVariants } from "./test-cases.ts";

const FOUR_LEAVES = `${CLUSTER}  l3: { roles: [leaf] }\n  l4: { roles: [leaf] }\n`;
const L3 = { ...L1, host: "127.9.9.5", nodeid: 5, pair_host: "127.9.9.6" };
const L4 = { ...L2, host: "127.9.9.6", nodeid: 6, pair_host: "127.9.9.5" };

/** SHOW LEAVES, with a change for each of the four. */
const shown = (...changes: object[]): Change => ({
  cluster: { leaves: [L1, L2, L3, L4].map((leaf, i) => ({ ...leaf, state: "online", ...changes[i] })) },
});
const OFFLINE = { state: "offline" };
const SPREAD = { needs: { fanout: { value: "load_balanced" } } };
const MASTER_DOWN = onMaster({ cluster: undefined, needs: undefined });
const without = (...nodes: string[]): Change => ({ node: { without: nodes } });
const down = (...nodes: string[]): Change => ({ node: { down: nodes } });
const COPY_DOWN = "no: l1 is left out, and the other copy of a partition may be down too";
const NOT_ALL_FOUND = "unknown: l1 cannot be checked: SHOW LEAVES does not list every leaf of the plan";
const OTHER_GROUP_DOWN = "no: l1 would be down together with a leaf of the other availability group";
const UNNUMBERED = { numbers: { numbers: { number: null } } };
/** The host of l4 lists a second node, which is stopped and whose id begins alike. */
const besideStopped = (id: string): Change => ({
  declared: { l4: { id } },
  peers: {
    l4: {
      nodes: {
        nodes: [
          { id: "AB12", port: 3306, process: "running" },
          { id: "AB34", port: 3307, process: "stopped" },
        ],
      },
      numbers: { numbers: [{ id: "AB12", number: String(L4.nodeid) }] },
    },
  },
});
const listing = (...leaves: object[]): Change =>
  onMaster({ cluster: { leaves: leaves.map((leaf) => ({ ...leaf, state: "online" })) } });
const twins = (own: string | null, other: string | null): Change => ({
  declared: { l1: { host: "m1", id: own }, m1: { id: other } },
});
const EMPTY = { databases: { databases: [] } };
const beforeMaster = (l1: Change): Change => ({ ...STOPPED, peers: { l1 } });
const counted = (holds: number): Change => ({ baseline: { leaves: Array(4).fill(""), holds: Array(holds).fill("") } });
const link = (lag: number | null): Change => ({
  work: { links: [{ database_name: "sales", is_dr: 1, lsn_lag: lag, volume_lag_mb: lag }] },
});
const OLD_TOOL = { option: { nodeTool: "/opt/memsql-server-8.1.2/memsqlctl" } };

const listDeniedCases = (statement: string): Cases[string] => [
  [
    "m1",
    { work: { [statement]: undefined, failed: { [statement]: "denied" } } },
    "unknown: m1 cannot be checked: denied",
  ],
  ["m1", { ...STOPPED, work: undefined }, "yes."],
];

await testVariants("singlestore", singlestoreScene({ text: FOUR_LEAVES }), {
  "rules.distinct-nodes": [
    ["l1", twins(null, null), "yes."],
    ["l1", twins("AB12", null), "yes."],
    ["l1", twins(null, "AB12"), "yes."],
    ["l1", twins("AB12", "CD34"), "yes."],
    ["l1", twins("ab12", "AB1234"), "no: l1 has the same host as m1, and the same id or port"],
  ],
  "rules.one-group": [
    ["l1", down("l1", "l3"), "yes."],
    ["l1", { ...down("l1", "l2"), ...STOPPED }, "yes."],
    ["l1", { ...down("l1"), ...MASTER_DOWN }, "unknown: l1 cannot be checked: the master does not answer"],
    ["l1", { ...down("l1"), peers: { l4: CRASHED } }, OTHER_GROUP_DOWN],
    ["l1", { ...down("l1"), peers: { l4: { nodes: undefined } } }, OTHER_GROUP_DOWN],
    ["l1", { ...down("l1"), peers: { l4: { numbers: undefined } } }, OTHER_GROUP_DOWN],
    ["l1", { ...down("l1"), peers: { l4: UNNUMBERED } }, OTHER_GROUP_DOWN],
    ["l1", { ...down("l1"), peers: { l4: UNNUMBERED }, declared: { l4: { member: L4.host } } }, "yes."],
    ["l1", { ...down("l1"), peers: { l4: UNNUMBERED }, declared: { l4: { host: L4.host } } }, "yes."],
    ["l1", { ...down("l1"), ...besideStopped("AB12") }, "yes."],
    ["l1", { ...down("l1"), ...besideStopped("AB") }, OTHER_GROUP_DOWN],
  ],
  "rules.master-with-leaf": [["m1", down("m1", "c1"), "yes."]],
  "rules.detach-first": [
    ["m1", { ...down("m1"), declared: { l1: { host: "m1", port: 3307 } } }, "yes."],
    ["m1", { ...down("m1", "c1"), declared: { c1: { host: "m1", port: 3307 } } }, "yes."],
  ],
  "rules.voting-members": [
    ["c1", { ...onMaster(VOTING), ...down("c1", "l1") }, "yes."],
    ["c1", { ...onMaster(VOTING), ...down("m1", "c1"), ...STOPPED }, "yes."],
    [
      "c1",
      onMaster({ ...VOTING, cluster: { aggregators: OFFLINE } }),
      "no: c1 would be down together with another aggregator",
    ],
    ["c1", MASTER_DOWN, "unknown: c1 cannot be checked: the master did not report whether consensus_enabled is ON"],
  ],
  "rules.stray-process": [["l1", {}, "yes."]],
  "rules.data-missing": [
    ["m1", { peers: { l1: EMPTY } }, "yes."],
    ["m1", beforeMaster({ databases: undefined }), "yes."],
    ["m1", beforeMaster({ ...EMPTY, nodes: undefined }), "yes."],
    ["m1", beforeMaster({ databases: { databases: [{ name: "cluster", state: "recovering" }] } }), "yes."],
    ["m1", { ...STOPPED, peers: { l1: EMPTY, l2: EMPTY, l3: EMPTY, l4: EMPTY } }, "yes."],
    ["m1", { ...beforeMaster(EMPTY), ...counted(3) }, "yes."],
    ["m1", { ...beforeMaster(EMPTY), ...counted(4) }, "no: m1 would start although l1 holds no partition"],
    [
      "m1",
      { ...STOPPED, baselines: { l1: { awaited: "AAAAAAAAAA" } } },
      `no: m1 would start although l1 has the MemSQL ID ${L1_ID}`,
    ],
    [
      "m1",
      { ...STOPPED, baselines: { l1: { awaited: L1_ID, databases: ["sales_9"] } } },
      "no: m1 would start although l1 lacks sales_9",
    ],
    ["m1", { ...STOPPED, baselines: { l1: { awaited: "", databases: ["sales_9"] } } }, "yes."],
  ],
  "rules.leaves-first": [
    ["m1", { peers: { l1: databases("recovering") } }, "yes."],
    ["m1", beforeMaster(databases("offline")), "yes."],
    ["m1", beforeMaster({ databases: undefined }), "no: m1 would start before these leaves are seen recovered: l1"],
    ["m1", { ...beforeMaster({ databases: undefined }), declared: { l1: { host: "m1", port: 3307 } } }, "yes."],
  ],
  "rules.not-online": [
    ["m1", { ...shown(OFFLINE), retired: ["127.9.9.3:3306"] }, "yes."],
    [
      "m1",
      { ...shown(OFFLINE), retired: ["127.9.9.3:3307"] },
      "no: m1 reports nodes that are not online: leaf 127.9.9.3:3306",
    ],
    ["m1", { ...shown({ ...OFFLINE, host: "fd00::3" }), retired: ["[fd00::3]:3306"] }, "yes."],
  ],
  "rules.leaf-without-copy": [
    ["l1", { ...without("l1"), ...MASTER_DOWN }, "unknown: l1 cannot be checked: the master is down"],
    ["l1", { ...without("l1"), ...MASTER_DOWN, option: { redundancy: 2 } }, "yes."],
    ["l1", { ...without("l1"), ...MASTER_DOWN, option: { redundancy: 1 } }, "no: l1 is left out, and holds the only"],
  ],
  "rules.leaf-pair": [
    ["l1", { ...without("l1", "c1"), ...MASTER_DOWN }, "yes."],
    [
      "l1",
      { ...without("l1", "l3"), ...MASTER_DOWN },
      "unknown: l1 cannot be checked: the master is down, so the leaf pairs cannot be read",
    ],
    ["l1", { ...without("l1", "c1"), ...onMaster(shown()) }, "yes."],
    ["l1", { ...without("l1", "l3"), ...onMaster({ ...shown(), ...SPREAD }) }, "yes."],
    ["l1", { ...without("l1", "l4"), ...onMaster(shown()) }, "yes."],
    ["l1", { ...without("l1", "l4"), ...onMaster({ ...shown(), ...SPREAD }) }, COPY_DOWN],
    ["l1", { ...without("l1", "l4"), ...onMaster({ ...shown(), needs: { fanout: undefined } }) }, COPY_DOWN],
    ["l1", { ...without("l1", "l2"), ...onMaster(shown()) }, COPY_DOWN],
    ["l1", { ...without("l1", "l4"), ...onMaster(shown({ pair_port: 3307 })) }, COPY_DOWN],
    ["l1", { ...without("l1"), ...onMaster(shown({}, OFFLINE)), verb: "start" }, "yes."],
    ["l1", { ...without("l1"), ...onMaster(shown({}, OFFLINE)), verb: "stop" }, COPY_DOWN],
    ["l1", { ...without("l1"), ...onMaster(shown()), verb: "stop" }, "yes."],
    ["l1", { ...without("l1"), ...onMaster({ cluster: { leaves: { availability_group: 1 } }, ...SPREAD }) }, COPY_DOWN],
    ["l1", { ...without("l1"), ...onMaster(shown({}, {}, { nodeid: 9 })) }, NOT_ALL_FOUND],
    ["l1", { ...without("l1"), ...onMaster({ cluster: { leaves: [L1, L2, L3] } }) }, NOT_ALL_FOUND],
    ["l1", { ...without("l1"), ...listing(L2, L3, L4) }, NOT_ALL_FOUND],
  ],

  "checks.tool-version": [
    ["l1", { option: { nodeTool: "/usr/bin/memsqlctl" } }, "yes."],
    ["l1", { ...OLD_TOOL, processes: { processes: { name: "memsqld_safe" } } }, "yes."],
    [
      "l1",
      { ...OLD_TOOL, processes: { processes: { shown: "/opt/current/memsqld" } } },
      "unknown: l1 cannot be checked: the path /opt/current/memsqld names no version",
    ],
  ],
  "checks.backup-ends": listDeniedCases("backups"),
  "checks.restore-ends": listDeniedCases("restores"),
  "checks.rebalance-ends": listDeniedCases("rebalances"),
  "checks.long-work": listDeniedCases("writes"),
  "checks.dr-lag": [
    ...listDeniedCases("links"),
    ["m1", link(0), "yes."],
    ["m1", link(null), "no: m1 reports that the disaster recovery copy of sales has an unknown lag"],
  ],
  "checks.backup-ends checks.long-work": [
    ["m1", { work: { others: undefined } }, "yes."],
    ["m1", { work: { rights: undefined, others: [WORK] } }, "yes."],
  ],
});
