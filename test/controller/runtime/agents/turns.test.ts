import { expect, test } from "vitest";
import { CallPace, Turns } from "../../../../controller/runtime/agents/turns.ts";

test("no more calls are open than allowed, each in its turn, whether or not the one before succeeded", async () => {
  const turns = new Turns(2);
  const open: ((failed: boolean) => void)[] = [];
  const begun: number[] = [];
  const call = (i: number) =>
    turns.take(() => {
      begun.push(i);
      return new Promise<number>((resolve, reject) => open.push((failed) => (failed ? reject(i) : resolve(i))));
    });
  const calls = Promise.allSettled([0, 1, 2, 3].map(call));
  const settled = () => new Promise((resolve) => setImmediate(resolve));
  await settled();
  expect(begun).toEqual([0, 1]);
  open[1]?.(true);
  await settled();
  expect(begun).toEqual([0, 1, 2]);
  open[0]?.(false);
  await settled();
  open[2]?.(false);
  open[3]?.(false);
  expect((await calls).map(({ status }) => status)).toEqual(["fulfilled", "rejected", "fulfilled", "fulfilled"]);
});

test("calls begin a few in each turn of the event loop, even if none is answered", async () => {
  const pace = new CallPace(2);
  const begun: number[] = [];
  for (const i of [0, 1, 2, 3, 4]) void pace.begin(() => new Promise(() => begun.push(i)));
  expect(begun).toEqual([0, 1]);
  await new Promise((resolve) => setImmediate(resolve));
  expect(begun).toEqual([0, 1, 2, 3]);
});

test("after the end those that still wait never call", async () => {
  const turns = new Turns(1);
  let finish = () => {};
  const first = turns.take(() => new Promise<void>((resolve) => (finish = resolve)));
  let called = false;
  void turns.take(async () => {
    called = true;
  });
  turns.end();
  finish();
  await first;
  await new Promise((resolve) => setImmediate(resolve));
  expect(called).toBe(false);
});
