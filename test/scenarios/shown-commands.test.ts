/** What plans and runs say of their commands, judged by what the simulated hosts then run. */
import { expect, test } from "vitest";
import type { PlanDocument } from "../../controller/cli/output/plan/plan-document.ts";
import { renderExplain } from "../../controller/cli/output/run/render-explain.ts";
import { latestObservations } from "../../controller/cluster/observations/observation-store.ts";
import { ocientScene, singlestoreScene } from "../simulation/cases/scenes.ts";
import { loadBundled, writeCluster } from "../simulation/products/model.ts";
import { modelFleet, openCli } from "./drain/virtual-cli.ts";
import { OC_SMALL } from "./ocient-clusters.ts";

const LONG = { tags: ["long"] };
const WAREHOUSE = writeCluster("wh", "singlestore", {
  ma: { roles: ["master-aggregator"], host: "h1" },
  ca: ["child-aggregator"],
  l1: ["leaf"],
  l2: ["leaf"],
});
const openWarehouse = (faults: string[] = [], start: "up" | "stopped" = "up") =>
  openCli(singlestoreScene({ text: WAREHOUSE, attachDelaySeconds: 1, faults, start }).fleet);
const MEMBERS = { a: ["member"], b: ["member"], c: ["member"] };
const openPatroni = () => openCli(modelFleet(loadBundled("patroni"), writeCluster("db", "patroni", MEMBERS)));

test("a roll shows real arguments although its observations have expired, and explains a leaf's steps once", async () => {
  const { exits, office, fleet } = await openWarehouse();
  const plan = office().plan.bind(office());
  office().plan = async (...request) => {
    const made = await plan(...request);
    await fleet.clock.sleep(100_000);
    const readLatest = latestObservations(office().observations, "wh", office().now());
    expect(readLatest("ma", "master")).toMatchObject({ seen: false, why: "stale" });
    return made;
  };
  const screen = await exits(0, "plan roll wh -o wide");
  expect(screen).not.toMatch(/THE-|\w\.\. /);
  expect(screen).toMatch(/DETACH LEAF '[^']+':3306 as memsql on ma \(host h1\) for l2/);
  expect(screen).toMatch(/l2 +leaf up +same as \d+-\d+, with DETACH LEAF/);
  expect(screen.match(/a detach promotes the replicas first/g)).toHaveLength(1);
  expect(await exits(0, "plan roll wh -o runbook")).not.toMatch(/THE-(LEAF|MASTER|MEMSQL)/);
});

test("an argument that could not be read says so, and why", LONG, async () => {
  const { muster } = await openWarehouse(["ma:sql-silent"]);
  expect((await muster("plan roll wh -o wide")).out).toMatch(/THE-LEAF-HOST, THE-LEAF-PORT could not be read: \w/);
});

const openOcient = () => {
  const pipelines = ["orders", "clicks"].map((name) => ({
    database: "shop",
    name,
    state: "RUNNING" as const,
    node: "l-1",
  }));
  return openCli(ocientScene({ text: OC_SMALL, setup: { lat: false, pipelines } }).fleet);
};

test.for([
  ["roll wh", openWarehouse, "ATTACH LEAF"],
  ["restart oc-small", openOcient, "START PIPELINE"],
] as const)("%s runs the commands of its plan, on those nodes", LONG, async ([line, open, statement]) => {
  const { exits, session, fleet } = await open();
  const { phases }: PlanDocument = JSON.parse(await exits(0, `plan ${line} -o json`));
  const planned = phases
    .flatMap(({ does }) => does)
    .flatMap(({ runsOn, argv, each }) =>
      (each.length > 0 ? each : [""]).map((value) => `${runsOn} ${argv.join(" ").replace("{database}", value)}`),
    );
  await exits(0, `${line} --yes`);
  const { entries } = await session.call("GetLog", { run: `${fleet.cluster.name}.1` });
  const ran = entries.flatMap(({ command }) =>
    command ? `${command.id.split("/")[2]} ${command.argv.join(" ")}` : [],
  );
  expect(ran.join()).toContain(statement);
  expect(ran.filter((command) => !planned.includes(command))).toEqual([]);
});

test.for([
  ["host drain l1 --yes", openWarehouse],
  ["plan restart wh", openWarehouse],
  ["plan restart oc-small", () => openCli(ocientScene({ text: OC_SMALL }).fleet)],
] as const)("%s reads every argument of a healthy cluster", LONG, async ([line, open]) => {
  const screen = await (await open()).exits(0, `${line} -o wide`);
  expect(screen).toContain("Runs ");
  expect(screen).not.toMatch(/THE-|could not be read/);
});

test("a pause names the node that ran the failed command, and its state once", LONG, async () => {
  const { exits, muster } = await openWarehouse(["l1:attach-fails"]);
  expect(await exits(5, "roll wh --yes")).toContain("The command on ma exited with 1, and l1 is not attached");
  const run = JSON.parse((await muster("why wh -o json")).out);
  // Commands in virtual time print nothing.
  run.pause.output = ["ERROR"];
  expect(renderExplain(run, 0, { width: 100, colour: false })).toContain("Last output of the command on ma for l1");
  expect(await exits(0, "log wh.1")).toContain("NO REBALANCE (as memsql) on ma: exited 1");
  for (const line of ["status wh", "runs"]) expect((await muster(line)).out.match(/\bPaused:/)).toBeNull();
});

test("only a plan that takes the leader warns of a switchover, and its run shows the new leader", async () => {
  const { exits, fleet, commands, pass } = await openPatroni();
  const leader = (await fleet.plan("roll")).bindings.leader?.node ?? "";
  const [replica] = Object.keys(MEMBERS).filter((name) => name !== leader);
  expect(await exits(0, `plan roll db --nodes ${replica}`)).not.toContain("during the switchover");
  expect(await exits(130, `roll db --nodes ${leader} --yes --detach`)).toContain("during the switchover");
  await fleet.until(() => commands().includes(`${leader} stop`), "the former leader stops");
  expect(await exits(0, "why db.1 -o wide")).toMatch(new RegExp(`^Leader +(?!${leader})\\w .*checked`, "m"));
  await pass(120_000);
  expect(await exits(0, "why db.1 -o wide")).toMatch(new RegExp(`^Leader +${leader} .*until its turn`, "m"));
});

test("a first restart that hangs with the cluster down asks a person to check", LONG, async () => {
  const { exits, fleet, pass, commands } = await openPatroni();
  const leader = (await fleet.plan("roll")).bindings.leader?.node ?? "";
  await exits(130, "restart db --yes --detach");
  await fleet.until(() => commands().includes(`${leader} stop`), "the leader stops");
  fleet.hosts.setFault?.(leader, "never-reaches", true);
  await pass(30_000);
  expect(await exits(0, "why db")).toContain("Nothing to do");
  await pass(150_000);
  const screen = (await exits(0, "why db")).replaceAll("\n", " ");
  expect(screen).not.toContain("Nothing to do");
  expect(screen).toMatch(new RegExp(`no progress for \\d min, and sees no node up. Check .* on ${leader}`));
});

test("a long recovery that advances needs nobody", LONG, async () => {
  const { exits, pass } = await openWarehouse(["l1:slow-recovery=1800"], "stopped");
  await exits(130, "start wh --yes --detach");
  await pass(400_000);
  expect(await exits(0, "why wh")).toContain("Nothing to do");
});
