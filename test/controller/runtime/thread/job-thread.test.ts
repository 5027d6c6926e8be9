import { expect, onTestFinished, test, vi } from "vitest";
import { Lexer } from "yaml";
import { plan } from "../../../../controller/cluster/plan/create-plan.ts";
import { EMPTY_CLUSTER_RECORD, type PlanRequest } from "../../../../controller/cluster/plan/plan-types.ts";
import { needsProblems } from "../../../../controller/cluster/related/needs.ts";
import { JobThread } from "../../../../controller/runtime/thread/job-thread.ts";
import { inspectClusterFile, parseAhead, parseClusterFile } from "../../../../shared/cluster/inspect-cluster-file.ts";
import { readCluster, readSummary } from "../../../../shared/cluster/load-cluster.ts";
import { missingKeys } from "../../../../shared/cluster/missing-keys.ts";
import type { InputError } from "../../../../shared/errors.ts";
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
    clusterRecord: EMPTY_CLUSTER_RECORD,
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
  await expect(new JobThread(AbortSignal.abort(), log).parse("", true)).rejects.toMatchObject({
    code: "controller-away",
  });
});

test("only a long file is parsed ahead, once, and has the same problems and lines", async () => {
  const text = `${FIVE_NODES}colour: red\n# ${"x".repeat(30_000)}\n`;
  const { lineOf, problems, value, raw } = inspectClusterFile("bi.yaml", text);
  const parse = vi.fn((long: string, isNew: boolean) => thread.parse(long, isNew));
  await parseAhead([], [FIVE_NODES, text], parse);
  await parseAhead([text], [], parse);
  expect(parse.mock.calls).toEqual([[text, true]]);
  const ahead = inspectClusterFile("bi.yaml", text);
  expect(ahead).toMatchObject({ problems, value, raw });
  expect(ahead.problems).toHaveLength(1);
  expect(ahead.lineOf(["nodes", "bi-03"])).toBe(lineOf(["nodes", "bi-03"]));
  expect(inspectClusterFile("", text).raw).toBe(ahead.raw);
  await parseAhead([], [], parse);
  expect(inspectClusterFile("", text).raw).not.toBe(ahead.raw);
});

const LONG_FILE = `${FIVE_NODES}# ${"x".repeat(30_000)}\n`;

test.for([
  ["a wrong role", LONG_FILE.replace("[engine", "[motor")],
  ["a wrong role and a no-break space", `${LONG_FILE.replace("[engine", "[motor")}#\u00a0\n`],
  ["a wrong option", `${LONG_FILE}options:\n  rot: 1\n`],
  ["a cycle", `${LONG_FILE}needs: [bi-prod]\n`],
])("a long file with %s is refused with the same lines, and never parsed on the event loop", async ([, text = ""]) => {
  const listProblems = (): unknown => {
    try {
      readSummary("bi.yaml", text);
      const { cluster, definition } = readCluster("bi.yaml", text, new Map([["atscale", atscale]]));
      return [
        ...missingKeys("bi.yaml", text, cluster, definition),
        ...needsProblems("bi.yaml", text, cluster, new Map()),
      ];
    } catch (error) {
      return (error as InputError).problems;
    }
  };
  const direct = listProblems();
  await parseAhead([], [text], async (long, isNew) => parseClusterFile(long, isNew));
  const lex = vi.spyOn(Lexer.prototype, "lex");
  onTestFinished(() => {
    lex.mockRestore();
    return parseAhead([], [], vi.fn());
  });
  expect(direct).toMatchObject([{ line: expect.any(Number) }]);
  expect(listProblems()).toEqual(direct);
  expect(lex).not.toHaveBeenCalled();
});

const TENFOLD = [1, 2, 3, 4].map((i) => `x-${i}: &a${i} [${Array(10).fill(`*a${i - 1}`)}]`).join("\n");

test.for([
  [`${LONG_FILE}options: { a: [${Array(5001).fill(1)}] }`, "a list has more than 5000 entries"],
  [`${FIVE_NODES}x-0: &a0 [1, 1, 1, 1, 1, 1, 1]\n${TENFOLD}\n`, "it has more than 60000 values"],
])("a new file with too many values is refused, and a stored one opens (%#)", async ([text = "", says]) => {
  const parse = async (long: string, isNew: boolean) => parseClusterFile(long, isNew);
  await parseAhead([], [text], parse);
  expect(inspectClusterFile("bi.yaml", text)).toMatchObject({ raw: null, problems: [{ message: says }] });
  await parseAhead([], [], parse);
  await parseAhead([text], [text], parse);
  expect(inspectClusterFile("bi.yaml", text).problems).toEqual([]);
  await parseAhead([], [], parse);
});
