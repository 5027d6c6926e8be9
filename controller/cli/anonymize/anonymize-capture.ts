/** Turns a capture into a report that may leave the site, and checks that it still gives the same results. Pure. */
import { stringify } from "yaml";
import { readCluster } from "../../../shared/cluster/load-cluster.ts";
import { clusterFileSchema } from "../../../shared/cluster/schema.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { inspectDocument } from "../../../shared/document/read.ts";
import { tryOr } from "../../../shared/errors.ts";
import { LIMITS } from "../../../shared/limits.ts";
import type { Definitions } from "../../../shared/products/load-products.ts";
import { type Capture, type CapturedAgent, decodeCapturedRecord } from "../../cluster/plan/capture-file.ts";
import { captureReader } from "../../cluster/plan/capture-reader.ts";
import { plan } from "../../cluster/plan/create-plan.ts";
import { replayDisagreements } from "../offline/replay-disagreements.ts";
import { Aliases, type Draw } from "./aliases.ts";
import { type Disguise, disguiseOutput, disguiseText, joinWords } from "./disguise-text.ts";
import { addKeys, addOwnKeys, addParserWords, joinPublicWords, listHiddenColumns, listNames } from "./public-words.ts";

type Report = Capture & { readonly clusterFile: string };
type Outputs = Capture["nodes"];

export interface Anonymized {
  readonly report: Report;
  /** Names that stay because the definition has the same words. */
  readonly keptNames: readonly string[];
  /** Words that stay because a parser needs them. */
  readonly keptWords: readonly string[];
  readonly hiddenColumns: readonly string[];
  /** What the report no longer reproduces, such as "the plan of a roll". */
  readonly differences: readonly string[];
}

const FILE = "the cluster file";

const NOT_HIDDEN = [
  "Read this file before you send it. Names and addresses are made up, and queries and the logs' errors are left out.",
  "Not hidden: numbers, times, versions, ports, the cluster's layout, the lengths of words, and hexadecimal words of up to 8 digits.",
  "Not hidden: a name or secret that is a number, or consists of words from the product's definition.",
  "Single lines of files that a gate reads, and queries in a form that Muster does not know, stay with their other words replaced.",
];

/** `keep`: words that the person has declared harmless. */
export function anonymizeCapture(
  given: Report,
  definitions: Definitions,
  keep: readonly string[],
  draw: Draw,
): Anonymized {
  const { cluster, definition } = readCluster(FILE, given.clusterFile, definitions);
  const products = [cluster, ...(cluster.proxies ?? [])].flatMap(({ product }) => definitions.get(product) ?? []);
  const publicText = `${joinPublicWords(products)}${joinWords(keep.join(" "))}-`;
  const words = new Set(publicText.split("-"));
  const aliases = new Aliases(draw, words);
  const outputs = [given.nodes, ...(given.disagreements ?? []).map(({ answers }) => answers)]
    .flatMap((nodes) => Object.values(nodes))
    .flatMap((ofNode) => listReported(ofNode, definition));
  for (const output of outputs) addOwnKeys(words, output);
  const { agents = {}, facts: clusterRecord } = given;
  addKeys(words, [
    Object.values(agents).map(({ rollCall }) => rollCall),
    clusterRecord?.bindings,
    clusterRecord?.debts,
  ]);
  const defined = words.size;
  for (const output of outputs) addParserWords(words, output, aliases);
  // Such as sql-2, which the text of a definition may contain by chance.
  const numbered = new Set(cluster.nodes.flatMap(({ name, host }) => [name, host]).filter((name) => /\d/.test(name)));
  const { kept = [], hidden = [] } = Object.groupBy(listNames(cluster, outputs), (name) =>
    !numbered.has(name) && publicText.includes(`-${joinWords(name)}-`) ? "kept" : "hidden",
  );
  const names = new Set(hidden.map(joinWords));
  const report = disguiseReport(given, definition, { aliases, names, isPublic: (word) => words.has(word) });
  const after = tryOr(() => listResults(report, definitions), new Map<string, string>());
  return {
    report,
    keptNames: kept,
    hiddenColumns: listHiddenColumns(words, outputs),
    keptWords: [...words].slice(defined).filter((word) => !names.has(word)),
    differences: [...listResults(given, definitions)].flatMap(([what, result]) =>
      after.get(what) === result ? [] : what,
    ),
  };
}

const listReported = (outputs: Outputs[string], definition: Definition) =>
  Object.entries(outputs).flatMap(([name, raw]) => {
    const probe = definition.probes[name];
    return probe && !("errors" in probe) ? [{ name, probe, raw }] : [];
  });

const mapValues = <Value>(
  map: Readonly<Record<string, Value>>,
  change: (value: Value) => Value,
): Record<string, Value> => Object.fromEntries(Object.entries(map).map(([key, value]) => [key, change(value)]));

function disguiseReport(given: Report, definition: Definition, disguise: Disguise): Report {
  const disguiseData = <Data>(data: Data): Data => JSON.parse(disguiseText(JSON.stringify(data), disguise));
  const disguiseOutputs = (nodes: Outputs): Outputs =>
    Object.fromEntries(
      Object.entries(nodes).map(([node, outputs]) => [
        disguiseText(node, disguise),
        Object.fromEntries(
          listReported(outputs, definition).map(({ name, raw }) => [name, disguiseOutput(raw, disguise)]),
        ),
      ]),
    );
  const disguiseAgent = ({ failures, rollCall, options }: CapturedAgent): CapturedAgent => ({
    failures: mapValues(failures, (failure) => ({ ...failure, reason: disguiseText(failure.reason, disguise) })),
    ...(rollCall && { rollCall: disguiseData(rollCall) }),
    ...(options && { options: disguiseData(options) }),
  });
  const { agents = {}, facts: clusterRecord } = given;
  // Comments are dropped, and windows too: they tell the site's time zone and holidays, and no offline plan reads them.
  const { raw } = inspectDocument(FILE, given.clusterFile, clusterFileSchema, LIMITS.clusterFile);
  const clusterFile = stringify(
    disguiseData({
      ...(raw as object),
      windows: undefined,
      ticket: undefined,
      description: undefined,
      labels: undefined,
    }),
  );
  return {
    cluster: disguiseText(given.cluster, disguise),
    taken: given.taken,
    notes: NOT_HIDDEN,
    clusterFile,
    disagreements: (given.disagreements ?? []).map(({ node, condition, recorded, answers }) => ({
      node: disguiseText(node, disguise),
      condition,
      recorded: {
        baseline: disguiseData(recorded.baseline),
        marks: disguiseData(recorded.marks),
        about: disguiseData(recorded.about),
      },
      answers: disguiseOutputs(answers),
    })),
    ...(clusterRecord && {
      facts: {
        ...clusterRecord,
        bindings: mapValues(clusterRecord.bindings, (recordedBinding) => ({
          ...disguiseData(recordedBinding),
          standing: recordedBinding.standing,
        })),
        baseline: disguiseData(clusterRecord.baseline),
        debts: disguiseData(clusterRecord.debts),
      },
    }),
    agents: Object.fromEntries(
      Object.entries(agents).map(([node, agent]) => [disguiseText(node, disguise), disguiseAgent(agent)]),
    ),
    nodes: disguiseOutputs(given.nodes),
  };
}

/** Without any name: nodes are counted in the order of the cluster file. */
function listResults(report: Report, definitions: Definitions): Map<string, string> {
  const { cluster, definition } = readCluster(FILE, report.clusterFile, definitions);
  const places = new Map(cluster.nodes.map(({ name }, at) => [name, at]));
  const readObservation = captureReader(report, definition);
  const options = { overrides: [], without: [], leader: null };
  const results = new Map<string, string>();
  for (const verb of ["stop", "start", "restart", "roll"] as const) {
    const made = plan({
      cluster,
      definition,
      verb,
      readObservation,
      probing: "capture",
      clusterRecord: decodeCapturedRecord(report.facts),
      options,
    });
    const phases = made.phases.map(({ action, nodes }) => [action, nodes.map((node) => places.get(node))]);
    const states = made.nodes.map(({ isNow }) => isNow);
    const rules = made.refused.map(({ rule }) => rule);
    results.set(`the plan of a ${verb}`, JSON.stringify([phases, states, rules, made.warnings.length]));
  }
  for (const [at, { holds }] of replayDisagreements(report, cluster, definition).entries())
    results.set(`disagreement ${at + 1}`, holds);
  return results;
}
