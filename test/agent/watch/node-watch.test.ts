/** Judged by real processes: whether the agent probes again when one ends. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { expect, onTestFinished, test } from "vitest";
import { LOOK_EVERY_MS, LOOKS_AT_ONCE, NodeWatch, type UnitWatch } from "../../../agent/watch/node-watch.ts";
import { isRunning, until } from "../probes/support.ts";
import { HandClock, settled } from "../report/support.ts";

function bench(hasCommand = () => false) {
  const clock = new HandClock();
  const stop = new AbortController();
  const looks: string[] = [];
  const heard: { listens: ReadonlySet<string>; changed: (unit: string) => void } = {
    listens: new Set(),
    changed: () => {},
  };
  const watchUnits = (changed: (unit: string) => void): UnitWatch => {
    heard.changed = changed;
    return { listen: (units) => void Object.assign(heard, { listens: units }), close: () => {} };
  };
  const watch = new NodeWatch({ clock, watchUnits, hasCommand, look: (node) => looks.push(node) }, stop.signal);
  onTestFinished(() => stop.abort());
  const learn = (value: unknown, node = "toy-1", probe = "processes") =>
    watch.learn({ cluster: "toys", node, probe, yields: { result: "seen", value } });
  return { clock, looks, heard, learn, stop };
}

async function started(program: string, ...args: string[]): Promise<ChildProcess & { pid: number }> {
  const child = spawn(program, args, { stdio: ["ignore", "pipe", "ignore"] });
  onTestFinished(() => void child.kill("SIGKILL"));
  await once(child, "spawn");
  return child as ChildProcess & { pid: number };
}
const listed = (...pids: number[]) => ({ processes: pids.map((pid) => ({ pid, name: "sleep" })), others: [] });

test("the node of a process that ends is probed at once, and no other", async () => {
  const { looks, learn } = bench();
  const [one, two] = [await started("sleep", "600"), await started("sleep", "600")];
  learn(listed(one.pid));
  learn(listed(two.pid), "toy-2");
  expect(looks).toEqual([]);
  one.kill("SIGKILL");
  await until("a look", () => looks.length > 0);
  expect(looks).toEqual(["toys/toy-1"]);
});

test("a process that ended between its probe and now is noticed too, once", async () => {
  const { looks, learn } = bench();
  const child = await started("true");
  await once(child, "exit");
  learn(listed(child.pid));
  learn({ ...listed(child.pid), visible: "all" });
  expect(looks).toEqual(["toys/toy-1"]);
});

test("neither a server's workers nor a person's shell count", async () => {
  const { looks, learn } = bench();
  // Each subshell is a fork of its parent that runs no other program, as a database has one for each connection.
  const server = await started("bash", "-c", "(while :; do :; done) & echo $!; wait; while :; do sleep 1; done");
  const worker = Number(String((await once(server.stdout ?? server, "data"))[0]).trim());
  const shell = await started("sleep", "600");
  learn({ ...listed(server.pid, worker), others: [{ pid: shell.pid }] });
  process.kill(worker, "SIGKILL");
  shell.kill("SIGKILL");
  await until("the worker's end", () => !isRunning(worker) && !isRunning(shell.pid));
  server.kill("SIGKILL");
  await until("a look", () => looks.length > 0);
  expect(looks).toEqual(["toys/toy-1"]);
});

test("a change during a command needs a look only if the command goes on, and one after it at once", async () => {
  let isCommanded = true;
  const { clock, looks, heard, learn } = bench(() => isCommanded);
  learn({ unit: "db.service" }, "toy-1", "unit");
  heard.changed("db.service");
  isCommanded = false;
  await clock.advance(20_000);
  await settled();
  isCommanded = true;
  for (let changes = 0; changes < 4; changes += 1) {
    heard.changed("db.service");
    expect(looks).toEqual([]);
    await clock.advance(500);
    await settled();
  }
  expect(looks).toHaveLength(1);
  isCommanded = false;
  heard.changed("db.service");
  expect(looks).toHaveLength(2);
});

test("the node of a unit that changes is probed, also when the unit starts again after its end", () => {
  const { looks, heard, learn } = bench();
  learn({ unit: "db.service", active: "active", mainPid: 0 }, "toy-1", "unit");
  expect([...heard.listens]).toEqual(["db.service"]);
  heard.changed("db.service");
  learn({ unit: null, active: "inactive" }, "toy-1", "unit");
  expect([...heard.listens]).toEqual(["db.service"]);
  heard.changed("db.service");
  heard.changed("other.service");
  expect(looks).toEqual(["toys/toy-1", "toys/toy-1"]);
});

test("what a change sets off is looked at some seconds later", async () => {
  const { clock, looks, heard, learn } = bench();
  learn({ unit: "db.service" });
  heard.changed("db.service");
  await clock.advance(2_000);
  expect(looks).toHaveLength(2);
  await clock.advance(60_000);
  expect(looks).toHaveLength(3);
});

test("a node that changes all the time is probed at a bearable rate, and after its last change", async () => {
  const { clock, looks, heard, learn } = bench();
  learn({ unit: "db.service" });
  for (let i = 0; i < 600; i += 1) {
    heard.changed("db.service");
    await clock.advance(100);
  }
  expect(looks.length).toBeGreaterThan(LOOKS_AT_ONCE);
  expect(looks.length).toBeLessThanOrEqual(LOOKS_AT_ONCE + 60_000 / LOOK_EVERY_MS);
  const before = looks.length;
  heard.changed("db.service");
  await clock.advance(LOOK_EVERY_MS);
  expect(looks.length).toBeGreaterThan(before);
});

test("nothing is watched after the signal", async () => {
  const { looks, heard, learn, stop } = bench();
  const child = await started("sleep", "600");
  learn(listed(child.pid));
  learn({ unit: "db.service" }, "toy-1", "unit");
  stop.abort();
  child.kill("SIGKILL");
  await once(child, "exit");
  heard.changed("db.service");
  await settled();
  expect(looks).toEqual([]);
});
