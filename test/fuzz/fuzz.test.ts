/** Everything that reads outside input gets hostile input, in a fixed small share here. `npm run fuzz` searches longer. */
import { expect, test } from "vitest";
import { parserNames } from "../../shared/parsers/registry.ts";
import * as subjects from "../../shared/subjects.ts";
import { files, read, sources } from "../architecture/source-files.ts";
import { runCases } from "./run-cases.ts";
import { calls } from "./targets/calls.ts";
import { loaders } from "./targets/loaders.ts";
import { messages } from "./targets/messages.ts";
import { readers } from "./targets/readers.ts";

test("every parser of output has a target", () => {
  expect(Object.keys(readers)).toEqual(expect.arrayContaining([...parserNames]));
});

test("every file that reads YAML has a target", () => {
  const reads = /\b(?:readDocument|inspectDocument|parseYaml)\(/;
  const readingYaml = sources.filter(
    (file) => !/^(shared\/document|controller\/rehearsal)\//.test(file) && reads.test(read(file)),
  );
  expect(Object.keys(loaders)).toEqual(expect.arrayContaining(readingYaml));
});

test("every RPC of proto/ has a target", () => {
  const declared = files
    .filter((file) => file.endsWith(".proto"))
    .flatMap((file) => [...read(file).matchAll(/^ *rpc (\w+)/gm)].map(([, method]) => method));
  expect(
    Object.keys(calls)
      .map((name) => name.split("/")[1])
      .sort(),
  ).toEqual(declared.sort());
});

test("every subject of NATS has a target", () => {
  const all = Object.values(subjects).map((subject) =>
    typeof subject === "function" ? (subject as (...names: string[]) => string)("a", "b", "c", "d") : String(subject),
  );
  const kinds = all.filter((subject) => subject.startsWith("muster.")).map((subject) => subject.split(".")[1]);
  expect(Object.keys(messages).sort()).toEqual([...new Set(kinds)].sort());
});

test("hostile input neither crashes nor blocks nor fills the memory of what reads it", async () => {
  const seeds: [number, number] = [1, process.env.MUSTER_LONG ? 2 : 1];
  expect(await runCases({ target: "", seeds, length: process.env.MUSTER_LONG ? 300_000 : 20_000 })).toEqual([]);
});
