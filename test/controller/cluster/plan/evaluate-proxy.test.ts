import { expect, test } from "vitest";
import { evaluateRoutes, listSuccessors } from "../../../../controller/cluster/plan/proxies/evaluate-proxy.ts";

const nodes = ["a", "b", "c"].map((name) => ({ name, host: name }));
const proxy = { name: "p", product: "pooler", host: "px", leaderBackends: ["w"], servers: {} };
const POOLED = [{ node: "a", paused: false }];
const UNMATCHED = [{ node: null, paused: false, name: "10.0.0.1" }];

/** For a switchover from a to b. Null stands for a check that has failed. */
function judge(servers: object[], found: object[] | null, others: object[] = []): string {
  const listed = found?.map((one) => ({ backend: "w", step: "route", kind: "impossible", why: "", ...one }));
  const obstacles = listed ? { known: true, listed } : { known: false, wasAsked: true, reason: "" };
  const seen = { proxy, obstacles, servers: servers.map((one) => ({ backend: "w", ...one })) };
  const cluster = { nodes, proxies: [proxy, ...others] } as never;
  const judgements = evaluateRoutes(seen as never, { cluster, leader: "a", successors: ["b"] });
  return judgements.map(({ passesWhen }) => (passesWhen ? "refused" : "warned")).join() || "passed";
}

test("only the route to the next leader must work", () => {
  expect(listSuccessors({ nodes } as never, ["a", "b", "c"], "a", { candidate: "c" })).toEqual(["c"]);
  expect(listSuccessors({ nodes } as never, ["a", "b"], "a")).toEqual(["b"]);
  expect(judge(POOLED, [{ address: "b" }])).toBe("refused");
  expect(judge(POOLED, [{ address: "c" }])).toBe("passed");
  expect(judge([{ node: "a" }, { node: "b" }], [])).toBe("passed");
  expect(judge([{ node: "a" }, { node: "c" }], [])).toBe("refused");
  expect(judge([{ node: "a" }, { node: "b", excluded: "its weight is 0" }], [])).toBe("refused");
});

test("processes that share a port must all be named", () => {
  expect(judge(POOLED, [{ processes: 2 }])).toBe("refused");
  expect(judge(POOLED, [{ processes: 2 }], [{ ...proxy, name: "q" }])).toBe("passed");
});

test("a failed check refuses only where nothing but Muster moves the route", () => {
  expect(judge(POOLED, null)).toBe("refused");
  expect(judge([{ node: "a" }, { node: "b" }], null)).toBe("warned");
});

test("a pooler that leads to no node is named, unless it leads to a balancer", () => {
  expect(judge(UNMATCHED, [])).toBe("warned");
  expect(judge(UNMATCHED, [{ kind: "alias", address: "a" }])).toBe("refused");
  expect(judge(UNMATCHED, [{}], [{ ...proxy, product: "balancer", host: "10.0.0.1" }])).toBe("passed");
});
