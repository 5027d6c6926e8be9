/** What is measured: each query and verb, as it is asked through each interface. */
import { join } from "node:path";
import { ACTING, FLEETS, NODE, type Row } from "./row.ts";
import { CLUSTER, type Shape } from "./shapes.ts";
import type { Site } from "./site.ts";
import { VERBS } from "./verb-rows.ts";

/** The run and the job that rows read. `prepareRows` makes them. */
const [RUN, JOB] = [`${CLUSTER}.1`, "order.1"];
const cluster = CLUSTER;

const query = (title: string, cli: string, grpc: Row["grpc"], http: Row["http"], page?: string): Row => ({
  ...{ title, ...(cli && { cli }), ...(grpc && { grpc }), ...(http && { http }), ...(page && { console: page }) },
});

const listRuns = (title: string, flag: string, value: string, request: object): Row =>
  query(`runs ${title}`, `runs --${flag} ${value}`, ["ListRuns", request], `/v1/runs?${flag}=${value}`);

/** To keep a whole run short, a row is measured only on the shapes that its work may grow with. */
const onShapes = (on: readonly Shape["name"][], ...rows: Row[]): Row[] => rows.map((row) => ({ ...row, on }));

const QUERIES: readonly Row[] = [
  query("status", "status", ["GetStatus", {}], "/v1/status", "/"),
  query("metrics", "", undefined, "/metrics"),
  query("ups", "", ["GetUps", {}], "/v1/ups"),
  query("windows", `windows ${cluster}`, ["ListWindows", { cluster }], `/v1/clusters/${cluster}/windows`),
  query("cluster's file", `cluster show ${cluster}`, ["GetClusterFile", { cluster }], `/v1/clusters/${cluster}/file`),
  query("approvals", "approvals", ["ListApprovals", {}], "/v1/approvals"),
  query("members", "members", ["ListMembers", {}], "/v1/members"),
  query("tokens", "token list", ["ListTokens", {}], undefined),
  query("products", "products", ["ListProducts", {}], "/v1/products"),
  ...onShapes(
    ACTING,
    query("hosts", "hosts", ["ListHosts", {}], "/v1/hosts", "/hosts"),
    query("host", "", ["GetHost", { host: NODE }], `/v1/hosts/${NODE}`),
    query("hosts that need a reboot", "hosts --needs-reboot", undefined, undefined),
    query("doctor", "doctor", ["Diagnose", {}], "/v1/doctor"),
    query("ok-to-stop", `ok-to-stop ${NODE}`, ["OkToStop", { hosts: [NODE] }], `/v1/ok-to-stop?hosts=${NODE}`),
  ),
  ...onShapes(
    ["many", "large"],
    query("nodes", "nodes", ["ListNodes", {}], "/v1/nodes"),
    query("clusters", "clusters", ["ListClusters", {}], "/v1/clusters"),
    query("tasks", "tasks", ["ListTasks", {}], "/v1/tasks"),
    query("capture", `capture ${cluster}`, undefined, undefined),
  ),
  ...onShapes(
    ["many", "history"],
    query("events", "events", ["ListEvents", {}], "/v1/history", "/history"),
    // The first search has to read what later ones find in memory.
    listRuns("of a ticket", "ticket", "CHG-1", { ticket: "CHG-1" }),
    listRuns("that failed", "state", "failed", { states: ["failed"] }),
    query("runs", "runs", ["ListRuns", { orders: true }], "/v1/runs?orders=true"),
  ),
  ...onShapes(
    ["large", "history"],
    query(
      "status of one",
      `status ${cluster}`,
      ["GetStatus", { cluster }],
      `/v1/clusters/${cluster}`,
      `/clusters/${cluster}`,
    ),
    query("why", `why ${RUN}`, ["GetRun", { run: RUN }], `/v1/runs/${RUN}`, `/runs/${RUN}`),
    query("log", `log ${RUN}`, ["GetLog", { run: RUN }], `/v1/runs/${RUN}/log`),
    query("timeline", "", ["GetTimeline", { run: RUN }], `/v1/runs/${RUN}/timeline`),
  ),
  // The recorded runs of the history are of other nodes.
  ...onShapes(
    ["large"],
    query("node of a run", "", ["GetRunNode", { run: RUN, node: NODE }], `/v1/runs/${RUN}/nodes/${NODE}`),
  ),
  ...onShapes(
    ["many"],
    query("why of a job", `why ${JOB}`, ["GetOrder", { order: JOB }], `/v1/orders/${JOB}`, `/runs/${JOB}`),
    query("log of a job", `log ${JOB}`, ["GetLog", { run: JOB }], `/v1/runs/${JOB}/log`),
  ),
];

const listAdminRows = (folder: string): Row[] => [
  {
    title: "user role",
    cli: "user role bench admin",
    grpc: ["SetRole", { name: "bench", role: "admin", who: "root" }],
  },
  ...onShapes(
    ["many", "large", "history"],
    { title: "backup", cli: `backup ${folder}/bench.backup` },
    { title: "audit verify", cli: "audit verify" },
    { title: "audit export", cli: `audit export ${cluster}` },
  ),
  {
    ...{ title: "mute", on: ["degraded"], cli: `mute ${cluster} --for 1h --reason bench` },
    grpc: ["MuteProblems", { cluster, forMs: 3_600_000, who: "bench", reason: "bench" }],
    http: [`/v1/clusters/${cluster}/mutes`, { forMs: 3_600_000, reason: "bench" }],
  },
];

const planOne = (verb: string): Row => ({
  title: `plan ${verb}`,
  cli: `plan ${verb} ${cluster}`,
  grpc: ["MakePlan", { cluster, verb }],
  http: [`/v1/clusters/${cluster}/plans`, { verb }],
  ...(verb === "roll" && { console: `/clusters/${cluster}/plan/${verb}` }),
});

const planAll = (verb: string, on: Row["on"] & object): Row => ({
  ...{ title: `plan ${verb} --all`, cli: `plan ${verb} --all`, on },
  grpc: ["PlanOrder", { all: true, verb }],
  http: ["/v1/orders/plans", { all: true, verb }],
});

export const listRows = ({ path, text }: Site["file"]): Row[] => [
  ...QUERIES,
  { title: "apply", cli: `apply -f ${path}`, grpc: ["Apply", { file: `${cluster}.yaml`, text, who: "bench" }] },
  planOne("restart"),
  ...onShapes(["large"], ...["stop", "start", "roll"].map(planOne)),
  ...onShapes(["degraded"], planOne("roll")),
  {
    ...{ title: "plan roll --by-group", on: ["large", "degraded"], cli: `plan roll ${cluster} --by-group` },
    grpc: ["MakePlan", { cluster, verb: "roll", options: { byGroup: true } }],
  },
  planAll("stop", FLEETS),
  planAll("patch", ACTING),
  ...listAdminRows(join(path, "../..")),
  ...VERBS,
];
