/** Named tasks through the command line, judged by what the simulated hosts ran. */
import { expect, onTestFinished, test } from "vitest";
import { clean } from "../../simulation/cases/checks.ts";
import { singlestoreScene } from "../../simulation/cases/scenes.ts";
import type { DriftingCluster, DriftingProduct } from "../../simulation/drift/drifting-cluster.ts";
import { openDrifting } from "../../simulation/drift/play-drift.ts";
import { SiteTasks } from "../../simulation/hosts/site-tasks.ts";
import { loadBundled, writeCluster } from "../../simulation/products/model.ts";
import type { SingleStoreHosts } from "../../simulation/products/singlestore.ts";
import { modelFleet, openCli } from "../drain/virtual-cli.ts";

const PATRONI = writeCluster("db", "patroni", { a: ["member"], b: ["member"], c: ["member"] });

async function open(written: Record<string, object>, product?: DriftingProduct) {
  const cli = await (product ? openDrifting(product) : openCli(modelFleet(loadBundled("patroni"), PATRONI)));
  const { stage } = cli.fleet;
  stage.world.runOnHost = async () => 0;
  // Following a leaf through minutes of recovery would take most of a test's time.
  if (product === "singlestore") (stage.world as DriftingCluster).members.fault("*:slow-recovery=8");
  onTestFinished(() => expect([...stage.world.harms, ...stage.witness.faults]).toEqual([]));
  return { ...cli, tasks: new SiteTasks(stage, written) };
}

test("a plan shows the command, and is refused where a host lacks the task or keeps it for another cluster", async () => {
  const { exits, fleet, commands } = await open({ change: { user: "postgres" }, other: { clusters: ["shop"] } });
  for (const line of ["roll db", "patch db", "restart db", "roll db -o runbook"])
    expect(await exits(0, `plan ${line} --while-down change`), line).toContain("/opt/change");
  expect(await exits(3, "roll db --after other --yes")).toContain("limits it to shop");
  fleet.host("b").tasks = {};
  for (const verb of ["roll", "restart", "patch"])
    expect(await exits(3, `${verb} db --before change --yes`)).toContain(
      "cannot run on b: agent.yaml has no such task",
    );
  for (const flags of ["--before /bin/sh", "--before change --after change", "--before change --before other"])
    await exits(2, `roll db ${flags} --yes`);
  expect(commands()).toEqual([]);
});

test.for(["roll", "patch"])("a %s runs no other command than the one that its plan showed", async (verb) => {
  const { exits, muster, fleet, tasks } = await open({ change: {} });
  const edit = (program: string) => void Object.assign(fleet.host("c").tasks.change ?? {}, { run: [program] });
  const plan = JSON.parse(await exits(0, `plan ${verb} db --before change -o json`));
  edit("/opt/second");
  expect((await muster(`${verb} db --before change --plan ${plan.id} --yes`)).exit).not.toBe(0);
  expect(tasks.begun).toEqual([]);
  tasks.perform = () => edit("/opt/third");
  expect(await exits(5, `${verb} db --before change --yes${verb === "patch" ? " --reboot never" : ""}`)).toMatch(
    /another command|has changed/,
  );
  expect(tasks.begun).toEqual(["b task.change up"]);
});

test("a task that fails before the first stop leaves everything up, and only a retry repeats it", async () => {
  const { exits, tasks, commands } = await open({ backup: { once: true } });
  tasks.perform = () => Number(tasks.begun.length === 1);
  await exits(5, "restart db --before backup --yes");
  await exits(0, "resume db");
  await exits(5, "watch db");
  expect(commands()).toEqual(["a task.backup"]);
  await exits(0, "retry db a");
  expect(await exits(0, "watch db")).toMatch(/Task +backup, once for the cluster: done on a/);
  expect(tasks.begun).toHaveLength(2);
});

test("an undo takes the failed node first, leaves the untouched one alone, and cannot be repeated", async () => {
  const { exits, tasks, commands } = await open({ change: {} });
  tasks.perform = () => Number(tasks.begun.length === 2);
  const pause = await exits(5, "roll db --while-down change --yes");
  expect(pause).toContain("muster abort db.1 --undo");
  expect(pause).toContain("end the run, and undo change on b, c");
  expect(await exits(0, "abort db.1 --undo")).toContain("not run on a; undone on b, c");
  await exits(3, "abort db.1 --undo");
  expect(tasks.begun.slice(2)).toEqual(["c undo.change down", "b undo.change down"]);
  expect(commands()).not.toContain("a stop");
  await exits(0, "status --check");
});

test.for(["fails", "is interrupted"])(
  "after a blackout, autostart does not start a node whose task %s",
  async (fate) => {
    const { exits, tasks, fleet, apply, pass } = await open({ change: {} });
    await apply(`${PATRONI}autostart: true\n`);
    await pass(70_000);
    tasks.perform = () => (fate === "fails" ? 1 : new Promise(() => {}));
    await exits(130, "roll db --while-down change --yes --detach");
    await pass(60_000);
    for (const host of fleet.stage.hosts.values()) host.losePower();
    await pass(600_000);
    expect(
      ["a", "b", "c"].filter((node) => fleet.hosts.isRunning?.(node)),
      await exits(1, "status --check"),
    ).toEqual(["a", "c"]);
    expect(await exits(3, "start db --yes")).toContain("task-unfinished");
    tasks.perform = () => 0;
    await exits(0, "abort db.1 --undo");
    await exits(0, "status --check");
  },
);

test("SingleStore: a start-up setting is written once, before the restart", async () => {
  const { exits, tasks, commands } = await open({ "time-zone": { once: true } }, "singlestore");
  await exits(0, "restart db --before time-zone --yes");
  expect(tasks.begun).toEqual(["m1 task.time-zone up"]);
  expect(commands()[0]).toBe("m1 task.time-zone");
});

test("SingleStore: the data of each leaf is moved while it is down", async () => {
  const { exits, tasks } = await open({ "move-data": {} }, "singlestore");
  await exits(0, "roll db --nodes l1,l2 --while-down move-data --yes");
  expect(tasks.begun).toEqual(["l1 task.move-data down", "l2 task.move-data down"]);
});

test.for([
  ["singlestore", "l1", "l2"],
  ["ocient", "f1", "f2"],
] as const)("%s: an undo goes on to the other node once the failed one is back", async ([product, good, bad]) => {
  const { exits, tasks } = await open({ change: {} }, product);
  tasks.perform = () => Number(tasks.begun.length === 2);
  await exits(5, "roll db --while-down change --yes");
  await exits(0, "abort db --undo");
  expect(tasks.begun.slice(2)).toEqual([`${bad} undo.change down`, `${good} undo.change down`]);
  await exits(0, "status --check");
});

test("Ocient: a canary that begins stopped gets every step of the stop that follows", async () => {
  const { exits, tasks, fleet, commands } = await open({ change: {} }, "ocient");
  (fleet.hosts as DriftingCluster).members.fault("*:restart-always");
  tasks.perform = () => Number(tasks.begun.length === 1);
  await exits(5, "restart db --canary --while-down change --yes");
  await exits(0, "abort db");
  await exits(0, "restart db --canary --while-down change --yes");
  expect(commands()).toContain(`${tasks.begun[0]?.split(" ")[0]} forbid-restart`);
});

test("SingleStore: the vendor's tool restarts the nodes, and the pause names those left behind", async () => {
  const { exits, tasks, fleet, commands, session } = await open({ upgrade: {} }, "singlestore");
  const { phases } = await session.call("MakePlan", { cluster: "db", verb: "roll", options: { nodes: ["c1", "c2"] } });
  tasks.perform = async () => {
    fleet.hosts.beginRun?.("roll");
    for (const { action, does } of phases)
      for (const { node, argv } of does) {
        await fleet.hosts.run(node, action, argv);
        await fleet.clock.sleep(60_000);
      }
  };
  // Nobody watches it, which is several times faster.
  const plan = await exits(130, "restart db --by-task upgrade --yes --detach");
  await fleet.settled();
  const screen = await exits(5, "watch db");
  expect(plan).toContain("It chooses the sequence, and Muster cannot pause it.");
  expect(fleet.sentences.join("\n")).toMatch(/Back: c1. Down: c2/);
  expect(screen).toMatch(/LEFT\s+BEHIND,\s+not\s+restarted:\s+m1,\s+l1/);
  expect(commands()).toEqual(["m1 task.upgrade"]);
});

test("SingleStore: after the vendor's upgrade, the verdict names the versions", { tags: ["long"] }, async () => {
  const { exits, tasks, fleet, session } = await open({ upgrade: { within: "1h" } }, "singlestore");
  const hosts = (fleet.hosts as DriftingCluster).members as SingleStoreHosts;
  const { phases } = await session.call("MakePlan", { cluster: "db", verb: "restart" });
  tasks.perform = async () => {
    for (const { action, does } of phases.filter(({ action }) => action.endsWith("-node"))) {
      for (const { node, argv } of does) {
        if (action === "start-node" && node !== "l4") hosts.versions.set(node, "8.7.1");
        await hosts.run(node, action, argv);
      }
      await fleet.clock.sleep(action === "start-node" && does.length === 4 ? 420_000 : 20_000);
    }
  };
  const screen = await exits(0, "restart db --by-task upgrade --override left-behind --yes");
  expect(screen).not.toMatch(/Running the task.*no progress/);
  expect(screen).toMatch(/m1, c1, c2, l1, l2, l3 \(8.5.14 to 8.7.1\).*Note +LEFT BEHIND on 8.5.14: l4/s);
});

test("AtScale: a task runs on every node in the outage, and a failure is undone by a restart", async () => {
  const { exits, tasks, fleet, session } = await open({ configure: {} }, "atscale");
  await exits(0, "restart db --while-down configure --yes");
  expect(tasks.begun.toSorted()).toEqual(fleet.cluster.nodes.map(({ name }) => `${name} task.configure down`).sort());
  tasks.changes.clear();
  tasks.perform = () => Number(tasks.begun.length === 7);
  await exits(5, "restart db --while-down configure --yes");
  expect(JSON.stringify(await session.call("GetRun", { run: "db.2" }))).not.toContain("no condition");
  await exits(0, "abort db --undo");
  expect([...tasks.changes]).toEqual([]);
  expect(await exits(0, "status --check")).toContain("5/5");
});

test("a patch by group names who goes down together, and a failed host can be skipped", async () => {
  const { exits, fleet } = await open({}, "singlestore");
  const patched: string[] = [];
  fleet.stage.world.runOnHost = async (host) => Number(patched.push(host) > 0 && host === "l1");
  expect(await exits(5, "patch db --by-group --hosts l1,l2,l3,l4 --reboot never --yes")).toMatch(
    /1 +l1, l3 together +at once +drain db, patch, return db\n2 +l2, l4 together +after 1/,
  );
  await exits(0, "skip order.1 l1 --reason later");
  expect(await exits(0, "watch order.1")).toContain("3 of 4 hosts patched");
  expect(patched.toSorted()).toEqual(["l1", "l2", "l3", "l4"]);
  await exits(0, "status --check");
});

test("a host of a group cannot be skipped while its patch hangs, and gets no start", async () => {
  const { exits, fleet, commands, pass } = await open({}, "singlestore");
  fleet.stage.world.runOnHost = async (host) => (host === "l1" ? await new Promise<number>(() => {}) : 0);
  await exits(130, "patch db --by-group --reboot never --yes --detach");
  await pass(3_700_000);
  expect(await exits(3, "skip order.1 l1 --reason later")).toContain("patch l1 has no result yet");
  await pass(600_000);
  expect(
    commands()
      .filter((line) => /-node$/.test(line))
      .sort(),
  ).toEqual(["l1 stop-node", "l3 stop-node"]);
});

async function timePatch(leaves: number, flags: string) {
  const nodes = Object.fromEntries(Array.from({ length: leaves }, (_, i) => [`l${i + 1}`, ["leaf"]]));
  const text = writeCluster("wh", "singlestore", { m1: ["master-aggregator"], c1: ["child-aggregator"], ...nodes });
  const scene = singlestoreScene({ text, faults: ["*:slow-recovery=8"], attachDelaySeconds: leaves > 4 ? 120 : 4 });
  const { stage, clock } = scene.fleet;
  const patched: string[] = [];
  stage.world.runOnHost = async (host) => {
    patched.push(`${host} ${scene.hosts.isRunning(host) ? "up" : "down"}`);
    return await clock.sleep(120_000).then(() => 0);
  };
  const { exits, office } = await openCli(scene.fleet);
  await exits(130, `patch wh --reboot never --yes --detach${flags}`);
  await scene.fleet.until(() => office().jobs.find("order.1")?.status.is !== "running", "the patch ends", 86_400_000);
  await exits(0, "watch order.1");
  expect(patched.toSorted()).toEqual([...stage.hosts.keys()].map((host) => `${host} down`).sort());
  clean(scene);
  return clock.nowMs / 60_000;
}

test("the hosts of a group are patched together", async () => {
  expect(await timePatch(4, " --by-group")).toBeLessThan((await timePatch(4, "")) - 4);
});

test("64 leaves are patched by group in under a tenth of the time", {
  tags: ["long"],
  timeout: 1_800_000,
}, async () => {
  const [byGroup, byHost] = [await timePatch(64, " --by-group"), await timePatch(64, "")];
  console.log(`by group ${byGroup.toFixed(1)} min, by host ${byHost.toFixed(1)} min`);
  expect(byGroup).toBeLessThan(byHost / 10);
});
