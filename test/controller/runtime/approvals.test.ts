/**
 * A cluster that needs a second person, with the whole real controller in simulated time. What was done is judged by the hosts: whether a command
 * ever started there.
 */
import { beforeEach, expect, test } from "vitest";
import { APPROVAL_WITHIN_MS, type RequestedChange } from "../../../controller/cluster/approvals/approval.ts";
import type { StartRunRequest } from "../../../controller/runtime/run-requests.ts";
import type { Orchestrator } from "../../../controller/server/orchestrator.ts";
import { dice } from "../../simulation/kernel/dice.ts";
import { product } from "../../simulation/products/atscale.ts";
import { Stage } from "../../simulation/stage.ts";

const CLUSTER = product.measured.cluster;
const OPTIONS = { overrides: [], without: [], leader: null };
const ABOUT = { verb: "stop", options: OPTIONS, reason: "patching", ticket: "", onPause: "ask" } as const;
const STOP: RequestedChange = { ...ABOUT, kind: "run", clusters: [CLUSTER], who: "ann" };
const ALONE: StartRunRequest = { ...ABOUT, cluster: CLUSTER, who: "ann", pin: "" };
const BOB = { who: "bob", shown: "" };

let stage: Stage;

beforeEach(async () => {
  stage = new Stage({ model: product, scene: product.measured, dice: dice(3), controllers: 1 });
  await stage.someoneLeads();
  await call((one) => one.apply("bi.yaml", `${stage.scene.text}\napproval: [stop]\n`, "eve"));
});

function office(): Orchestrator {
  const leader = stage.leader?.office;
  if (!leader) throw new Error("nobody leads");
  return leader;
}

/** Time passes until the answer is there. */
async function call<T>(ask: (orchestrator: Orchestrator) => Promise<T>): Promise<T> {
  const answer = ask(office());
  let isThere = false;
  answer.then(
    () => {
      isThere = true;
    },
    () => {
      isThere = true;
    },
  );
  await stage.clock.until(() => isThere, 120_000);
  return await answer;
}

const ask = (wants = STOP) => call(({ approvals }) => approvals.ask(wants, ""));
const approve = (id: string, by = BOB) => call(({ approvals }) => approvals.approve(id, by));
const runs = () => office().runs(CLUSTER);
const nothingRan = () => expect([runs(), stage.witness.starts]).toEqual([[], []]);

test("nobody stops it alone, and who asks cannot approve", async () => {
  await expect(call((one) => one.start(ALONE))).rejects.toMatchObject({ code: "approval-needed" });
  const { id } = await ask();
  await expect(approve(id, { who: "ann", shown: "" })).rejects.toMatchObject({ code: "own-approval" });
  const forged = { is: "given", id, who: "ann" } as const;
  await expect(call((one) => one.start({ ...ALONE, pin: id, approval: forged }))).rejects.toMatchObject({
    code: "own-approval",
  });
  nothingRan();
});

test("it starts as soon as somebody else approves it, and the run names both", async () => {
  const { id } = await ask();
  const approval = await approve(CLUSTER);
  const [run] = office().openRuns(CLUSTER);
  expect(run?.run).toMatchObject({ who: "ann", plan: { id }, approval: { is: "given", id, who: "bob" } });
  expect(approval.status).toMatchObject({ is: "approved", who: "bob", run: run?.run.id });
  await stage.clock.until(() => runs()[0]?.status.is === "ended", 900_000);
  expect(runs()[0]?.status).toMatchObject({ how: "done" });
  // The approval is used up.
  await expect(approve(id, { ...BOB, who: "carl" })).rejects.toMatchObject({ code: "approval-over" });
  const again = { ...ALONE, pin: id, approval: { is: "given", id, who: "carl" } } as const;
  await expect(call((one) => one.start(again))).rejects.toMatchObject({ code: "approval-over" });
  expect(runs()).toHaveLength(1);
});

test("a plan that has changed since must be asked for again", async () => {
  const { id } = await ask();
  await call((one) => one.apply("bi.yaml", `# edited\n${stage.scene.text}\napproval: true\n`, "eve"));
  await expect(approve(id)).rejects.toMatchObject({ code: "plan-changed" });
  await expect(approve(id)).rejects.toMatchObject({ code: "approval-over" });
  nothingRan();
  const next = await ask();
  expect(next.id).not.toBe(id);
  await expect(approve(next.id, { ...BOB, shown: id })).rejects.toMatchObject({ code: "plan-changed" });
  nothingRan();
  await ask();
  await approve(next.id, { ...BOB, shown: next.id });
  expect(runs()).toHaveLength(1);
});

test("an approval that comes too late starts nothing", async () => {
  const { id } = await ask();
  for (const controller of stage.controllers) controller.wallOffsetMs += APPROVAL_WITHIN_MS;
  await expect(approve(id)).rejects.toMatchObject({
    code: "approval-over",
    message: expect.stringContaining("in time"),
  });
  nothingRan();
  expect((await ask()).untilMs).toBeGreaterThan(APPROVAL_WITHIN_MS);
  await approve(id);
  expect(runs()).toHaveLength(1);
});

test("a request outlives controllers, also one that dies while it starts the run", async () => {
  const restart = async () => {
    stage.controllers[0]?.kill();
    await stage.clock.until(() => stage.leader === null, 1_000);
    await stage.someoneLeads();
  };
  const { id } = await ask();
  await restart();
  expect(office().approvals.get(CLUSTER)).toMatchObject({ id, wants: STOP, status: { is: "waiting" } });
  void office().approvals.approve(id, BOB);
  await restart();
  nothingRan();
  await approve(id);
  await restart();
  expect(office().approvals.get(id).status).toMatchObject({ is: "approved", who: "bob", run: `${CLUSTER}.1` });
  await expect(approve(id, { ...BOB, who: "carl" })).rejects.toMatchObject({ code: "approval-over" });
  expect(runs()).toHaveLength(1);
});

test("of two who approve at once one starts it, and the other hears who", async () => {
  const { id } = await ask();
  const both = await call(({ approvals }) =>
    Promise.allSettled(["bob", "carl"].map((who) => approvals.approve(id, { who, shown: id }))),
  );
  expect(both).toMatchObject([
    { status: "fulfilled" },
    { status: "rejected", reason: { code: "approval-over", message: expect.stringContaining("bob") } },
  ]);
  expect(runs()).toHaveLength(1);
});

test("a declined request starts nothing, and one who asks for another plan gives up the first", async () => {
  const declined = await ask();
  const { status } = await call(({ approvals }) => approvals.decline(CLUSTER, { who: "bob", reason: "month's end" }));
  expect(status).toMatchObject({ is: "declined", who: "bob", reason: "month's end" });
  await expect(approve(declined.id)).rejects.toMatchObject({ code: "approval-over" });
  const first = await ask();
  expect(await ask({ ...STOP, who: "carl" })).toEqual(first);
  const second = await ask({ ...STOP, verb: "restart" });
  expect(office().approvals.get(first.id).status.is).toBe("replaced");
  expect(office().approvals.get(CLUSTER)).toEqual(second);
  await expect(approve(first.id)).rejects.toMatchObject({ code: "approval-over" });
  nothingRan();
});

test("a restart needs a second person too, since it could be aborted when all is down; a start does not", async () => {
  await expect(call((one) => one.start({ ...ALONE, verb: "restart" }))).rejects.toMatchObject({
    code: "approval-needed",
  });
  const { run } = await call((one) => one.start({ ...ALONE, verb: "start" }));
  expect(run?.run.approval).toBeNull();
});

test("who goes without is recorded in the run", async () => {
  const { run } = await call((one) => one.start({ ...ALONE, who: "root", approval: { is: "without" } }));
  expect(run?.run.approval).toEqual({ is: "without" });
});

test("an order is approved as a whole, and its runs carry that approval", async () => {
  const order = { ...ABOUT, clusters: [CLUSTER], who: "ann", pin: "" };
  await expect(call(({ jobs }) => jobs.start(order))).rejects.toMatchObject({ code: "approval-needed" });
  const { id } = await ask({ ...STOP, kind: "order" });
  await expect(approve(id, { who: "ann", shown: "" })).rejects.toMatchObject({ code: "own-approval" });
  expect((await approve(id)).status).toMatchObject({ is: "approved", run: "order.1" });
  await stage.clock.until(() => runs()[0]?.status.is === "ended", 900_000);
  expect((await call((one) => one.run(`${CLUSTER}.1`))).run.approval).toEqual({ is: "given", id, who: "bob" });
});

test("versions of Muster that know no approvals can still lead", async () => {
  await ask();
  await call(({ approvals }) => approvals.decline(CLUSTER, { who: "bob", reason: "" }));
  const events: unknown[] = [];
  await call(async (one) => {
    for await (const { log, body } of one.stored(CLUSTER))
      if (log === `${CLUSTER}.approvals`) events.push(JSON.parse(body).event);
  });
  expect(events).toMatchObject([
    { type: "approval-asked", ignorable: true },
    { type: "approval-declined", ignorable: true },
  ]);
});
