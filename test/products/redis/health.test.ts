/** The problems of a cluster whose nodes are all up, from real replies with one value changed. */
import { expect, test } from "vitest";
import { Recorded } from "../recorded.ts";

const record = (): Recorded => new Recorded("redis", "healthy");
const listNames = (recorded: Recorded): string[] => recorded.listProblems().map((one) => one.split(":")[0] ?? "");

test.each<[string, string, string, string | RegExp, string]>([
  ["saves-fail", "red-2", "server", "aof_last_write_status:ok", "aof_last_write_status:err"],
  ["no-failover", "red-1", "sentinel", "sentinel_tilt:0", "sentinel_tilt:1"],
  ["stale-sentinels", "red-1", "sentinel", /(?<=num-other-sentinels\s+)2/, "4"],
  ["data-not-kept", "red-2", "disk", '"appendOnly":true', '"appendOnly":false'],
  ["wrong-role-at-start", "red-1", "disk", '"master":"10.179.52.12"', '"master":null'],
  ["wrong-member", "red-2", "disk", '"addresses":["10.179.52.12"]', '"addresses":["10.0.0.1"]'],
])("%s", (name, ...edit) => {
  expect(listNames(record().edit(...edit))).toEqual([name]);
});

test.each<[string, string, string, string, string]>([
  ["a rewrite of the log", "red-2", "server", "aof_rewrite_in_progress:0", "aof_rewrite_in_progress:1"],
  ["a cache in memory", "red-2", "disk", '"overlayfs"', '"tmpfs"'],
])("%s refuses a restart, and is no problem", (_, ...edit) => {
  const recorded = record().edit(...edit);
  expect(recorded.listRefusals("restart").length).toBeGreaterThan(record().listRefusals("restart").length);
  expect(listNames(recorded)).toEqual([]);
});
