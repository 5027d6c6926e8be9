import { expect, test } from "vitest";
import { readJson } from "../../../shared/parsers/json.ts";

const raw = (stdout: string, exit = 0, stderr = "") => ({ exit, stdout, stderr });

test("one JSON object is the value, with sanitized texts", () => {
  expect(readJson(raw('{"state":"in","by":"\\u001b[31mlb\\u001b[0m"}\n'))).toEqual({
    ok: true,
    value: { state: "in", by: "lb" },
  });
});

test.each(["", "in", "[1]", "null", '"in"', '{"state":"in"', '{"a":1}{"b":2}'])("%j is unreadable", (stdout) => {
  expect(readJson(raw(stdout))).toMatchObject({ ok: false });
});

test("the output of a failed program does not count, and its own message is reported", () => {
  expect(readJson(raw('{"state":"in"}', 2, "no such backend\n"))).toEqual({
    ok: false,
    reason: "it exited with 2: no such backend",
  });
});

test("an error whose first line is only a heading is quoted with its cause", () => {
  expect(readJson(raw("", 69, "Error:\n\n{:aborted, {:no_exists, :rabbit_queue}}\nStacktrace\n"))).toEqual({
    ok: false,
    reason: "it exited with 69: Error: {:aborted, {:no_exists, :rabbit_queue}}",
  });
});
