/** Mistakes in expressions that compile: each is reported once, on its line, with the name that was probably meant. */
import { globSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { expect, test } from "vitest";
import { BUNDLED_PRODUCTS } from "../../../../shared/config/parts.ts";
import { readDefinition, writtenDefinition } from "../../../../shared/definition/load-definition.ts";
import { findTypeFaults } from "../../../../shared/definition/typing/find-type-faults.ts";
import { FORMATS, INSPECTIONS } from "../../../../shared/definition/typing/probe-results.ts";
import type { Problem } from "../../../../shared/errors.ts";
import { parserNames } from "../../../../shared/parsers/registry.ts";

const fileOf = (product: string): string => join(BUNDLED_PRODUCTS, product, "product.yaml");
const products = globSync(fileOf("*")).map((file) => basename(dirname(file)));

function check(file: string, text: string): Problem[] {
  return findTypeFaults({ ...writtenDefinition(file, text), value: readDefinition(file, text) });
}

test.each(products)("the bundled definition of %s has no fault", (product) => {
  expect(check(fileOf(product), readFileSync(fileOf(product), "utf8"))).toEqual([]);
});

test("every parser, and every inspection that a bundled definition uses as a probe, has a declared result", () => {
  expect(Object.keys(FORMATS).sort()).toEqual(parserNames.toSorted());
  const texts = products.map((product) => readFileSync(fileOf(product), "utf8"));
  const used = texts.flatMap((text) => text.match(/(?<=\bname: )[a-z]+\/[a-z-]+/g) ?? []);
  expect(Object.keys(INSPECTIONS).sort()).toEqual([...new Set(used)].sort());
});

test.each([
  ["atscale", "that: size(", "that: sise(", "there is no function sise", "size"],
  ["atscale", 'p.state == "open"', 'p.state == "opne"', 'p.state is never "opne"', "open"],
  ["atscale", "postgres.paused", "postgres.pausd", 'postgres has no field "pausd"', "paused"],
  ["atscale", "has(baseline.services)", "has(baseline.servces)", 'baseline has no field "servces"', "services"],
  ["ocient", "rolehostd.mainPid", "rolehostd.mainPID", 'rolehostd has no field "mainPID"', "mainPid"],
  ["ocient", "has(mark.logSize)", "has(mark.logSise)", 'no action sets the mark "logSise"', "logSize"],
])("%s with %s written as %s", (product, right, wrong, message, meant) => {
  const text = readFileSync(fileOf(product), "utf8").replace(right, wrong);
  const line = text.slice(0, text.indexOf(wrong)).split("\n").length;
  expect(check(fileOf(product), text)).toMatchObject([
    { line, message, fix: expect.stringContaining(`did you mean ${meant}?`) },
  ]);
});

const SMALL = `
product: small
title: Small
source: none
roles: { server: { title: Server } }
options:
  mode: { type: choice, of: [wait, kill], default: wait, why: for the test }
actions:
  stop: { run: [/bin/true], goal: tested, marks: { pid: unit.mainPid } }
probes:
  unit: { unit: db }
  other: { unit: helper }
  ports: { tcp: ["5432"] }
  page: { http: "http://localhost/" }
  members: { run: [/bin/true], format: patronictl }
  queues: { run: [/bin/true], format: rabbitmq-status }
  archiver: { inspect: { name: patroni/archiver } }
  running: { processes: { named: [db], contains: { writer: writer } } }
  state: { sql: { port: "5432", user: db, ask: { own: SELECT 1 } } }
  list: { file: /etc/hosts }
bindings:
  leader: { title: Leader, among: [server], probe: members, rows: members.members, match: [member], is: "true" }
conditions:
  tested:
    says: tested
    keeps: { pid: unit.mainPid }
    all:
      - that: >-
          true &&
          EXPRESSION
rules:
  tested: { verbs: [stop], on: all, passes: 'RULE', says: '""', passesWhen: never }
procedures:
  stop: { phases: [{ phase: Stop, on: all, do: stop, why: for the test }] }
`;
const LINE = SMALL.split("\n").findIndex((line) => line.includes("EXPRESSION")) + 1;

const checkSmall = (expression: string, rule = "true"): Problem[] =>
  check("product.yaml", SMALL.replace("EXPRESSION", expression).replace("RULE", rule));

test.each([
  ["has(mark.lat)", 'no action sets the mark "lat"'],
  ["has(unit.restart)", 'unit has no field "restart"'],
  ['"pids" in baseline', 'baseline has no field "pids"'],
  ['unit["loded"] != ""', 'unit has no field "loded"'],
  ['unit.active in ["inactive", "faild"]', 'unit.active is never "faild"'],
  ['"down" != unit.active', 'unit.active is never "down"'],
  ['unit.result == "exitcode"', 'unit.result is never "exitcode"'],
  ['unit.active.startWith("a")', "there is no function startWith"],
  ['option.mode == "cancel"', 'option.mode is never "cancel"'],
  ['"servers" in node.roles', 'node.roles never contains "servers"'],
  ['"master" in node.mayBear', 'node.mayBear never contains "master"'],
  ['node.hostname != ""', 'node has no field "hostname"'],
  ["has(node.failed.port)", 'node.failed has no field "port"'],
  ["size(peers) > 0", "peers never has a value here"],
  ['row.role == "master"', 'row.role is never "master"'],
  ["ports.ports.filter(p, p.port > 0)[0].open", 'ports.ports.filter(p, p.port > 0)[0] has no field "open"'],
  ["[unit, other].all(u, u.pid > 0)", 'u has no field "pid"'],
  ['(true ? unit : unknown("no")).pid > 0', expect.stringContaining('has no field "pid"')],
  ["running.processes.exists(p, p.contains.reader)", 'p.contains has no field "reader"'],
  ["size(state.owns) > 0", 'state has no field "owns"'],
  ["has(state.failed.mine)", 'state.failed has no field "mine"'],
  ['archiver.state == "hung"', 'archiver.state is never "hung"'],
  ["queues.apRunning", 'queues has no field "apRunning"'],
  ['"pid " + unit.mainPid != ""', '"pid " + unit.mainPid has the wrong types (no such overload: string + double)'],
  ['page.status == "200"', expect.stringContaining("has the wrong types")],
  ["size(running) == 0", expect.stringContaining("size(running) has the wrong types")],
])("%s is reported", (expression, message) => {
  expect(checkSmall(expression)).toMatchObject([{ line: LINE, message }]);
});

test.each([
  ["peers.all(p, has(p.units))", 'p has no field "units"'],
  ['bearer.unit.active == "up"', 'bearer.unit.active is never "up"'],
  ['node.verb == "strat"', 'node.verb is never "strat"'],
  ["unit.active", "`passes` is never true or false"],
  ['(true ? "a" : 1) == "a"', expect.stringContaining("it can never be evaluated")],
])("in a rule, %s is reported", (rule, message) => {
  expect(checkSmall("true", rule)).toMatchObject([{ message }]);
});

test("every mistake of an expression is reported", () => {
  expect(checkSmall('sise(unit.sub) > 0 && unit.pid > 0 && other.loaded == "yes"')).toHaveLength(3);
});

test.each([
  "unit.mainPid == 0 && unit.mainPid != null && page.status in [200, 503]",
  '(unit.mainPid > 0 ? unit.sub : null) == "condition"',
  'page.json.anything.at.all == 1 && state.own[0].column == "text" && size(queues.cluster_name) > 0',
  "has(mark.pid) && baseline.pid == unit.mainPid",
  'unit.active == "active" || unknown("it is " + unit.active)',
  'size(ports.ports + running.processes) > 0 && "restarts" in unit',
  'members.members.all(unit, unit.state != "initializing new cluster")',
  'unit.sub != "has(a.b)"',
])("%s is correct", (expression) => {
  expect(checkSmall(expression)).toEqual([]);
});
