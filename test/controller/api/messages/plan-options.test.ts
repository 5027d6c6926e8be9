/** The limits of a plan's options, which calls over gRPC meet first here. */
import { expect, test } from "vitest";
import { decodePlanOptions, encodePlanOptions } from "../../../../controller/api/messages/plan-options.ts";

const listNames = (count: number): string[] => Array.from({ length: count }, (_, i) => `n${i}`);

test.each([
  [{ set: Object.fromEntries(listNames(300).map((name) => [name, 1])) }, "set_json has 300 options, more than 256"],
  [{ set: { a: "x".repeat(70_000) } }, "set_json has 70008 characters, more than 65536"],
  [{ without: listNames(10_001) }, "without has 10001 entries, more than 10000"],
  [{ nodes: ["x".repeat(600)] }, "a value of nodes has 600 characters, more than 512"],
  [{ leader: "x".repeat(600) }, "a value of leader has 600 characters, more than 512"],
])("options beyond a limit are refused (%#)", (options, says) => {
  expect(() => decodePlanOptions(encodePlanOptions(options))).toThrow(says);
});

test("a list may name every node of the largest cluster", () => {
  expect(decodePlanOptions(encodePlanOptions({ nodes: listNames(5_000) })).nodes).toHaveLength(5_000);
});
