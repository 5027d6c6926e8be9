/** Every node is up, and yet a link or a replica is missing. The outputs are real ones with these lists changed. */
import { expect, test } from "vitest";
import { EMPTY_CLUSTER_RECORD } from "../../../controller/cluster/plan/plan-types.ts";
import { listRuleProblems } from "../../../controller/health/rule-problems.ts";
import { listRefusals, makePlan, type Outputs, print, readFixture, readSnapshot, showRunning } from "./support.ts";

const HEALTHY = JSON.parse(readFixture("4.2.5-healthy.out").stdout);
const QUEUES = readFixture("3.10.8-single-replicas.out").stdout.replaceAll(/r(\d)@localhost/g, "r$1@mq-$1");

/** Each text has the numbers of the nodes that one of mq-1, mq-2 and mq-3 lists as running. */
function showNodes(lists: readonly string[], queues = QUEUES): Record<string, Outputs> {
  const show = (list: string): Outputs => ({
    ...showRunning(print({ ...HEALTHY, running_nodes: [...list].map((n) => `r${n}@mq-${n}`) })),
    queues: print(queues),
  });
  return Object.fromEntries(lists.map((list, i) => [`mq-${i + 1}`, show(list)]));
}

const listProblems = (nodes: Record<string, Outputs>): string[] =>
  listRuleProblems(readSnapshot(nodes), EMPTY_CLUSTER_RECORD, new Set(Object.keys(nodes))).map(
    ({ message }) => message,
  );

test("the only node that reaches both others may not stop, and the status names the link", () => {
  const nodes = showNodes(["123", "12", "13"]);
  expect(listRefusals(makePlan("roll", nodes))).toEqual(["members-linked:mq-1"]);
  expect(listProblems(nodes)).toEqual(["mq-1 reaches other nodes that do not reach each other: mq-2 and mq-3"]);
});

test("a list from before another node's start is no broken link, and a queue with one replica is no problem", () => {
  expect(listProblems(showNodes(["123", "12", "123"]))).toEqual([]);
});

test("a replica that does not run on a node that is up is a problem", () => {
  const queues = QUEUES.replace('"online":["r1@mq-1","r2@mq-2",', '"online":["r1@mq-1",');
  expect(listProblems(showNodes(["123", "123", "123"], queues))).toEqual([
    "mq-2 is up, but its replicas of some queues are not running, such as that of all in /",
  ]);
});
