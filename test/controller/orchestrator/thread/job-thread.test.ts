import { expect, test, vi } from "vitest";
import { JobThread } from "../../../../controller/orchestrator/thread/job-thread.ts";
import { plan } from "../../../../controller/plan/create-plan.ts";
import { noFacts, type PlanRequest } from "../../../../controller/plan/plan-types.ts";
import { inspectClusterFile, parseAhead } from "../../../../shared/cluster/inspect-cluster-file.ts";
import { atscale, clusterOf, FIVE_NODES, sightOf, upNode, upWorld } from "../../../support/atscale-sight.ts";

const log = { warn: vi.fn() };
const thread = new JobThread(new AbortController().signal, log);

/** No node has a result for `config`, so a rule reads the peers of each. */
function createRequest(more: number): PlanRequest {
  const names = Array.from({ length: more }, (_, i) => `q-${i}`);
  const world = { ...upWorld(), ...Object.fromEntries(names.map((name) => [name, upNode("query-engine")])) };
  return {
    cluster: clusterOf(FIVE_NODES + names.map((name) => `  ${name}: { roles: [query-engine] }\n`).join("")),
    definition: atscale,
    verb: "restart",
    probing: "live",
    facts: noFacts,
    options: { overrides: [], without: [], leader: null },
    readObservation: sightOf(world),
  };
}

test("the thread makes the same plan as the event loop", async () => {
  const request = createRequest(40);
  expect(await thread.plan(request)).toEqual(plan(request));
  expect(log.warn).not.toHaveBeenCalled();
});

test("a plan reads in proportion to its nodes, even if each reads its peers", () => {
  const countReadings = (more: number): number => {
    const request = createRequest(more);
    const readObservation = vi.fn(request.readObservation);
    plan({ ...request, readObservation });
    return readObservation.mock.calls.length;
  };
  expect(countReadings(60)).toBeLessThanOrEqual(2 * countReadings(30));
});

test("if the thread fails, the event loop makes the plan", async () => {
  const request = { ...createRequest(0), cannotBeCopied: () => {} };
  const warn = vi.fn();
  expect(await new JobThread(new AbortController().signal, { warn }).plan(request)).toEqual(plan(request));
  expect(warn).toHaveBeenCalledOnce();
});

test("a job ends when its controller stops", async () => {
  await expect(new JobThread(AbortSignal.abort(), log).parse("")).rejects.toMatchObject({ code: "controller-away" });
});

test("only a long file is parsed ahead, once, and has the same problems and lines", async () => {
  const text = `${FIVE_NODES}colour: red\n# ${"x".repeat(30_000)}\n`;
  const { lineOf, ...direct } = inspectClusterFile("bi.yaml", text);
  const parse = vi.fn((long: string) => thread.parse(long));
  await parseAhead([FIVE_NODES, text], parse);
  await parseAhead([text], parse);
  expect(parse.mock.calls).toEqual([[text]]);
  const ahead = inspectClusterFile("bi.yaml", text);
  expect(ahead).toMatchObject(direct);
  expect(ahead.problems).toHaveLength(1);
  expect(ahead.lineOf(["nodes", "bi-03"])).toBe(lineOf(["nodes", "bi-03"]));
  expect(inspectClusterFile("", text).raw).toBe(ahead.raw);
  await parseAhead([], parse);
  expect(inspectClusterFile("", text).raw).not.toBe(ahead.raw);
});
