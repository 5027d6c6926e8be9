import { expect, test } from "vitest";
import { applyPatch, createPatch, type JsonPatch } from "../../../shared/wire/json-patch.ts";
import { dice } from "../../simulation/kernel/dice.ts";

// The examples are from appendix A of RFC 6902.
test.each<[object, JsonPatch, object]>([
  [{ foo: "bar" }, [{ op: "add", path: "/baz", value: "qux" }], { baz: "qux", foo: "bar" }],
  [{ baz: "qux", foo: "bar" }, [{ op: "remove", path: "/baz" }], { foo: "bar" }],
  [{ baz: "qux", foo: "bar" }, [{ op: "replace", path: "/baz", value: "boo" }], { baz: "boo", foo: "bar" }],
  [{ "/": 9, "~1": 10 }, [{ op: "replace", path: "/~01", value: 11 }], { "/": 9, "~1": 11 }],
])("%j with the patch %j is %j", (before, patch, after) => {
  expect(createPatch(before, after)).toEqual(patch);
  expect(applyPatch(before, patch)).toEqual(after);
});

test("a patch turns any value into any other, and leaves the first as it was", () => {
  const draw = dice(1);
  const drawValue = (depth: number): unknown => {
    const entries = Array.from({ length: depth > 0 ? draw.below(4) : 0 }, () => drawValue(depth - 1));
    const record = Object.fromEntries(entries.map((value) => [draw.pick(["a", "", "0", "a/b", "~0"]), value]));
    return draw.pick([entries, entries, record, record, null, "text", draw.below(2)]);
  };
  for (let i = 0; i < 2_000; i += 1) {
    const [before, after] = [{ value: drawValue(3) }, { value: drawValue(3) }];
    const kept = JSON.stringify(before);
    expect(applyPatch(before, JSON.parse(JSON.stringify(createPatch(before, after))))).toEqual(after);
    expect(JSON.stringify(before)).toBe(kept);
  }
});

test.each(["/missing/key", "/__proto__/key"])("a patch of %s is rejected", (path) => {
  expect(() => applyPatch({}, [{ op: "add", path, value: 1 }])).toThrow(TypeError);
});
