import { expect, it } from "vitest";
import { json, muster } from "./support/run-cli.ts";

it.each<[words: string, said: RegExp]>([
  ["stpo bi-prod", /did you mean stop/i],
  ["plan strat bi-prod", /did you mean start/i],
  ["history", /did you mean muster events/],
  ["stop bi-prod --dry-run", /did you mean muster plan /],
  ["stop bi-prod --reson x", /did you mean --reason/],
  ["frobnicate", /see: muster --help/],
  ["stop", /missing required argument/i],
  ["stop a --all", /both --all and a/],
  ["stop a b --leader n1", /--leader is about one cluster/],
  ["plan stop a b -o runbook", /one cluster at a time/],
  ["plan stop", /-f FILE/],
  ["plan stop bi-prod -f x.yaml", /both a cluster/],
  ["status --controller nowhere", /HOST:PORT/],
  ["status --ca ca.pem", /--cert FILE --key FILE/],
  ["skip bi-prod bi-04", /--reason/],
  ["runs -o runbook", /only/],
  ["rehearse -f site --yes", /name a verb/],
  ["rehearse -f site --canary", /name a verb/],
  ["rehearse --fault a:silent", /no rehearsal of yours/],
])("bad usage ends 2 and says what to write: muster %s", async (words, said) => {
  const ran = await muster(words.split(" "));
  expect(ran.exit).toBe(2);
  expect(ran.stdout).toBe("");
  expect(ran.stderr).toMatch(said);
});

it("bad usage with -o json is one document like other bad input", async () => {
  const ran = await muster(["roll", "a", "b", "--all", "-o", "json"]);
  expect(ran.exit).toBe(2);
  expect(json(ran.stdout)).toMatchObject({
    errors: [{ message: expect.stringContaining("a, b"), fix: expect.any(String) }],
  });
});

it("help begins with examples, in general and for each command", async () => {
  const [all, verb] = await Promise.all([muster(["-h"]), muster(["stop", "-h"])]);
  for (const { exit, stdout } of [all, verb]) {
    expect(exit).toBe(0);
    expect(stdout).toMatch(/^Examples:\n/);
  }
  expect(verb.stdout).toContain("--controller");
});

it("says its version, and nothing else", async () => {
  const { exit, stdout, stderr } = await muster(["--version"]);
  expect({ exit, stderr }).toEqual({ exit: 0, stderr: "" });
  expect(stdout).toMatch(/^muster \d+\.\d+\.\d+\+[\w.-]+$/);
});

it("help lists every command under a heading, and every procedure that a product may have", async () => {
  const { stdout } = await muster(["--help"]);
  expect(stdout).not.toMatch(/^Commands:/m);
  for (const verb of ["start", "stop", "restart", "roll", "quiesce"]) {
    expect(stdout).toMatch(new RegExp(`^  ${verb} `, "m"));
    expect(stdout).toMatch(new RegExp(`^  plan .*\\b${verb}\\b`, "m"));
  }
});

it.each<[command: string, has: string[], hasNot: string[]]>([
  ["check", ["--output"], ["--controller", "--ca", "runbook"]],
  ["start", ["--leader", "--controller"], ["--graceful", "--no-snapshot", "--nodes", "runbook"]],
  ["roll", ["--nodes", "--with "], ["--no-snapshot"]],
])("help of %s shows the options that apply there, and no others", async (command, has, hasNot) => {
  const { stdout } = await muster([command, "--help"]);
  for (const option of has) expect(stdout).toContain(option);
  for (const option of hasNot) expect(stdout).not.toContain(option);
});
