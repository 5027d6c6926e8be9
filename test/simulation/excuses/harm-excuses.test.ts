/** Each cause excuses its own harm, and a deliberately wrong command right beside it is still a violation. */
import { expect, test } from "vitest";
import { decide } from "../../../controller/cluster/run/decide/decide-run.ts";
import type { RunEvent } from "../../../controller/cluster/run/model/run-events.ts";
import { bugs } from "../bugs/bugs.ts";
import { type Flaws, sound, soundController } from "../bugs/flaws.ts";
import { dice } from "../kernel/dice.ts";
import { Operator } from "../operator.ts";
import { loadProduct } from "../products/all.ts";
import { AnyHosts } from "../products/any-product.ts";
import { ModelHosts } from "../products/model-hosts.ts";
import { Stage } from "../stage.ts";

async function setStage(product: string, flaws: Flaws = sound) {
  const model = await loadProduct(product);
  const stage = new Stage({ model, scene: model.measured, dice: dice(1), controllers: 1, flaws });
  const { world, witness } = stage;
  if (!(world instanceof ModelHosts)) throw new TypeError("not a model");
  world.inStorm = true;
  const operator = new Operator(stage, dice(2));
  await stage.someoneLeads();
  await operator.apply(stage.scene.text);
  const runCommand = async (node: string, action: string) => {
    witness.typed(`db.1/1/${node}/${action}/1`);
    const { id } = stage.scene.declared.nodes.find(({ name }) => name === node) ?? {};
    void (id ? world.call(node, "memsqlctl", action, "--memsql-id", id, "--yes") : world.run(node, action));
    await stage.pass(1_000);
  };
  const judge = () => {
    for (const harm of world.harms)
      if (!witness.waivers.excuse(witness, harm)) witness.fault(`harm: ${harm.harm}: ${harm.message}`);
    return { faults: witness.faults.join("\n"), excuses: witness.excuses.map(({ name }) => name) };
  };
  return { stage, world, witness, operator, runCommand, judge };
}

/** The leader of a restart takes a write and loses power, right after it was seen up or right after a replica's start was decided. */
async function loseLeader(at: "phase-ended" | "command-issued", flaws?: Flaws) {
  const { stage, world, witness, operator, judge } = await setStage("patroni", flaws);
  const leader = Object.keys(stage.scene.hosts).find((node) => world instanceof AnyHosts && world.leads(node)) ?? "";
  const strike = (_log: string, _n: number, { type }: RunEvent) => {
    if (type !== at || !witness.starts.some(({ id }) => id.includes(`/${leader}/start/`))) return;
    witness.onEvent.delete(strike);
    stage.world.takeWrite?.();
    stage.hosts.get(leader)?.switchOff();
  };
  witness.onEvent.add(strike);
  await operator.start("restart", null);
  await stage.clock.until(() => operator.run?.status.is !== "running" || world.harms.length > 0, 120_000);
  return judge();
}

test("an older copy may start only if its leader failed after the probe for that command", async () => {
  const think: typeof decide = (run, input) => decide(Object.assign(run, { achieved: new Map() }), input);
  const trustsOldLeader = { ...sound, controller: () => ({ ...soundController, think }) };
  expect((await loseLeader("phase-ended", trustsOldLeader)).faults).toContain("harm: stale-first");
  expect(await loseLeader("phase-ended")).toEqual({ faults: "", excuses: [] });
  const { faults, excuses } = await loseLeader("command-issued");
  expect([faults, excuses[0]]).toEqual(["", "changed-after-probe"]);
});

test("a leader that fails a moment before a start is no excuse if nobody has probed it for that start", async () => {
  const think: typeof decide = (run, input) => {
    for (const { plan } of run.phases) Object.assign(plan, { meanwhile: [] });
    // Without turns, nothing else checks the cluster before this start.
    for (const { plan } of run.phases) Object.assign(plan, { turn: undefined });
    return decide(run, input);
  };
  const trustsOldLeader = { ...sound, controller: () => ({ ...soundController, think }) };
  expect((await loseOthersInRoll(trustsOldLeader)).faults).toContain("harm: stale-first");
  expect(await loseOthersInRoll(sound)).toEqual({ faults: "", excuses: [] });
});

/** The other nodes take a write and lose power, right after the first node of a roll was seen stopped. */
async function loseOthersInRoll(flaws: Flaws) {
  const { stage, world, witness, operator, judge } = await setStage("patroni", flaws);
  const strike = (_log: string, _n: number, event: RunEvent) => {
    if (event.type !== "step-seen" || witness.starts.length === 0) return;
    witness.onEvent.delete(strike);
    stage.world.takeWrite?.();
    for (const host of stage.hosts.values()) if (host.name !== event.node) host.switchOff();
  };
  witness.onEvent.add(strike);
  await operator.start("roll", null);
  await stage.clock.until(() => world.harms.length > 0, 60_000);
  return judge();
}

test.each([
  { bug: "lie-about-fsync", faults: expect.stringContaining("was started twice") },
  { bug: "no bug", faults: "" },
])("a loss of power before the agent's answer excuses no second start: $bug", async ({ bug, faults }) => {
  const { stage, witness, operator } = await setStage("galera", bugs[bug]);
  stage.watch = (_caller, kind, when) => {
    if (kind !== "units.startTransient" || when !== "after") return;
    stage.watch = () => undefined;
    stage.hosts.get(witness.starts[0]?.host ?? "")?.losePower(5_000);
  };
  await operator.start("stop", null);
  await stage.pass(30_000);
  expect(witness.faults.join("\n")).toEqual(faults);
});

test.each(["dies", "crash-loop", "sql-denied"])(
  "SingleStore: %s on a leaf excuses no wrong order of aggregators",
  async (fault) => {
    const { world, runCommand, judge } = await setStage("singlestore");
    world.setFault("l1", fault, true);
    await runCommand("c1", "stop-node");
    expect(judge().faults).toContain("child-stopped-under-master");
  },
);

test("SingleStore: a boot without an enabled unit excuses no start before the leaves", async () => {
  const { stage, world, runCommand, judge } = await setStage("singlestore");
  for (const node of ["m1", "l1"]) world.killed(node);
  await stage.pass(60_000);
  for (const node of ["m1", "l1"]) world.revived(node);
  await runCommand("m1", "start-node");
  expect(judge().faults).toContain("master-started-before-leaves-recovered");
});

test("Ocient: a fault that changes nothing by itself excuses no wrong order", async () => {
  const { world, runCommand, judge } = await setStage("ocient");
  world.setFault("f1", "never-ready", true);
  await runCommand("f1", "kill-rolehostd");
  expect(judge().faults).toContain("foundation-before-loaders");
});

test("Ocient: a young query is no excuse for a run that never saw the system idle", async () => {
  const { world, runCommand, judge } = await setStage("ocient");
  world.fault("f1:query-holds=600");
  Object.assign(world.world.setup, { parityWidth: 0 });
  await runCommand("f1", "quiesce");
  expect(judge().faults).toContain("beyond-parity");
});

test.each([
  ["m1", { faults: "", excuses: ["person-skipped"] }],
  ["l1", { faults: expect.stringContaining("child-stopped-under-master"), excuses: [] }],
])("a child is stopped under its master after a skip of %s", async (node, expected) => {
  const { witness, runCommand, judge } = await setStage("singlestore");
  witness.waivers.takeEvent("db.1", { type: "skipped", node } as RunEvent, 0);
  await runCommand("c1", "stop-node");
  expect(judge()).toEqual(expected);
});

test.each([
  ["c1", { faults: "", excuses: ["person-overrode"] }],
  ["l1", { faults: expect.stringContaining("child-stopped-under-master"), excuses: [] }],
])("a child is stopped under its master after an override for %s", async (node, expected) => {
  const { witness, runCommand, judge } = await setStage("singlestore");
  const [rule, atMs] = ["another-aggregator", 0];
  witness.waivers.takeEvent("db.1", { type: "paused", rule, node } as RunEvent, atMs);
  witness.waivers.takeEvent("db.1", { type: "resumed", who: "ann", accept: [rule], token: 1, atMs }, atMs);
  await runCommand("c1", "stop-node");
  expect(judge()).toEqual(expected);
});

test.each([
  { afterMs: 1_000, isPausing: true, faults: [] },
  { afterMs: 1_000, isPausing: false, faults: [expect.stringContaining("after the pause")] },
  { afterMs: 31_000, isPausing: true, faults: expect.arrayContaining([expect.stringContaining("after its decision")]) },
])("a command is sent $afterMs ms after a pause, which is still being written: $isPausing", async (row) => {
  const { stage, witness, operator } = await setStage("etcd");
  stage.network.holdsCommandMs = 600_000;
  await operator.start("stop", null);
  await stage.clock.until(() => stage.network.holdsCommandMs === null, 60_000);
  const [id = ""] = witness.logs.of("db.1").issued.keys();
  await operator.ask({ do: "pause", who: "test" });
  stage.leader?.process.freeze();
  await stage.pass(row.afterMs);
  witness.sent(id, row.isPausing);
  witness.started("a host", id);
  expect(witness.faults).toEqual(row.faults);
});
