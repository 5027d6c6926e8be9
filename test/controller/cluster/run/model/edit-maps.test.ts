import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { decodeEvent } from "../../../../../controller/cluster/codec/stored-events.ts";
import { copyOnce } from "../../../../../controller/cluster/run/model/edit-maps.ts";
import { begin, evolve, fold } from "../../../../../controller/cluster/run/model/evolve-run.ts";
import type { RunEvent } from "../../../../../controller/cluster/run/model/run-events.ts";
import { decodeBody } from "../../../../../controller/journal/journal-entry.ts";
import { parseLines } from "../../../../../controller/journal/journal-format.ts";

test("a map is copied before its first change, and never changed itself", () => {
  const edit = copyOnce();
  const before: ReadonlyMap<string, number> = new Map([["a", 1]]);
  const after = edit(before).set("b", 2);
  expect([...before]).toEqual([["a", 1]]);
  expect(edit(after)).toBe(after);
  expect(copyOnce()(after)).not.toBe(after);
});

test.each(["ocient-roll", "atscale-stop"])("events of %s applied together give the same run as one by one", (name) => {
  const text = readFileSync(new URL(`../../../../fixtures/journals/${name}.jsonl`, import.meta.url), "utf8");
  const events = parseLines(text).map(({ body }) => decodeEvent(decodeBody(body).event) as RunEvent);
  const [first, ...rest] = events;
  if (first?.type !== "run-created") throw new TypeError("no run");
  let run = begin(first);
  for (const [i, event] of rest.entries()) {
    const before = structuredClone(run);
    const after = evolve(run, event);
    expect(run, `event ${i + 2} changed the run before it`).toEqual(before);
    run = after;
    expect(fold(events.slice(0, i + 2))).toEqual(run);
  }
});
