/**
 * Bugs that the simulation found, each with the smallest run that shows it.
 */
import { expect, onTestFinished, test, vi } from "vitest";
import { listAttempts } from "../../controller/cluster/plan/unfinished/changes.ts";
import { choicesOf } from "../../controller/cluster/run/pause-options.ts";
import { JOURNAL_STREAM } from "../../controller/journal/streams.ts";
import { Leadership } from "../../controller/runtime/leadership.ts";
import { SiteTasks } from "./hosts/site-tasks.ts";
import { dice } from "./kernel/dice.ts";
import { Operator } from "./operator.ts";
import { product, withBalancer } from "./products/atscale.ts";
import { Stage } from "./stage.ts";

async function begun(controllers = 1, scene = product.measured): Promise<{ stage: Stage; operator: Operator }> {
  const stage = new Stage({ model: product, scene, dice: dice(3), controllers });
  const operator = new Operator(stage, dice(4));
  await stage.someoneLeads();
  await operator.apply(stage.scene.text);
  await operator.start("restart", null);
  return { stage, operator };
}

test("if a stream loses its tail while a controller runs, it is restored before the next event, without a gap", async () => {
  const { stage, operator } = await begun();
  await stage.clock.until(() => stage.witness.starts.length === 3, 600_000);
  stage.witness.logs.lost(stage.nats.loseTail(JOURNAL_STREAM, 6));
  await stage.clock.until(() => operator.run?.status.is === "ended", 600_000);
  const numbers = stage.nats
    .all(JOURNAL_STREAM, "muster.journal.bi.1.*")
    .map(({ subject }) => Number(subject.split(".").at(-1)));
  expect(numbers.toSorted((a, b) => a - b)).toEqual(numbers.map((_, i) => i + 1));
  expect(stage.witness.faults).toEqual([]);
});

test("a token that was issued while a result was being written does not make earlier observations count", async () => {
  const { stage, operator } = await begun();
  await stage.clock.until(() => stage.witness.starts.length === 1, 600_000);
  // The result is written late, and meanwhile every agent gets a higher token, as if one of them had restarted.
  let late = false;
  stage.watch = (process, kind, when) => {
    if (late || kind !== "bus.create" || when !== "before" || !process.name.startsWith("controller")) return;
    late = true;
    const { weather } = stage.network;
    stage.network.weather = { ...weather, late: 1, lateMs: 3_000 };
    queueMicrotask(() => {
      stage.network.weather = weather;
      stage.leader?.office?.assignNodes("bi");
    });
  };
  await stage.clock.until(() => operator.run?.status.is === "ended", 600_000);
  expect(late).toBe(true);
  expect(stage.witness.faults).toEqual([]);
});

test("messages that waited while a controller was paused count with their real age: no command starts because of them", async () => {
  const { stage, operator } = await begun();
  await stage.clock.until(() => stage.witness.starts.length === 2, 600_000);
  let frozen = false;
  stage.watch = (process, kind, when) => {
    if (frozen || kind !== "agent.Look" || when !== "after" || !isSeen(operator, "q2")) return;
    frozen = true;
    process.freeze();
    stage.clock.after(100_000, () => process.thaw());
  };
  await stage.clock.until(() => operator.run?.status.is === "ended", 900_000);
  expect(frozen).toBe(true);
  expect(stage.witness.faults).toEqual([]);
});

test("a command whose event waited long for NATS is not sent on the basis of earlier observations", async () => {
  const { stage, operator } = await begun();
  await stage.clock.until(() => stage.witness.starts.length === 2, 600_000);
  let away = false;
  stage.watch = (_process, kind, when) => {
    // The first event after a step was seen belongs to the next command.
    if (away || kind !== "bus.create" || when !== "before" || !isSeen(operator, "q2")) return;
    away = true;
    stage.nats.available = false;
    stage.clock.after(100_000, () => {
      stage.nats.available = true;
    });
  };
  await stage.clock.until(() => operator.run?.status.is === "ended", 900_000);
  expect(away).toBe(true);
  expect(stage.witness.faults).toEqual([]);
});

test("a leader with nothing to write restores the lost end of a run", async () => {
  const { stage, operator } = await begun();
  await stage.clock.until(() => operator.run?.status.is === "ended", 600_000);
  await stage.pass(10_000);
  const gone = stage.nats.loseTail(JOURNAL_STREAM, 3);
  stage.witness.logs.lost(gone);
  await stage.pass(10_000);
  expect(gone.filter((subject) => !stage.nats.last(JOURNAL_STREAM, subject))).toEqual([]);
});

test("a run whose end was lost is not continued beside the run that began after it", async () => {
  const { stage, operator } = await begun(2);
  await stage.clock.until(() => operator.run?.status.is === "ended", 600_000);
  const { length: started } = stage.witness.starts;
  // The next run's first event is in flight during the loss, and its writer never comes back.
  stage.watch = (process, kind, when) => {
    if (kind !== "bus.create") return;
    if (when === "before") stage.witness.logs.lost(stage.nats.loseTail(JOURNAL_STREAM, 8));
    else {
      process.freeze();
      stage.watch = () => undefined;
    }
  };
  await operator.start("stop", null);
  // The next leader pauses if its clock is behind.
  await operator.choose(true, 0);
  await stage.clock.until(() => operator.run?.status.is === "ended", 600_000);
  expect(stage.witness.logs.of("bi.1").events().at(-1)).toMatchObject({ type: "run-ended", how: "aborted" });
  expect(stage.witness.starts.slice(started).filter(({ id }) => !id.startsWith("bi.2/"))).toEqual([]);
  expect(operator.run).toMatchObject({ id: "bi.2", status: { how: "done" } });
  expect(stage.world.harms).toEqual([]);
});

test("when NATS loses a whole run and its controller never returns, its debt is paid and its number is not used again", async () => {
  const { stage, operator } = await begun(2, withBalancer);
  await stage.clock.until(() => stage.world.switchedOff?.().length !== 0, 600_000);
  stage.leader?.process.freeze();
  const { length } = stage.nats.all(JOURNAL_STREAM, "muster.journal.bi.1.*");
  stage.witness.logs.lost(stage.nats.loseTail(JOURNAL_STREAM, length));
  await stage.pass(60_000);
  expect(stage.world.switchedOff?.()).not.toEqual([]);
  await operator.start("start", null);
  expect(operator.open?.run.plan.warnings.join()).toContain("bi.1");
  await stage.clock.until(() => operator.run?.status.is === "ended", 600_000);
  expect(operator.run).toMatchObject({ id: "bi.2", status: { how: "done" } });
  expect(stage.world.switchedOff?.()).toEqual([]);
});

test("when NATS loses the end of a run that the hosts have closed, its last command is not said to have never run", async () => {
  const { stage, operator } = await begun(2);
  await stage.clock.until(() => operator.run?.status.is === "ended", 600_000);
  stage.leader?.process.freeze();
  const log = stage.witness.logs.of("bi.1");
  const id = stage.witness.starts.at(-1)?.id ?? "";
  while (log.ended.has(id)) stage.witness.logs.lost(stage.nats.loseTail(JOURNAL_STREAM, 1));
  await stage.clock.until(() => log.ended.has(id), 60_000);
  expect(log.ended.get(id)).toBe("interrupted");
  expect(stage.witness.faults).toEqual([]);
});

test("a debt that NATS lost is recorded again, although the next leader may not issue commands when it notices", async () => {
  const { stage, operator } = await begun(2, withBalancer);
  await stage.clock.until(() => stage.world.switchedOff?.().length === 1, 600_000);
  const [node] = stage.world.switchedOff?.() ?? [];
  const mayIssue = vi.spyOn(Leadership.prototype, "mayIssue");
  onTestFinished(() => mayIssue.mockRestore());
  stage.leader?.process.freeze();
  const { length } = stage.nats.all(JOURNAL_STREAM, "muster.journal.bi.1.*");
  stage.witness.logs.lost(stage.nats.loseTail(JOURNAL_STREAM, length - 2));
  stage.witness.onEvent.add((_log, _n, { type }) => {
    if (type === "looked-anew") mayIssue.mockReturnValue(false);
  });
  await stage.pass(40_000);
  mayIssue.mockRestore();
  await stage.clock.until(() => operator.run?.status.is === "ended", 600_000);
  expect(stage.witness.logs.of("bi.1").events()).toContainEqual(expect.objectContaining({ type: "debt-paid", node }));
  expect(stage.world.switchedOff?.()).toEqual([]);
});

test("a run that is aborted after NATS lost the record of a debt still owes it", async () => {
  const { stage, operator } = await begun(2, withBalancer);
  await stage.clock.until(() => stage.world.switchedOff?.().length === 1, 600_000);
  stage.leader?.process.freeze();
  const { length } = stage.nats.all(JOURNAL_STREAM, "muster.journal.bi.1.*");
  stage.witness.logs.lost(stage.nats.loseTail(JOURNAL_STREAM, length - 2));
  // The next leader finds the last event an hour old, and pauses before it probes anything.
  for (const controller of stage.controllers) controller.wallOffsetMs += 3_600_000;
  await stage.pass(60_000);
  await operator.ask({ do: "abort", who: "test", reason: "enough" });
  await stage.clock.until(() => operator.run?.status.is === "ended", 600_000);
  expect(stage.leader?.office?.readClusterRecord("bi").debts.map(({ node }) => node)).toEqual(
    stage.world.switchedOff?.(),
  );
});

test("an aborted run whose end NATS lost after the hosts had closed it still owes its debt", async () => {
  const { stage, operator } = await begun(2, withBalancer);
  const abort = async () => {
    await operator.ask({ do: "abort", who: "test", reason: "enough" });
    await stage.clock.until(() => operator.run?.status.is === "ended", 600_000);
  };
  await stage.clock.until(() => stage.world.switchedOff?.().length === 1, 600_000);
  await abort();
  await stage.pass(10_000);
  stage.leader?.process.freeze();
  const { length } = stage.nats.all(JOURNAL_STREAM, "muster.journal.bi.1.*");
  stage.witness.logs.lost(stage.nats.loseTail(JOURNAL_STREAM, length - 2));
  for (const controller of stage.controllers) controller.wallOffsetMs += 3_600_000;
  await stage.pass(60_000);
  await abort();
  const owed = stage.leader?.office?.readClusterRecord("bi").debts.map(({ node }) => node);
  expect(owed).toEqual(expect.arrayContaining([...(stage.world.switchedOff?.() ?? ["none"])]));
});

test("no retry is offered on a host that has closed the run, whose end NATS has lost", async () => {
  const { stage, operator } = await begun(2);
  await stage.clock.until(() => stage.witness.starts.length === 1, 600_000);
  await operator.ask({ do: "abort", who: "test", reason: "enough" });
  await stage.clock.until(() => operator.run?.status.is === "ended", 600_000);
  await stage.pass(10_000);
  stage.leader?.process.freeze();
  const { length } = stage.nats.all(JOURNAL_STREAM, "muster.journal.bi.1.*");
  stage.witness.logs.lost(stage.nats.loseTail(JOURNAL_STREAM, length - 2));
  await stage.pass(120_000);
  await operator.ask({ do: "resume", who: "test", accept: [] });
  await stage.pass(60_000);
  const { run } = operator.open ?? expect.unreachable();
  const { observations } = stage.leader?.office ?? expect.unreachable();
  expect(run.status).toMatchObject({ rule: "command-failed" });
  const choices = choicesOf(run, stage.model.definition, { observations, now: stage.clock.nowMs });
  expect(choices.map(({ asks }) => asks)).toEqual(["abort"]);
});

const isSeen = (operator: Operator, node: string) => operator.open?.run.phases[1]?.steps.get(node)?.is === "seen";

/** The leader freezes once the run has ended, or has paused at its failed task. */
async function restartWithTask(exit: number) {
  const stage = new Stage({ model: product, scene: product.measured, dice: dice(3), controllers: 2 });
  const tasks = new SiteTasks(stage, { change: {} });
  tasks.perform = () => exit;
  const operator = new Operator(stage, dice(4));
  await stage.someoneLeads();
  await operator.apply(stage.scene.text);
  await stage.pass(5_000);
  const options = { overrides: [], without: [], leader: null, after: "change" };
  const about = { pin: "", who: "ann", reason: "", ticket: "", onPause: "ask" } as const;
  void stage.leader?.office?.start({ cluster: "bi", verb: "restart", options, ...about });
  await stage.clock.until(() => operator.run?.status.is === (exit ? "paused" : "ended"), 600_000);
  await stage.pass(2_000);
  stage.leader?.process.freeze();
  return { stage, operator, tasks };
}

test("a task's success that NATS loses after the end of its run is learned again from the host", async () => {
  const { stage, tasks } = await restartWithTask(0);
  const log = stage.witness.logs.of("bi.1");
  const id = stage.witness.starts.findLast((start) => start.id.includes("/task."))?.id ?? "";
  while (log.ended.has(id)) stage.witness.logs.lost(stage.nats.loseTail(JOURNAL_STREAM, 1));
  await stage.clock.until(() => log.ended.has(id), 60_000);
  expect(log.ended.get(id)).toBe("exited");
  expect(new Set(tasks.begun).size).toBe(tasks.begun.length);
  expect(stage.witness.faults).toEqual([]);
});

test.for([0, 1])("tasks that exited with %i stay on record if NATS loses them and the run is aborted", async (exit) => {
  const { stage, operator, tasks } = await restartWithTask(exit);
  const { length } = stage.nats.all(JOURNAL_STREAM, "muster.journal.bi.1.*");
  stage.witness.logs.lost(stage.nats.loseTail(JOURNAL_STREAM, length - 10));
  for (const controller of stage.controllers) controller.wallOffsetMs += 3_600_000;
  await stage.pass(60_000);
  await operator.ask({ do: "abort", who: "test", reason: "enough" });
  await stage.pass(30_000);
  const results = listAttempts(stage.leader?.office?.readClusterRecord("bi").changes).map(
    ({ attempt }) => attempt.result,
  );
  expect(results).toEqual(tasks.begun.map(() => (exit ? "failed" : "done")));
  expect(results).not.toEqual([]);
});
