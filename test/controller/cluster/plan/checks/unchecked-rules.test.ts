/** What a plan says of a rule, check or note whose subject was not read. */
import { expect, test } from "vitest";
import { EMPTY_CLUSTER_RECORD } from "../../../../../controller/cluster/plan/plan-types.ts";
import { readCluster } from "../../../../../shared/cluster/load-cluster.ts";
import { evaluate } from "../../../../../shared/definition/conditions/expression.ts";
import { loadBundled } from "../../../../simulation/products/model.ts";
import { stoppedWorld, Unseen, upNode, upWorld, type World } from "../../../../support/atscale-sight.ts";
import { fact, planned } from "../planned.ts";

const FAILED = new Unseen("no answer within 5 s", "unknown");
const addConfig = (world: World, sha256: string | null): World =>
  Object.fromEntries(Object.entries(world).map(([node, probes]) => [node, { ...probes, config: { sha256 } }]));

function listWarnings(verb: string, world: World, rule: string): string[] {
  const { warnings, refused } = planned(verb, world, {
    clusterRecord: { ...EMPTY_CLUSTER_RECORD, bindings: { leader: fact("confirmed-at-stop") } },
  });
  expect(refused.map((one) => one.rule)).not.toContain(rule);
  return warnings.filter((line) => line.startsWith(`Not checked: ${rule} `));
}

test("AtScale: a file that was not read, or that no host has, does not count as the same", () => {
  const world = addConfig(upWorld(), "ab");
  expect(listWarnings("stop", world, "config-differs")).toEqual([]);
  expect(listWarnings("stop", { ...world, "bi-04": { ...world["bi-04"], config: FAILED } }, "config-differs")).toEqual([
    "Not checked: config-differs on bi-04: no answer within 5 s",
  ]);
  expect(listWarnings("stop", addConfig(world, null), "config-differs").join()).toContain("found on no host");
  expect(listWarnings("stop", { ...world, "bi-04": {} }, "config-differs")).toEqual([]);
});

test("AtScale: a cold start has seen neither the maintenance mode nor the services", () => {
  expect(listWarnings("start", stoppedWorld(), "paused-start").join()).toContain("only a running Patroni shows");
  expect(listWarnings("start", stoppedWorld(), "role-mismatch").join()).toContain("lists no services");
  expect(listWarnings("restart", upWorld(), "role-mismatch")).toEqual([]);
});

test("AtScale: a running Patroni without a listing may be in maintenance mode", () => {
  const world = { ...stoppedWorld(), "bi-02": upNode("engine", FAILED) };
  expect(listWarnings("start", world, "paused-start").join()).toContain("on bi-03: Patroni runs on another node");
});

test("Ocient: a stop says that it has not seen the queries that it would kill", () => {
  const definition = loadBundled("ocient");
  const text = "cluster: c\nproduct: ocient\nnodes: { s: { roles: [administrator, sql, foundation] } }";
  const { cluster } = readCluster("c.yaml", text, new Map([["ocient", definition]]));
  const readNotes = (queries: object) =>
    planned("stop", { s: { rolehostd: { active: "active" }, queries } }, { cluster, definition }).notes.join();
  expect(readNotes(FAILED)).toContain("s has not checked which queries are running");
  expect(readNotes({ queries: [] })).not.toContain("which queries");
});

test("SingleStore: an unread master, version or leaf does not pass", () => {
  const { rules, checks, notes } = loadBundled("singlestore");
  const scope = {
    node: { id: "A1", down: [], unread: ["databases"] },
    nodes: { nodes: [{ id: "A1", process: "running" }] },
    peers: [{ node: { name: "m", roles: ["master-aggregator"] } }],
    option: { nodeTool: "/opt/memsql-server-8.5.1/memsqlctl" },
    processes: { processes: [{ name: "memsqld", shown: "/srv/current/memsqld" }] },
  };
  const sources = [rules["voting-members"]?.passes, checks?.["tool-version"]?.passes, notes["partitions-unread"]?.says];
  expect(sources.map((source) => evaluate(source ?? "", scope))).toMatchObject([
    { known: false, reason: expect.stringContaining("the master did not report") },
    { known: false, reason: expect.stringContaining("names no version") },
    { value: [expect.stringContaining("has not checked its partitions")] },
  ]);
});
