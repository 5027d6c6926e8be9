/** The parts of Ocient's clauses: states in which one part alone decides. */
import { OC_FOUR } from "../../scenarios/ocient-clusters.ts";
import { ocientScene } from "../../simulation/cases/scenes.ts";
import type { Change } from "./judge-case.ts";
import {
  DOWN,
  FAILED,
  LAT_STOPPED,
  NO_UNIT,
  NONE,
  pipeline,
  RESTARTING,
  running,
  STOPPED,
  segments,
  startedAt,
} from "./ocient-changes.ts";
import { testVariants } from "./test-cases.ts";

const NOT_READY = "no: no successful start logged yet";
const TOO_YOUNG = "no: started outside Muster less than";
/** Its unit has started at 18:57:57, 30 seconds ago. */
const YOUNG = { age: { processes: { seconds: 30 } } };
const loggedAt = (time: string): Change => ({
  ...YOUNG,
  log: { line: `[2026-11-18T${time}.240594][ INFO][role001] host: rolehostd successfully started` },
});
const UNLOGGED = { ...YOUNG, log: { line: null, lastAt: null } };
const seenAs = (process: string): Change => ({ ...UNLOGGED, baseline: { process } });
const SAME_PROCESS = "4121@3193077000000";
const markedAt = (change: object): Change => ({ mark: { logFile: "1:0", logSize: 877, ...change } });
const HAD_STATISTICS = { ...startedAt(400), baseline: { statistics: true } };
const NO_STATISTICS = "yes, but not checked: /v1/stats on port 9090";
const FAILED_ROLE = { json: { failed_roles: ["lts"] } };
const HIDDEN =
  "no: Muster cannot see other users' queries, because it is not confirmed that Muster's user has VIEW QUERIES on the system";
const NO_ROLES = { roles: [] };
const ALL_IN_ONE = {
  "f-1": { roles: ["administrator", "sql", "foundation"] },
  "s-1": NO_ROLES,
  "s-2": NO_ROLES,
  "l-1": NO_ROLES,
};
const NO_RIGHT = { rights: { queries: false } };

await testVariants("ocient", ocientScene({ text: OC_FOUR }), {
  "conditions.ready": [
    ["f-1", {}, "yes."],
    ["f-1", { rolehostd: { mainPid: 0 } }, "no: rolehostd is active (running)"],
    ["f-1", { rolehostd: FAILED }, "no: rolehostd is failed"],

    ["f-1", { ...startedAt(400), log: { exists: false } }, NOT_READY],
    ["f-1", markedAt({ logFile: "1:9" }), "yes."],
    ["f-1", { ...markedAt({ logFile: "1:9" }), unit: undefined }, "unknown"],
    ["f-1", { ...markedAt({ logFile: "1:9" }), log: { lastAt: null, line: null } }, NOT_READY],
    ["f-1", markedAt({ logLine: "an earlier ready line" }), "yes."],
    ["f-1", { ...markedAt({ logLine: "the same line" }), log: { line: "the same line" } }, NOT_READY],
    ["f-1", { ...markedAt({ logLine: "" }), log: { line: null } }, NOT_READY],
    ["f-1", { ...markedAt({ logLine: "" }), log: { line: undefined } }, NOT_READY],

    ["f-1", UNLOGGED, TOO_YOUNG],
    ["f-1", seenAs(SAME_PROCESS), "yes."],
    ["f-1", seenAs("4121@1"), TOO_YOUNG],
    ["f-1", loggedAt("18:58:10"), "yes."],
    ["f-1", loggedAt("18:57:00"), TOO_YOUNG],
    ["f-1", loggedAt("19:58:10"), TOO_YOUNG],
    ["f-1", { ...YOUNG, log: { line: "rolehostd successfully started" } }, TOO_YOUNG],
    ["f-1", { ...loggedAt("18:58:10"), unit: { ExecMainStartTimestamp: "" } }, TOO_YOUNG],
    ["f-1", { age: { processes: { pid: 77 } } }, TOO_YOUNG],
    ["f-1", { age: { processes: { pid: null } } }, "yes."],

    ["f-1", { ...HAD_STATISTICS, stats: { status: 503 }, option: { statistics: false } }, "yes."],
    ["f-1", { ...HAD_STATISTICS, stats: { status: null } }, `${NO_STATISTICS} refuses the connection`],
    ["f-1", { ...HAD_STATISTICS, stats: { body: "[]" } }, `${NO_STATISTICS} answers HTTP 200 without drive statistics`],
    ["f-1", { baseline: { statistics: true }, stats: { status: 503 } }, `${NO_STATISTICS} answers HTTP 503`],
    ["f-1", { ...startedAt(400), stats: { status: 503 } }, `${NO_STATISTICS} answers HTTP 503`],
    ["f-1", { ...startedAt(400), baseline: { statistics: false }, stats: { status: 503 } }, NO_STATISTICS],

    ["s-1", { sysconfig: FAILED_ROLE, option: { statistics: false } }, "yes."],
    ["s-1", { sysconfig: { ...FAILED_ROLE, status: 404 } }, "yes."],
    ["s-1", { sysconfig: { json: null } }, "yes."],
    ["s-1", { sysconfig: { json: { failed_roles: "none" } } }, "yes."],
    ["s-1", { sysconfig: { json: { failed_roles: undefined } } }, "yes."],
    ["s-1", { status: { body: "Starting" } }, "yes, but not checked: /v1/status answers Starting"],
  ],
  "conditions.starting": [
    ["f-1", { rolehostd: { active: "activating" } }, "yes."],
    ["f-1", { ...startedAt(877), rolehostd: DOWN }, "no"],
    ["f-1", { ...startedAt(877), log: { exists: false } }, "no"],
    ["f-1", UNLOGGED, "yes."],
    ["f-1", seenAs(SAME_PROCESS), "no"],
    ["f-1", loggedAt("18:58:10"), "no"],
    ["f-1", { age: NONE }, "no"],
  ],
  "conditions.stopped": [
    ["f-1", { ...STOPPED, rolehostd: { ...FAILED, mainPid: 4121 } }, "no: rolehostd is failed (failed), pid 4121"],
    ["f-1", { ...STOPPED, processes: undefined }, "yes."],
  ],
  "conditions.not-failed": [["f-1", { rolehostd: { active: "unknown" } }, "no"]],
  "conditions.lat-up": [
    ["l-1", { lat: { active: "deactivating" } }, "no: LAT is deactivating"],
    ["l-1", { lat: { mainPid: 0 } }, "no: LAT is active"],
  ],
  "conditions.lat-up.failed": [
    ["l-1", { lat: { ...RESTARTING, sub: "start", restarts: 1 } }, "no: LAT is activating"],
    ["l-1", { lat: { ...RESTARTING, result: "success", restarts: 1 } }, "no: LAT is activating"],
  ],
  "conditions.lat-down": [
    ["l-1", { ...LAT_STOPPED, lat: { ...NO_UNIT, active: "unknown" } }, "yes."],
    ["l-1", { ...LAT_STOPPED, lat: RESTARTING }, "no: LAT is activating"],
    ["l-1", { ...LAT_STOPPED, lat: { ...FAILED, mainPid: 900 } }, "no: LAT is failed"],
  ],
  "conditions.queries-ended conditions.idle": [
    ["s-1", {}, "yes."],
    ["s-1", { ...NO_RIGHT, ...segments("REBUILDING"), rolehostd: DOWN }, "yes."],
    ["s-1", { ...NO_RIGHT, option: { seesAll: true } }, "yes."],
    ["s-1", running(null), "no: query 7 (ann, 00:01:00: ?) runs"],
  ],
  "conditions.queries-ended": [
    ["s-1", NO_RIGHT, "yes, but not checked: other users' queries, because it is not confirmed"],
  ],
  "conditions.idle": [
    ["s-1", NO_RIGHT, `${HIDDEN} (sys.privileges shows no such grant)`],
    ["s-1", { option: { database: "shop" } }, `${HIDDEN} (the option database is not system)`],
    ["s-1", { rights: { queries: false, error: "denied" } }, `${HIDDEN} (sys.privileges cannot be read: denied)`],
  ],
  "conditions.pipelines-stopped": [["s-1", pipeline("STOPPING"), "yes."]],

  "rules.one-role": [["f-1", { declared: ALL_IN_ONE }, "yes."]],
  "rules.parity-width": [
    [
      "f-1",
      { option: { parityWidth: -1 } },
      "no: f-1 is one of 1 Foundation nodes, which cannot have a parity width of",
    ],
    [
      "f-1",
      { option: { parityWidth: 2 }, declared: { "s-2": { roles: ["foundation"] }, "l-1": { roles: ["foundation"] } } },
      "yes.",
    ],
  ],
});
