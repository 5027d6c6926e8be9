/** Canaries and soaks on Patroni's model, judged by the commands that the hosts have run. */

import { expect, test } from "vitest";
import { decide } from "../../../controller/cluster/run/decide/decide-run.ts";
import { sound, soundController } from "../bugs/flaws.ts";
import { loadProduct } from "../products/all.ts";
import type { AnyHosts } from "../products/any-product.ts";
import type { Verb } from "./changed-run.ts";
import { ChangedRun, chooseScene } from "./changed-run.ts";

const model = await loadProduct("patroni");

async function begin(verb: Verb, fault = "", flaws = sound, soak = "1m") {
  const run = new ChangedRun(model, chooseScene(model)(), verb, { flaws });
  const world = run.stage.world as AnyHosts;
  world.inStorm = false;
  const [first = "", second = ""] = world.listSuccessors();
  const leader = run.nodes.find(world.leads) ?? "";
  if (fault) world.fault(`*:${fault}`);
  await run.begin("", undefined, `rollout: { canary: true, soak: ${soak} }\n`);
  const answer = async (request: object) => {
    const { is } = await run.operator.ask({ do: "resume", who: "ann", accept: [], ...request });
    await run.settle(0);
    return is;
  };
  const awaitSoak = () => run.stage.clock.until(() => run.operator.sentence.startsWith("Soaking"), 600_000);
  const expectDone = () => {
    expect(run.status, run.pauses.join()).toMatchObject({ how: "done" });
    expect([...run.stage.witness.faults, ...world.harms]).toEqual([]);
  };
  return { run, world, first, second, leader, answer, awaitSoak, expectDone };
}

test.for(["roll", "restart", "patch"] as const)("a crash between two probes costs a %s one node", async (verb) => {
  const { run, world, first, answer, expectDone } = await begin(verb, "crashes-later");
  await run.settle(0);
  expect(run.pauses).toEqual([expect.stringContaining(`soak-failed: during its soak, ${first} has restarted`)]);
  expect(run.stopped).toEqual([first]);
  expect(await answer({ do: "skip", node: first, reason: "no time" })).toBe("refused");
  world.fault("*:crashes-later", false);
  await answer({ do: "retry", node: first });
  expectDone();
  expect(new Set(run.stopped).size).toBe(3);
});

test("a controller that skips the soak is caught: the change reaches a second node", async () => {
  const think: typeof decide = (run, input) => {
    for (const { plan } of run.phases) if (plan.kind === "soak") Object.assign(plan, { soakMs: 0 });
    return decide(run, input);
  };
  const { run } = await begin("roll", "crashes-later", { ...sound, controller: () => ({ ...soundController, think }) });
  await run.settle(0);
  expect(run.stopped.length).toBeGreaterThan(1);
});

test("a person can restart the whole cluster after a failed canary", async () => {
  const { run, first, second, leader, answer, expectDone } = await begin("restart", "crashes-later");
  await run.settle(0);
  await answer({ accept: ["canary"] });
  expectDone();
  expect(run.stopped).toEqual([first, first, second, leader]);
});

test("a canary whose start has failed is retried, and the restart goes on", async () => {
  const { run, world, first, answer, expectDone } = await begin("restart");
  await run.stage.clock.until(() => run.stopped.length === 1, 600_000);
  world.fault("*:command-fails");
  await run.settle();
  expect([run.status, run.stopped]).toMatchObject([{ rule: "command-failed" }, [first]]);
  world.fault("*:command-fails", false);
  await answer({ do: "retry", node: first });
  expectDone();
});

test("a canary that has become the leader is not stopped", async () => {
  const { run, world, first } = await begin("restart");
  world.moveLead(first);
  await run.settle(0);
  expect([run.status, run.stopped]).toMatchObject([{ rule: "lead-moved" }, []]);
});

test("the next controller continues a soak where the last one was", async () => {
  const { run, first, awaitSoak, expectDone } = await begin("roll", "", sound, "10m");
  const minuteMs = 60_000 / run.office.observations.speed;
  await awaitSoak();
  await run.stage.pass(6 * minuteMs);
  run.stage.controllers[0]?.stop();
  run.stage.controllers[0]?.start();
  await run.stage.pass(3.5 * minuteMs);
  expect(run.stopped).toEqual([first]);
  await run.stage.pass(3 * minuteMs);
  expectDone();
});

test("a person can cut a soak short, and the verdict says so", async () => {
  const { run, answer, awaitSoak, expectDone } = await begin("roll", "", sound, "20h");
  await awaitSoak();
  await answer({ accept: ["soak"] });
  expectDone();
  expect(run.operator.sentence).toContain("had its soak cut short by ann");
});

test.for(["roll", "patch"] as const)(
  "a node that crashes after its soak pauses the %s before the next stop",
  async (verb) => {
    const { run, world, first, second } = await begin(verb);
    await run.stage.clock.until(() => run.stopped.length === 2, 600_000);
    Object.assign(world.world.hosts[first] ?? {}, { starts: 9 });
    await run.settle(0);
    expect(run.pauses).toEqual([expect.stringContaining(`crashed: after its turn, ${first} has restarted`)]);
    expect(run.stopped).toEqual([first, second]);
  },
);

test("a blackout in a canary's soak does not keep the cluster down", async () => {
  const { run, awaitSoak } = await begin("restart");
  await awaitSoak();
  run.cutPower();
  await run.settle();
  expect(run.nodes.filter(run.isRunning)).toEqual(run.nodes);
});

test("a patch pauses after the first host whose Ocient comes back in another version", async () => {
  const ocient = await loadProduct("ocient");
  const run = new ChangedRun(ocient, chooseScene(ocient)(), "patch");
  (run.stage.world as AnyHosts).fault("*:upgraded");
  await run.begin();
  await run.settle(0);
  expect(run.pauses).toEqual([expect.stringMatching(/^version-changed: .* from 25.0.2 to 25.1.0.*operating system/)]);
  expect(run.patched).toHaveLength(1);
});
