/** Each kind of job has one home, only the codec knows what is stored, and retired words stay retired. Each failure lists what to change. */
import { expect, test } from "vitest";
import { importGraph, isGenerated, read, sources } from "./source-files.ts";

const imports = [...importGraph()].flatMap(([from, targets]) => targets.map((to) => ({ from, to })));
const CODEC = "controller/cluster/codec/";

const readWithoutComments = (file: string) => read(file).replaceAll(/\/\*.*?\*\/|(?<=^|\s)\/\/ [^\n]*/gs, "");

/** Every folder of controller/jobs/ is a kind, apart from the engine and the code that the kinds share for hosts. */
const findKind = (file: string) => /^controller\/jobs\/(?!engine\/|hosts\/)([^/]+)\//.exec(file)?.[1];

test("only the table imports a kind of job, and only the server's wiring imports the table", () => {
  // A job that switches power is one of clusters with further steps, and an offline plan shows the sequence of clusters.
  const buildsOnClusters = (from: string) => findKind(from) === "power" || from.startsWith("controller/cli/offline/");
  const wrong = imports
    .filter(({ from, to }) => findKind(to) && findKind(to) !== findKind(from) && from !== "controller/jobs/kinds.ts")
    .filter(({ from, to }) => findKind(to) !== "clusters" || !buildsOnClusters(from));
  expect(wrong).toEqual([]);
  expect(imports.flatMap(({ from, to }) => (to === "controller/jobs/kinds.ts" ? from : []))).toEqual([
    "controller/server/orchestrator-parts.ts",
  ]);
});

const JOB_TYPE = String.raw`(?:(?:Pick|Omit)<)?(?:Job|JobScope|PlannedJob|RequestedWork|RequestedChange|StartJobRequest)\b`;
const JOB_NAME = String.raw`\b(?:job|\w+Job|scope|planned|wants)`;
const compares = (verb: string) => new RegExp(String.raw`${verb} [!=]== "|(?:isVerbAmong|switch )\([\w.]*${verb}\b`);

/** The verbs of runs and steps may be compared. `code`: one declaration. */
function comparesVerbOfJob(code: string): boolean {
  const takesVerb = new RegExp(String.raw`\{[^{}]*(?<!\.)\bverb\b[^{}]*\}(?:: ${JOB_TYPE}| = ${JOB_NAME}\b(?!\.))`);
  return (
    compares(String.raw`${JOB_NAME}\??\.verb`).test(code) ||
    (takesVerb.test(code) && compares(String.raw`(?<![.\w])verb`).test(code)) ||
    /(?<!\bstep\??\.)\bverb [!=]== "patch"/.test(code)
  );
}

test.for([
  ['if (job.verb === "drain") return;', true],
  ['const isStop = ({ id, verb }: Job) => verb !== "stop";', true],
  ['const { verb } = scope; return isVerbAmong(verb, ["roll"]);', true],
  ["switch (held.job.verb) {", true],
  ['return stage.verb === "patch";', true],
  ['return job.steps.some((step) => step.verb === "patch") && run.verb === "stop";', false],
] as const)("%s compares a job's verb: %s", ([code, isComparison]) => {
  expect(comparesVerbOfJob(code)).toBe(isComparison);
});

test("the server compares a job's verb only inside its kind", () => {
  const outside = sources.filter(
    (file) => /^controller\/(?!cli\/|console\/|rehearsal\/)/.test(file) && !findKind(file),
  );
  const found = outside.flatMap((file) =>
    readWithoutComments(file)
      .split(/\n(?=[a-z])/)
      .filter(comparesVerbOfJob)
      .map((code) => `${file}: ${code.split("\n")[0]}`),
  );
  expect(found).toEqual([]);
});

test("only the codec names a stored type, or what only earlier releases wrote", () => {
  const codec = sources.filter((file) => file.startsWith(CODEC));
  const types = codec.flatMap((file) =>
    [...read(file).matchAll(/^(?:export )?(?:interface|type) (Stored\w+)/gm)].map(([, name]) => name),
  );
  expect(types).toContain("StoredOptions");
  const stored = new RegExp(
    String.raw`\b(${types.join("|")}|ofHost|keepsWanted|afterOrder)\b|\w-order-created|-announced"`,
  );
  const others = sources.filter((file) => file.startsWith("controller/") && !codec.includes(file));
  expect(others.filter((file) => stored.test(readWithoutComments(file)))).toEqual([]);
});

/** By the word that has replaced it. Keys of files, flags, codes and the wire keep their words. */
const RETIRED: Readonly<Record<string, RegExp>> = {
  job: /^(Of|Planned|Past|Stored)Orders?$|^Order(Api|Context|Event|Life|Registry|Scope|Executor)\w*$|^(order(Registry|Verb)|openOrders|isOrder(Id)?|(find|decide|evolve|end)Order)$/,
  status: /^life$|Life$/,
  MAX: /^MOST_(?!TELLING)|_MOST$|^most(?!Active|Advanced)[A-Z]/,
  "cluster record": /^(noFacts|ClusterFacts|FactEvent|BindingFact)$/,
  "evaluate or check": /[jJ]udge/,
  resolve: /^settle[A-Z]/,
  "desired state": /Wanted(Record|Node|Change)|^(read|learn)Wanted/,
  blocker: /^(?!power|Power|Proxy)\w*Obstacles?$/,
  watermark: /^(result|shown)Floor$/,
  unavailable: /^(nats|bus|on|is)\w*Away/,
  "hook point": /^(TaskMoment|TASK_MOMENTS|findMoment)$/,
  summary: /[oO]utline/,
  suggestion: /^(Way|chooseWay|\w+Ways|offerWay\w+)$/,
  "most advanced": /^Furthest/,
  "unexpectedly up or down": /StrayNodes|[rR]isen|^(has|list)Fallen/,
  "stopped on purpose": /TakenDown/,
  "last seen": /[sS]ighting/,
  "real time": /^technical$/,
  "main loop": /^attend$/,
  "wait or block": /^(holdBack|holds(Start|Change)|findHolder|Holder|Held(Step|Definitions|Lease)|heldBy|heldMs)$/,
};

test("no identifier has a retired word", () => {
  // Rehearsals have judges, as tests do, and their models have the words of the products.
  const checked = sources.filter(
    (file) =>
      !isGenerated(file) &&
      !/^controller\/(cli\/)?rehearsal\/|^shared\/products\/\w+\//.test(file) &&
      !file.startsWith(CODEC),
  );
  const found = checked.flatMap((file) => {
    const code = readWithoutComments(file).replaceAll(/"(?:[^"\\\n]|\\.)*"|`(?:[^`\\]|\\.)*`/gs, "");
    return [...new Set(code.match(/\w+/g))].flatMap((name) =>
      Object.entries(RETIRED).flatMap(([word, retired]) =>
        retired.test(name) ? `${file}: ${name} (write ${word})` : [],
      ),
    );
  });
  expect(found).toEqual([]);
});
