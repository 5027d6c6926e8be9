/** Walks the table of options by verb, through the API of a controller with a simulated SingleStore or Ocient. */
import { expect, test } from "vitest";
import { OPTION_ROWS, type OptionName } from "../../../shared/plan-options.ts";
import { findEffect, readVerb, VERBS } from "../../../shared/verbs.ts";
import { stageSharedHosts } from "../../simulation/cases/patch-desk.ts";
import { openDrifting } from "../../simulation/drift/play-drift.ts";
import { SiteTasks } from "../../simulation/hosts/site-tasks.ts";
import { loadBundled, writeCluster } from "../../simulation/products/model.ts";
import { modelFleet, openCli } from "../drain/virtual-cli.ts";

const FOR_ORDERS = ["powerOff", "powerOn", "keepOn", "withinSeconds", "inWindow", "at"];
/** What only repeats the request, or follows from the time. */
const ECHOES = /^(id|pin|options|command|commands|next|.*Ms)$/;

const listValues = (node: string, wallMs: number): Partial<Record<OptionName, unknown>> => ({
  overrides: ["window", "needs-down", "drained-by-other"],
  without: [node],
  leader: node,
  keepOn: [node],
  job: "kernel",
  hosts: [node],
  reboot: "always",
  outage: ["db"],
  parallel: 1,
  withinSeconds: 60,
  nodes: [node],
  soak: "7m",
  at: new Date(wallMs + 86_400_000).toISOString(),
  before: "change",
  whileDown: "change",
  after: "change",
  byTask: "change",
  undo: "db.1",
  resumes: "db.1",
  taskNodes: [node],
  siteChecks: ["shop"],
  taskClusters: ["other"],
});

const PATRONI = writeCluster("db", "patroni", { a: ["member"], b: ["member"], c: ["member"] });
const DB = { name: "db", product: "galera", hosts: ["h1", "h2", "h3"] };
const CLOSED = 'windows: { zone: UTC, open: ["Sat 03:17 for 1m"] }';
/** Additions to the cluster file, without which the option would have nothing to change. */
const IN_FILE: Partial<Record<OptionName, string>> = {
  overrides: `${CLOSED}\nneeds: [other]`,
  inWindow: CLOSED,
  noCanary: "rollout: { canary: true }",
};
/** They leave a second cluster or a drained host behind. */
const LAST = ["job", "overrides", "wholeSite"];

test.for(Object.keys(VERBS))("each option of %s changes its plan, warns, or is refused", async (verb) => {
  const [product, node, host] =
    verb === "quiesce" ? (["ocient", "f1", "f2"] as const) : (["singlestore", "l1", "l2"] as const);
  const { session, exits, pass, apply, world, fleet } = await openDrifting(product);
  new SiteTasks(fleet.stage, { change: {} });
  await pass(10_000);
  if (verb === "start") await exits(0, "stop db --yes");
  if (verb === "return") await exits(0, `host drain ${host} --yes`);
  const isOfHost = verb === "drain" || verb === "return";
  const plan = async (name: OptionName, some: object) => {
    const options = {
      ...(isOfHost && { hosts: [host] }),
      ...(verb === "quiesce" && { nodes: [host] }),
      ...(name === "taskClusters" && verb === "patch" && { before: "change" }),
      ...(name === "parallel" && verb === "restart" && { after: "change" }),
      ...((name === "taskNodes" || name === "parallel") && verb === "start" && { resumes: "db.1", after: "change" }),
      ...(name === "keepOn" && verb === "stop" && { powerOff: true }),
      ...(name === "wholeSite" && /^st/.test(verb) && (verb === "start" ? { powerOn: true } : { powerOff: true })),
      ...some,
    };
    const answer =
      isOfHost || verb === "patch" || FOR_ORDERS.some((one) => one === name || one in options)
        ? session.call("PlanOrder", { verb, clusters: isOfHost ? [] : ["db"], options })
        : session.call("MakePlan", { verb, cluster: "db", options });
    return await answer.then(
      (found) => JSON.stringify(found, (key, value) => (ECHOES.test(key) ? undefined : value)),
      (error) => `error: ${error.message}`,
    );
  };
  const file = writeCluster("db", product, world.layout);
  for (const [name] of OPTION_ROWS.toSorted(([a], [b]) => LAST.indexOf(a) - LAST.indexOf(b))) {
    await apply(`${file}\n${IN_FILE[name] ?? ""}\n`);
    if (name === "job" && isOfHost) {
      if (verb === "return") await exits(0, `host return ${host} --yes`);
      await exits(0, `host drain ${host} --job kernel --yes`);
    }
    if (name === "overrides")
      await apply(
        writeCluster(
          "other",
          product,
          Object.fromEntries(Object.entries(world.layout).map(([one, roles]) => [`x${one}`, roles])),
        ),
      );
    const changed = await plan(name, { [name]: listValues(node, fleet.stage.clock.wall())[name] ?? true });
    const effect = findEffect(name, readVerb(verb));
    const isRefused = /^error|"refused":\[\{/.test(changed);
    expect
      .soft(changed.includes("has no effect"), `${name} warns`)
      .toBe(effect === "no-effect" || effect === "lacking");
    if (effect === "refused" || effect === "lacking") expect.soft(isRefused, `${name} is refused`).toBe(true);
    if (effect !== "honoured") continue;
    // These change only the run: see the test at the end, and test/scenarios/advice.
    if (name !== "parallel" && name !== "resumes")
      expect.soft(changed !== (await plan(name, {})), `${name} changes the plan`).toBe(true);
  }
});

test("the leader's flag changes each plan of a product that has a leader", async () => {
  const { muster, exits } = await openCli(modelFleet(loadBundled("patroni"), PATRONI));
  for (const line of ["stop db", "start db", "restart db", "roll db", "patch db"]) {
    await exits(0, `plan ${line}`);
    expect((await muster(`plan ${line} --leader c`)).out, line).toContain("--leader");
  }
});

test("parallel changes the run of a patch", async () => {
  const listFirstStops = async (options: object) => {
    const { desk, ran } = await stageSharedHosts([DB, { ...DB, name: "kv", hosts: ["k1", "k2", "k3"] }]);
    await desk.start([], { hosts: ["h1", "k1"], ...options });
    await desk.until(() => ran.includes("reboot h1"));
    return ran.filter((command) => command.startsWith("stop"));
  };
  expect(await listFirstStops({})).toHaveLength(2);
  expect(await listFirstStops({ parallel: 1 })).toHaveLength(1);
});
