import { expect, test } from "vitest";
import { chainEntries, hashOf } from "../../../../controller/journal/chain.ts";
import { listLostEvents, reconcileLogs } from "../../../../controller/journal/repair/restore-stream.ts";

test.each([
  ["wh.2", {}],
  ["wh.1002", { follows: 1 }],
])("the lost run %s is restored unless another controller continued the run before it", (name, gap) => {
  const by = { instance: "a", epoch: 1 };
  const ended = chainEntries(by, [{ type: "run-created" }, { type: "run-ended" }], 1, null);
  const continued = chainEntries(by, [{ type: "run-created" }, { type: "epoch-began" }], 1, null);
  const next = chainEntries(by, [{ type: "run-created", ...gap }], 1, hashOf(ended[1]?.body ?? ""));
  const local = new Map(Object.entries({ "wh.1": ended, [name]: next }));
  expect(listLostEvents(reconcileLogs(local, new Map([["wh.1", ended]])))).toMatchObject([{ log: name, n: 1 }]);
  expect(listLostEvents(reconcileLogs(local, new Map([["wh.1", continued]])))).toEqual([]);
});

test("an order that ended in the same millisecond as its run is restored after it", () => {
  const lose = (type: string) => chainEntries({ instance: "a", epoch: 1 }, [{ type, atMs: 5 }], 1, null);
  const local = new Map(Object.entries({ "order.1": lose("order-ended"), "wh.2": lose("run-ended") }));
  expect(listLostEvents(reconcileLogs(local, new Map())).map(({ log }) => log)).toEqual(["wh.2", "order.1"]);
});
