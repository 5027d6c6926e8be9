/** The rows that start, steer or end a run or a job. */
import { ACTING, FLEETS, NODE, type Row } from "./row.ts";
import { CLUSTER as cluster, type Shape } from "./shapes.ts";
import { type Site, waitUntil } from "./site.ts";

const BY = { who: "bench", reason: "bench" };
/** A whole roll takes its nodes one by one, so only its first turn is run. */
const COMMANDS_OF_TURN = 2;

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

/** Begins a restart, and waits until it has sent every stop. It stays open until the agents are released. */
async function stallRestart(site: Site): Promise<void> {
  site.agents.stall();
  const commandsBefore = site.agents.commands.size;
  const { plan, run } = await site.root.call("StartRun", { cluster, verb: "restart", ...BY });
  if (!run || !plan) throw new Error(`the restart was refused: ${plan?.refused[0]?.message}`);
  await waitUntil("every stop", () => site.agents.commands.size - commandsBefore >= plan.nodes.length);
}

async function pauseRun(site: Site): Promise<void> {
  await site.root.call("Pause", { run: cluster, ...BY });
  await awaitRun(site, ["paused"]);
}

async function finishPausedRun(site: Site): Promise<void> {
  site.agents.release();
  await site.root.call("Resume", { run: cluster, ...BY });
  await awaitRun(site);
}

const steer = (verb: string, method: "Pause" | "Resume" | "Abort"): Row => ({
  ...{ title: verb, on: ["many", "large"], cli: `${verb} ${cluster}` },
  grpc: [method, { run: cluster, ...BY }],
  http: [`/v1/runs/${cluster}/${verb}`, {}],
});

const STEERING: readonly Row[] = [
  {
    ...steer("pause", "Pause"),
    before: stallRestart,
    finish: (site) => awaitRun(site, ["paused"]),
    after: finishPausedRun,
  },
  {
    ...steer("resume", "Resume"),
    async before(site) {
      await stallRestart(site);
      await pauseRun(site);
      site.agents.release();
    },
    finish: (site) => awaitRun(site),
  },
  {
    ...steer("abort", "Abort"),
    before: stallRestart,
    finish: (site) => awaitRun(site, ["aborted"]),
    async after(site) {
      site.agents.release();
      await runVerb("start")(site);
    },
  },
];

const ofHost = (verb: string) => ({ verb, options: { hosts: [NODE] } });

const actOnHost = (verb: string): Row => ({
  ...{ title: `host ${verb}`, on: ACTING, cli: `host ${verb} ${NODE} --yes --reason bench`, finish: awaitJob },
  grpc: ["StartOrder", { ...ofHost(verb), ...BY }],
  http: ["/v1/orders", { ...ofHost(verb), reason: "bench" }],
});

const runOnHost =
  (verb: string) =>
  async (site: Site): Promise<void> => {
    const { order } = await site.root.call("StartOrder", { ...ofHost(verb), ...BY });
    if (!order) throw new Error(`the ${verb} was refused`);
    await awaitJob(site);
  };

export const VERBS: readonly Row[] = [
  { ...act("restart"), http: [`/v1/clusters/${cluster}/runs`, { verb: "restart", reason: "bench" }] },
  { ...act("stop"), on: ["large"], after: runVerb("start") },
  { ...act("start"), on: ["large"], before: runVerb("stop") },
  {
    ...{ title: "restart --all", on: FLEETS, finish: awaitJob },
    grpc: ["StartOrder", { all: true, verb: "restart", ...BY }],
  },
  ...STEERING,
  { ...actOnHost("drain"), after: runOnHost("return") },
  { ...actOnHost("return"), before: runOnHost("drain") },
  // It comes last, because it leaves unfinished work.
  { title: "roll, one turn", on: ACTING, grpc: ["StartRun", { cluster, verb: "roll", ...BY }], finish: abortAfterTurn },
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
