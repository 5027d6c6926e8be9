/** What is published of a process: its program and what the definition asks for. */
import { expect, test } from "vitest";
import { firstOf } from "../../../agent/probes/probe-answer.ts";
import { seenProcess } from "../../../agent/probes/process-summary.ts";
import { evaluate } from "../../../shared/definition/conditions/expression.ts";
import { atscale } from "../../support/atscale-sight.ts";

const told = (argv: string[], options = {}, name = "databased") =>
  seenProcess({ pid: 7, name, exe: argv[0] ?? "", argv, tty: "?" }, "db", options);

/** How a condition evaluates it. */
const asks = (expression: string, value: unknown) => evaluate(expression, { processes: value });

test.each([
  ["mysql", "-uroot", "-ps3cret"],
  ["mysql", "--password", "s3cret"],
  ["curl", "-u", "admin:s3cret", "https://db"],
  ["curl", "-H", "Authorization: Bearer s3cret"],
  ["psql", "postgres://app:s3cret@db/app"],
  ["env", "PGPASSWORD=s3cret", "psql"],
  ["worker: logged in with s3cret"],
])("of a command line, however it is written, only the program is published: %j", (...argv) => {
  const one = seenProcess({ pid: 7, name: "worker: logged", exe: "/usr/bin/program", argv, tty: "?" }, "db", {});
  expect(one).toEqual({
    ...{ pid: 7, name: "worker: logged", shown: "/usr/bin/program", arguments: {}, contains: {}, user: "db", tty: "?" },
  });
  expect(asks('processes.exists(p, p.command.contains("s3cret"))', [one])).toMatchObject({ known: false });
});

test("a definition may ask whether a text stands in it", () => {
  const argv = ["db: writer process"];
  const one = seenProcess(
    { pid: 7, name: "db", exe: "/opt/db", argv, tty: "?" },
    "db",
    {},
    { writer: "writer", log: "log" },
  );
  expect(one.contains).toEqual({ writer: true, log: false });
});

test.each([
  [["--settings", "/a/my.cnf"], "/a/my.cnf"],
  [["--settings=/a/my.cnf"], "/a/my.cnf"],
  [["--settings-too", "/b"], null],
  [["--settings"], null],
])("the value of an option in %j is %j", (argv, settings) => {
  expect(told(["db", ...argv], { settings: "--settings" }).arguments).toEqual({ settings });
});

test("a value that is too long to be published is left out: a condition that reads it is unknown", () => {
  const one = told(["db", "--settings", "x".repeat(5000)], { settings: "--settings" });
  expect(asks("processes.exists(p, p.arguments.settings == null)", [one])).toMatchObject({ known: false });
});

test("a name that the kernel has cut is published completely", () => {
  const path = "/opt/db/database-replicator";
  expect(told([path], {}, "database-replic").name).toBe("database-replicator");
  expect(told([path, "s3cret"], {}, "database-replic").name).toBe("database-replicator");
});

test("a title that a program gave itself is not completed: anything may stand there", () => {
  expect(told(["db: login with s3cret"], {}, "db: login with ").name).toBe("db: login with ");
});

test("an item missing from the published part of a long list is unknown", () => {
  const all = ["a", "b", "c"];
  const named = (name: string) => ({ name });
  expect(firstOf(all, 3, named)).toEqual([{ name: "a" }, { name: "b" }, { name: "c" }]);
  const cut = firstOf(all, 2, named);
  expect(cut).toEqual([{ name: "a" }, { name: "b" }, { more: 1 }]);
  expect(asks('processes.exists(p, p.name == "c")', cut)).toMatchObject({ known: false });
  expect(asks('processes.exists(p, p.name == "b")', cut)).toEqual({ known: true, value: true });
});

test("AtScale's background writer is recognised under Patroni, which puts the cluster's name into the title", () => {
  const probe = atscale.probes.processes;
  if (!probe || !("processes" in probe)) throw new TypeError("no such probe");
  const argv = ["postgres: atscale_postgres14_cluster: background writer "];
  const seen = seenProcess(
    { pid: 7, name: "postgres", exe: "/opt/atscale/postgres", argv, tty: "?" },
    "atscale",
    {},
    probe.processes.contains,
  );
  expect(seen.contains).toEqual({ backgroundWriter: true, archiver: false });
});
