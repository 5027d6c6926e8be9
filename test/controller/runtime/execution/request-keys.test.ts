import { expect, test } from "vitest";
import { RequestKeys } from "../../../../controller/runtime/execution/run-starter.ts";

const REQUEST = { key: "night-1", verb: "stop", who: "ann" } as const;
const JOURNALLED = { id: "db.1", verb: "stop", who: "ann", answer: "db.1" } as const;

function rig(before: typeof JOURNALLED | null) {
  const keys = new RequestKeys<string>();
  const started: string[] = [];
  const start = async (): Promise<string> => {
    started.push(`db.${started.length + 2}`);
    return started.at(-1) ?? "";
  };
  return { started, send: (request: Parameters<typeof keys.once>[0]) => keys.once(request, async () => before, start) };
}

test("a request that is sent again before its answer starts one run", async () => {
  const { started, send } = rig(null);
  expect(await Promise.all([send(REQUEST), send(REQUEST)])).toEqual(["db.2", "db.2"]);
  expect(started).toEqual(["db.2"]);
});

test("a key that the journal holds starts nothing, and answers only the same request", async () => {
  const { started, send } = rig(JOURNALLED);
  expect(await send(REQUEST)).toBe("db.1");
  await expect(send({ ...REQUEST, verb: "start" })).rejects.toThrow('the key "night-1" belongs to db.1, stop by ann');
  await expect(send({ ...REQUEST, who: "bob" })).rejects.toThrow("belongs to db.1");
  expect(started).toEqual([]);
});
