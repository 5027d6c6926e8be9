/** `muster product test` on this machine, with real probes. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { CliContext } from "../../../../controller/cli/context/cli-context.ts";
import type { Findings } from "../../../../controller/cli/test-product/findings.ts";
import { testProduct } from "../../../../controller/cli/test-product/test-product.ts";
import { systemClock } from "../../../../shared/clock.ts";
import { createTemporaryFolder } from "../../../support/temporary-folder.ts";

/** `says`: what a node prints of its role. */
const definition = (says: string) => `
product: demo
title: Demo
source: made up
roles: { member: { title: Member } }
actions:
  start: { run: [/bin/true, "{node}"], goal: leads }
  stop: { run: [/nowhere/stop], goal: silent }
probes:
  role: { run: [/bin/echo, "${says}"], format: text }
  saved: { run: [/nowhere/tool], format: number }
values: { leader: 'role.text.contains("role:master")' }
conditions:
  leads:
    says: leading
    all:
      - { that: "@leader", says: '"leads"', else: '"follows"' }
  silent: { says: silent, all: [{ that: saved.number == 0 }] }
bindings:
  leader:
    { title: Leader, among: [member], probe: role, rows: '@leader ? [{"name": node.name}] : unknown("it follows")', match: [name], is: "true" }
rules:
  alone: { verbs: [stop], on: all, passes: size(peers) == 0, says: '"x"', passesWhen: x }
procedures:
  start: { phases: [{ phase: Up, on: all, do: start, why: x }] }
  stop: { phases: [{ phase: Down, on: all, do: stop, why: x }] }
`;

function written(text: string): string {
  const folder = createTemporaryFolder();
  const file = join(folder, "product.yaml");
  writeFileSync(file, text);
  return file;
}

test("each clause is judged by what this host shows, with its line, and what is unknown says why", async () => {
  const file = written(definition("role:master"));
  let told = {} as Findings & { probes: object };
  const print = (text: string) => {
    told = JSON.parse(text);
  };
  await testProduct(context(print, "json"), file, { node: "n1" });
  const missing = expect.stringContaining("is not there");
  expect(told.probes).toMatchObject({
    role: { yields: { result: "seen", value: { text: "role:master" } } },
    saved: { yields: { result: "unknown", reason: missing } },
  });
  expect(told).toMatchObject({
    isNow: "up",
    values: { leader: { value: true } },
    conditions: {
      leads: { holds: "yes", evidence: ["leads"], clauses: [{ line: 17, written: "@leader", is: "yes" }] },
      silent: { holds: "unknown", clauses: [{ is: "unknown", reason: missing }] },
    },
    bindings: { leader: { rows: { value: [{ name: "n1" }] } } },
    actions: { start: { ok: true, argv: ["/bin/true", "n1"] }, stop: { ok: false } },
    needsOthers: ["alone"],
  });
});

test("what changes in the file shows at once, errors with their lines too", { timeout: 60_000 }, async () => {
  const file = written(definition("role:master"));
  const seen: string[] = [];
  const next = [definition("role:slave"), definition("x").replace("@leader", "@lader")];
  const print = (text: string) => {
    seen.push(text);
    const edited = next.shift();
    if (edited === undefined) interrupt();
    else writeFileSync(file, edited);
  };
  let interrupt = () => {};
  const onInterrupt = (handler: () => void) => {
    interrupt = handler;
    return () => {};
  };
  await testProduct(context(print, "table", onInterrupt), file, {});
  expect(seen[0]).toMatch(/^role +\{ "text": "role:master" \}$/m);
  expect(seen).toEqual([
    expect.stringMatching(/^leads +yes +leads$/m),
    expect.stringMatching(/^leads +no +follows$/m),
    expect.stringMatching(/product.yaml:17: there is no value "lader"/),
  ]);
});

/** A pipe, not a terminal. */
function context(out: (text: string) => void, output: string, onInterrupt = (_: () => void) => () => {}): CliContext {
  const style = () => ({ width: 100, colour: false });
  return { terminal: { out, style, onInterrupt, redraws: false, clock: systemClock }, settings: { output } } as never;
}
