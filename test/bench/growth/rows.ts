/** What is measured: each query and verb, as it is asked through each interface. */
import type { FleetMethod } from "../../../shared/wire/fleet-client.ts";
import { CLUSTER, type Shape } from "./shapes.ts";
import { type Site, waitUntil } from "./site.ts";

export interface Row {
  readonly title: string;
  /** The arguments of `muster`. */
  readonly cli?: string;
  readonly grpc?: readonly [method: FleetMethod, request: object];
  /** A path to get, or a path and the body to post. A run is planned first, as the route demands. */
  readonly http?: string | readonly [path: string, body: object];
  /** The path of a page of the console. */
  readonly console?: string;
  /** The shapes that have this row; by default all. */
  readonly on?: readonly Shape["name"][];
  /** Waits for the end of what the call has begun. A row that has it is measured once. */
  readonly finish?: (site: Site) => Promise<void>;
  /** Unmeasured work that brings about the state which the row needs, and which the next row needs. */
  readonly before?: (site: Site) => Promise<void>;
  readonly after?: (site: Site) => Promise<void>;
}

/** The run and the job that rows read. `prepareRows` makes them. */
const [RUN, JOB] = [`${CLUSTER}.1`, "order.1"];
const NODE = `${CLUSTER}-1`;
const cluster = CLUSTER;
const FLEETS = ["many", "shared"] as const;
/** The product of the history prescribes minutes of waiting. */
const ACTING = [...FLEETS, "large"] as const;
const BY = { who: "bench", reason: "bench" };
/** A whole roll takes its nodes one by one, so only its first turn is run. */
const COMMANDS_OF_TURN = 2;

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
  query("windows", "", ["ListWindows", { cluster }], `/v1/clusters/${cluster}/windows`),
  query("cluster's file", "", ["GetClusterFile", { cluster }], `/v1/clusters/${cluster}/file`),
  query("approvals", "", ["ListApprovals", {}], "/v1/approvals"),
  query("members", "", ["ListMembers", {}], "/v1/members"),
  ...onShapes(
    ACTING,
    query("hosts", "hosts", ["ListHosts", {}], "/v1/hosts", "/hosts"),
    query("doctor", "doctor", ["Diagnose", {}], "/v1/doctor"),
    query("ok-to-stop", `ok-to-stop ${NODE}`, ["OkToStop", { hosts: [NODE] }], `/v1/ok-to-stop?hosts=${NODE}`),
  ),
  ...onShapes(
    ["many", "large"],
    query("nodes", "nodes", ["ListNodes", {}], "/v1/nodes"),
    query("clusters", "clusters", ["ListClusters", {}], "/v1/clusters"),
    query("tasks", "tasks", ["ListTasks", {}], "/v1/tasks"),
  ),
  ...onShapes(
    ["many", "history"],
    query("events", "events", ["ListEvents", {}], "/v1/history", "/history"),
    // The first search has to read what later ones find in memory.
    listRuns("of a ticket", "ticket", "CHG-1", { ticket: "CHG-1" }),
    listRuns("that failed", "state", "failed", { states: ["failed"] }),
    query("runs", "runs --orders", ["ListRuns", { orders: true }], "/v1/runs?orders=true"),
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
  ...onShapes(
    ["many"],
    query("why of a job", `why ${JOB}`, ["GetOrder", { order: JOB }], `/v1/orders/${JOB}`, `/runs/${JOB}`),
    query("log of a job", `log ${JOB}`, ["GetLog", { run: JOB }], `/v1/runs/${JOB}/log`),
  ),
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

async function awaitRun({ root }: Site, states: readonly string[] = ["done"]): Promise<void> {
  let last = { state: "", sentence: "" };
  for await (last of root.watch("WatchRun", { run: cluster, steps: "exceptions" }, AbortSignal.timeout(300_000)))
    if (last.state === "paused") break;
  if (!states.includes(last.state)) throw new Error(`the run is ${last.state}: ${last.sentence}`);
}

const runVerb =
  (verb: string) =>
  async (site: Site): Promise<void> => {
    const { run, plan } = await site.root.call("StartRun", { cluster, verb, ...BY });
    if (!run) throw new Error(`the ${verb} was refused: ${plan?.refused[0]?.message}`);
    await awaitRun(site);
  };

async function awaitJob({ root }: Site): Promise<void> {
  const [{ id = "" } = {}] = (await root.call("ListOrders", {})).runs;
  let last = { state: "", sentence: "" };
  for await (last of root.watch("WatchOrder", { order: id }, AbortSignal.timeout(300_000)))
    if (last.state === "paused") break;
  if (last.state !== "done") throw new Error(`${id} is ${last.state}: ${last.sentence}`);
}

const act = (verb: string): Row => ({
  ...{ title: verb, cli: `${verb} ${cluster} --yes --reason bench`, on: ACTING, finish: (site) => awaitRun(site) },
  grpc: ["StartRun", { cluster, verb, ...BY }],
});

async function abortAfterTurn(site: Site): Promise<void> {
  const { id } = await site.root.call("GetRun", { run: cluster, steps: "exceptions" });
  const countCommands = (): number => [...site.agents.commands].filter((one) => one.startsWith(`${id}/`)).length;
  await waitUntil("the first turn", () => countCommands() >= COMMANDS_OF_TURN);
  await site.root.call("Abort", { run: id, ...BY });
  await awaitRun(site, ["aborted"]);
}

const VERBS: readonly Row[] = [
  { ...act("restart"), http: [`/v1/clusters/${cluster}/runs`, { verb: "restart", reason: "bench" }] },
  { ...act("stop"), on: ["large"], after: runVerb("start") },
  { ...act("start"), on: ["large"], before: runVerb("stop") },
  {
    ...{ title: "restart --all", on: FLEETS, finish: awaitJob },
    grpc: ["StartOrder", { all: true, verb: "restart", ...BY }],
  },
  // It comes last, because it leaves unfinished work.
  { title: "roll, one turn", on: ACTING, grpc: ["StartRun", { cluster, verb: "roll", ...BY }], finish: abortAfterTurn },
];

export const listRows = ({ path, text }: Site["file"]): Row[] => [
  ...QUERIES,
  { title: "apply", cli: `apply -f ${path}`, grpc: ["Apply", { file: `${cluster}.yaml`, text, who: "bench" }] },
  planOne("restart"),
  ...onShapes(["large"], ...["stop", "start", "roll"].map(planOne)),
  planAll("stop", FLEETS),
  planAll("patch", ACTING),
  ...VERBS,
];

/** Makes the run and the job that rows read. */
export async function prepareRows(site: Site, { name }: Shape): Promise<void> {
  if (name === "large") await runVerb("restart")(site);
  if (name !== "many") return;
  // On a busy machine the agents may answer the first plans too late.
  const start = () => site.root.call("StartOrder", { all: true, verb: "restart", ...BY });
  await waitUntil("the start of a job", async () => (await start()).order !== null);
  await awaitJob(site);
}
