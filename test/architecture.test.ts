/** Rules that keep the code easy to find one's way in. Each failure lists the files to change. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { EVENT_RULES } from "../controller/cluster/run/model/event-rules.ts";
import { PROBLEM_CODES } from "../controller/health/problems.ts";
import { PATCHING_KEYS } from "../shared/config/patching.ts";
import { PROCEDURES } from "../shared/definition/procedures.ts";
import { PLAN_OPTIONS } from "../shared/plan-options.ts";
import { VERBS } from "../shared/verbs.ts";
import { missingPaths } from "./architecture/named-paths.ts";
import { cycles, files, importGraph, isGenerated, reachable, read, sources } from "./architecture/source-files.ts";

const LIST = /(?:Set<string>|string\[\]|Record<string, [^=;]*>)(?: = |\()([^;]*);/g;

const graph = importGraph();
const imports = [...graph].flatMap(([from, targets]) => targets.map((to) => ({ from, to })));

/** The entries of the controller, each of which may import only those after it. So no folders form a circle. */
const LAYERS = [
  "main.ts",
  "server",
  "console",
  "cli",
  "doctor",
  "api",
  "jobs",
  "runtime",
  "health",
  "store",
  "rehearsal",
  "cluster",
  "access",
  "journal",
];

/** The same for controller/cluster/run/. Files beside them, such as pause-options.ts, are above all. */
const RUN_LAYERS = [
  "earlier",
  "decide",
  "decide/phase",
  "decide/step",
  "attended",
  "preconditions",
  "tasks",
  "rollout",
  "proxies",
  "turns",
  "log",
  "nodes",
  "base",
  "model",
];

/** Programs, and the parsers and inspections that are loaded by convention. */
const ENTRIES = [
  "agent/main.ts",
  "controller/main.ts",
  "controller/cli/main.ts",
  "shared/client/source/client.ts",
  ...sources.filter((file) => /^shared\/products\/[^/]+\/(parsers\/index|program|inspections\/.*)\.ts$/.test(file)),
];

test("agent and controller import nothing of each other, and shared imports neither", () => {
  const allowed: Record<string, readonly string[]> = {
    agent: ["agent", "shared"],
    controller: ["controller", "shared"],
    shared: ["shared"],
    systemd: ["systemd", "shared"],
  };
  const top = (file: string) => file.split("/")[0] ?? "";
  // The generators describe the controller's routes and metrics.
  const checked = imports.filter(({ from }) => !from.startsWith("systemd/build/"));
  expect(told(checked.filter(({ from, to }) => !allowed[top(from)]?.includes(top(to))))).toEqual([]);
});

test("nothing that is shipped or installed comes from test/", () => {
  const shipped: string[] = JSON.parse(read("package.json")).files;
  expect(shipped.filter((path) => /^test\b/.test(path))).toEqual([]);
  const code = files.filter((file) => /^(agent|controller|shared|systemd)\/(bin\/|.*\.(tsx?|m?js|sh)$)/.test(file));
  expect(code.filter((file) => /(["'`]|\.\.\/|\$\w+\/)test\//.test(read(file)))).toEqual([]);
});

test("imports between the controller's folders run downwards", () => {
  const layer = (file: string) => LAYERS.indexOf(file.split("/")[1] ?? "");
  expect(files.filter((file) => file.startsWith("controller/") && layer(file) < 0)).toEqual([]);
  const inside = imports.filter(({ from, to }) => from.startsWith("controller/") && to.startsWith("controller/"));
  expect(told(inside.filter(({ from, to }) => layer(to) < layer(from)))).toEqual([]);
});

test("imports between the folders of controller/cluster/run/ run downwards", () => {
  const isInside = (file: string) => file.startsWith("controller/cluster/run/");
  const folderOf = (file: string) => file.split("/").slice(3, -1).join("/");
  const layer = (file: string) => ["", ...RUN_LAYERS].indexOf(folderOf(file));
  expect(sources.filter((file) => isInside(file) && layer(file) < 0)).toEqual([]);
  const inside = imports.filter(({ from, to }) => isInside(from) && isInside(to));
  expect(told(inside.filter(({ from, to }) => layer(to) < layer(from)))).toEqual([]);
});

test("the web console is a client of the HTTP API: of the rest it has only types, and text helpers", () => {
  const inside = (file: string) => file.startsWith("controller/console/");
  const others = imports.filter(({ from, to }) => inside(from) !== inside(to));
  const allowed = (to: string) =>
    isGenerated(to) ||
    [
      "shared/advice/format-approval.ts",
      "shared/advice/format-request.ts",
      "shared/duration-text.ts",
      "shared/job-need.ts",
      "shared/plan-options.ts",
      "shared/estimate-text.ts",
      "shared/plan-text.ts",
      "shared/tasks.ts",
      "shared/text.ts",
      "shared/verbs.ts",
      "shared/job-progress.ts",
      "shared/timeline/spans.ts",
      "shared/shorten-text.ts",
      "shared/wire/shown-states.ts",
      "shared/wire/spare-nodes.ts",
      "shared/wire/step-states.ts",
    ].includes(to);
  expect(told(others.filter(({ from, to }) => !inside(from) || !allowed(to)))).toEqual([]);
});

test("programs are started with execa, except those that must outlive their parent", () => {
  const users = sources.filter((file) => /["'](node:)?child_process["']/.test(read(file)));
  expect(users).toEqual(["agent/commands/execution/detached-runner.ts", "controller/rehearsal/watchdog.ts"]);
});

test("the simulation's judges use no code of the models", () => {
  const judges = files.filter((file) => file.startsWith("test/simulation/judge/"));
  const usesModel = /^import (?!type )[^;]*\/(simulator|products)\//m;
  expect(judges.filter((file) => usesModel.test(readFileSync(new URL(`../${file}`, import.meta.url), "utf8")))).toEqual(
    [],
  );
});

test("only the record's own module reads the fields behind what is unfinished", () => {
  const fields = "drained|trials|patches|commands|openJobs";
  const reads = [
    /\b(halfChanged|taskRecords)\b/,
    new RegExp(`\\bclusterRecord(\\([^()]*\\))?\\??\\.(${fields})\\b`),
    new RegExp(`\\{[^{}]*\\b(${fields})\\b[^{}]*\\}(: ClusterRecord\\b| = [\\w.]*clusterRecord\\b)`),
    new RegExp(`\\bclusterRecord: \\{[^{}]*\\b(${fields})\\b`),
  ];
  const others = sources.filter(
    (file) => file.startsWith("controller/") && !/^controller\/cluster\/(plan\/unfinished|codec)\//.test(file),
  );
  expect(others.filter((file) => reads.some((pattern) => pattern.test(read(file))))).toEqual([]);
});

test("only the renderer assembles a command that changes a cluster", () => {
  const verbs = [...PROCEDURES, "patch", "pause", "resume", "retry", "skip", "abort", "host (drain|return|dead)"].join(
    "|",
  );
  const assembles = [
    // A value among its words. Help and usage errors, which name a placeholder or an example, are plain text.
    new RegExp(`muster (${verbs})( --[\\w-]+)* \\$?\\{`),
    /muster \$?\{\w*verb[^}]*\} \$\{(?!verb ===)/i,
    /\["muster( host)?",/,
  ];
  const others = sources.filter(
    (file) => /^(controller|shared)\//.test(file) && file !== "shared/advice/format-request.ts",
  );
  expect(others.filter((file) => assembles.some((pattern) => pattern.test(read(file))))).toEqual([]);
});

test("only the decoder tells the kind of a planned phase from its other fields", () => {
  const guesses = [
    /\baction [!=]== (ROLL_CALL_ACTION|SOAK_ACTION|"check-(roll-call|soak)")/,
    /\b(isCheckAction|parseTaskAction|readWrittenKind)\([\w.?]*\b(phase|plan|planned)\??\.action\)/,
    /\baction\.startsWith\("(check|task)/,
    /"(hook|task|soakMs|atOnce)" in /,
    /\b(phase|plan|planned)\??\.hook\b/,
    // Several kinds only observe: ask `issuesCommands`.
    /\bkind [!=]== "(act|check)"/,
  ];
  // Clients get messages, whose phases have an action and no kind.
  const others = sources.filter(
    (file) =>
      /^controller\/(?!cli\/|console\/)/.test(file) && !/\/(codec\/stored-plan|phases\/written-kind)\.ts$/.test(file),
  );
  expect(others.filter((file) => guesses.some((pattern) => pattern.test(read(file))))).toEqual([]);
});

test("only the model of health decides that something is a problem, and how severe it is", () => {
  const outside = sources.filter((file) => !isGenerated(file) && !file.startsWith("controller/health/"));
  const buildsProblems = (file: string) =>
    /\b(toAttention|Attention(Input)?|ProblemMessage)\b|health\/problem\.ts/.test(read(file));
  const setsCode = /\b(reason|code): ["`][^ "`]+["`]|\bseverity: "(critical|warning)"/;
  // The findings of doctor have codes of their own.
  const judged = outside.filter((file) => !file.startsWith("controller/doctor/"));
  expect(judged.filter((file) => buildsProblems(file) && setsCode.test(read(file)))).toEqual([]);
  const raisesKnown = new RegExp(`\\breason: "(${PROBLEM_CODES.join("|")})"`);
  expect(outside.filter((file) => raisesKnown.test(read(file)))).toEqual([]);
});

test("the interlock knows no verb, option or plan", () => {
  const own = sources.filter((file) => file.startsWith("controller/cluster/interlock/"));
  expect(own).toContain("controller/cluster/interlock/interlock.ts");
  const allowed = /^(controller\/cluster\/interlock\/|shared\/definition\/|shared\/memoize-last\.ts$)/;
  expect(told(imports.filter(({ from, to }) => own.includes(from) && !allowed.test(to)))).toEqual([]);
  expect(own.filter((file) => /\b(verb|options|plan)\b/i.test(readWithoutComments(file)))).toEqual([]);
});

test("only the interlock reads the order from a definition's risks", () => {
  const reads = [
    /\.skipping\b|[{,] skipping\b/,
    /\brisks?\b[^;\n]*\.before\b/,
    /\brisks\b[^;]*\{[^{}]*\bbefore\b[^{}]*\}\]?\) =>/,
  ];
  // The definition's own code only declares and validates them.
  const others = sources.filter((file) => !/^(controller\/cluster\/interlock|shared\/definition)\//.test(file));
  expect(reads.some((pattern) => pattern.test(read("controller/cluster/interlock/risks.ts")))).toBe(true);
  expect(others.filter((file) => reads.some((pattern) => pattern.test(readWithoutComments(file))))).toEqual([]);
});

test("only the chooser ranks the choices of a pause", () => {
  const ranks = [
    /\bchoices\b[^;\n]*\.(toSorted|sort|toReversed|reverse|unshift)\(/,
    /\[[^[\];]+, \.\.\.[\w.]*\b(choices|offered)\b(\]|\.filter)/,
  ];
  const isRanking = (file: string) => ranks.some((pattern) => pattern.test(readWithoutComments(file)));
  expect(sources.filter(isRanking)).toEqual(["controller/cluster/plan/chooser.ts"]);
  expect(imports.flatMap(({ from, to }) => (to === "controller/cluster/plan/chooser.ts" ? from : []))).toEqual([
    "controller/cluster/run/evaluate-choices.ts",
    "controller/cluster/run/pause-options.ts",
    "controller/health/advice/evaluate-offers.ts",
    "controller/health/advice/paused-job.ts",
  ]);
});

test("the loop of a run and the step of a node name no feature", () => {
  const named = /autostart|canary|soak|task|prox(y|ies)|\/(attended|rollout|turns)\//gi;
  const generic = ["decide-run", "step/node-step"].map((file) => `controller/cluster/run/decide/${file}.ts`);
  expect(generic.flatMap((file) => (read(file).match(named) ?? []).map((word) => `${file}: ${word}`))).toEqual([]);
});

test("a verb that arrives as text, in a message or on the command line, is compared only with names that exist", () => {
  const known = new Set([...Object.keys(VERBS), ...Object.keys(PATCHING_KEYS), "power-on", ""]);
  const others = sources.filter((file) =>
    /^(controller\/(?!rehearsal\/simulator\/)|shared\/(?!products\/))/.test(file),
  );
  const compared = others.flatMap((file) =>
    [...read(file).matchAll(/\bverb [!=]== "([^"]*)"/g)].map(([, name = ""]) => ({ file, name })),
  );
  expect(compared.filter(({ name }) => !known.has(name))).toEqual([]);
});

test("no files import each other in a circle", () => {
  expect(cycles(graph)).toEqual([]);
});

test("agent/ and shared/ hold nothing that only rehearsals or tests use", () => {
  const used = reachable(graph, ENTRIES, (file) => !/\/(rehearsal|simulator)\//.test(file));
  const unused = sources.filter((file) => /^(agent|shared)\//.test(file) && !isGenerated(file) && !used.has(file));
  expect(unused).toEqual([]);
});

test("the decision and the executor of jobs name no verb and no option", () => {
  const options =
    /interface PlanOptions [^{]*\{(.*?)\n\}/s.exec(read("controller/cluster/plan/plan-types.ts"))?.[1] ?? "";
  const internal = [...options.matchAll(/^ {2}readonly (?!set\b)(\w+)/gm)].map(([, name]) => name);
  expect(internal).toContain("origin");
  // `job` and `step` are also the engine's own words. The options of these names could only be reached through `options`.
  const names = [...Object.keys(PLAN_OPTIONS), ...internal].filter((name) => name !== "step" && name !== "job");
  const verbs = [...PROCEDURES, ...Object.keys(PATCHING_KEYS), "drain", "return", "power-on", "hard-off"];
  const named = new RegExp(`"(${verbs.join("|")})"|(?<!-)\\b(verb|options|deadline|${names.join("|")})\\b`, "g");
  const generic = ["decide-job", "job-executor", "begin-step"];
  const readCode = (file: string) =>
    read(`controller/jobs/engine/${file}.ts`).replaceAll(/\/\*.*?\*\/|\/\/[^\n]*/gs, "");
  expect(generic.flatMap((file) => (readCode(file).match(named) ?? []).map((word) => `${file}: ${word}`))).toEqual([]);
});

test("every path that a document or a comment names exists", () => {
  const reads = files.filter((file) => /\.(md|ts|mjs|sh|proto|ya?ml|service|conf)$/.test(file) && !isGenerated(file));
  expect(reads.flatMap(missingPaths)).toEqual([]);
});

test("a list of procedures or events is checked by their type, so that a new one cannot be forgotten in it", () => {
  const types = [PROCEDURES, Object.keys(EVENT_RULES)].map((names) => new Set<string>(names));
  const lists = sources.flatMap((file) => untypedLists(file).map((names) => ({ file, names })));
  const wrong = lists.filter(({ names }) =>
    types.some((type) => names.length > 1 && names.every((name) => type.has(name))),
  );
  expect(wrong).toEqual([]);
});

const readWithoutComments = (file: string) => read(file).replaceAll(/\/\*.*?\*\/|\/\/[^\n]*/gs, "");

const told = (wrong: readonly { from: string; to: string }[]) => wrong.map(({ from, to }) => `${from} -> ${to}`);

/** The names in each constant list, set or table of a file whose names may be any text. */
function untypedLists(file: string): string[][] {
  const lists = [...read(file).matchAll(LIST)].map(([, list]) => list ?? "").filter((list) => !/satisfies/.test(list));
  return lists.map((list) => {
    const keys = /^\s*\{/.test(list) ? /^\s*"?([\w-]+)"?:/gm : /"([^"]*)"/g;
    return [...list.matchAll(keys)].map(([, name]) => name ?? "");
  });
}
