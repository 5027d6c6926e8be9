/** Judges one condition, rule or check on what a simulated cluster's probes yield, after a few of those values were changed. */
import { evaluateOnNode } from "../../../controller/cluster/observations/node-evaluation.ts";
import { evaluateRule } from "../../../controller/cluster/plan/checks/evaluate-rule.ts";
import { listChecks } from "../../../controller/cluster/plan/checks/stop-checks.ts";
import { EMPTY_CLUSTER_RECORD, type PlanRequest } from "../../../controller/cluster/plan/plan-types.ts";
import { probesOf } from "../../../controller/cluster/plan/required-probes.ts";
import { type Cluster, type ClusterNode, nodeNamed } from "../../../shared/cluster/cluster.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import type { Yield } from "../../../shared/state/observation.ts";
import { readVerb } from "../../../shared/verbs.ts";
import type { Case as Scene } from "../../simulation/cases/scenes.ts";
import type { ProductWorld } from "../../simulation/products/model.ts";
import { sightOf, type World } from "../../support/atscale-sight.ts";

type Values = Readonly<Record<string, unknown>>;

/** Every other key is a probe of the node. Maps are merged, into each entry where they meet a list; `undefined` removes a value. */
export interface Change extends Values {
  /** By node: changes to its probes. */
  readonly peers?: Values;
  /** By node: changes to its declaration. */
  readonly declared?: Readonly<Record<string, Partial<ClusterNode>>>;
  readonly retired?: string[];
  readonly option?: Cluster["options"];
  readonly baseline?: Values;
  /** By node: the baselines of the others, which only rules read. */
  readonly baselines?: Readonly<Record<string, Values>>;
  /** Of a rule's plan. Default: the rule's first. */
  readonly verb?: string;
  readonly mark?: Values;
  readonly node?: {
    readonly without?: string[];
    readonly down?: string[];
    readonly owed?: string[];
    readonly failed?: Values;
  };
}

export interface Sight {
  readonly cluster: Cluster;
  readonly world: World;
}

export async function readSight({ fleet, hosts }: Scene<ProductWorld>): Promise<Sight> {
  const world: Record<string, Record<string, unknown>> = {};
  for (const node of fleet.cluster.nodes) {
    const probes = probesOf(fleet.definition, node);
    const answers = new Map<string, Yield>();
    for (const probe of probes) void hosts.probe(node.name, probe).then((answer) => answers.set(probe, answer));
    await fleet.until(() => answers.size === probes.length, `the probes of ${node.name} answer`);
    const seen = [...answers].flatMap(([probe, answer]) => (answer.result === "seen" ? [[probe, answer.value]] : []));
    world[node.name] = Object.fromEntries(seen);
  }
  return { cluster: fleet.cluster, world };
}

/**
 * `subject`: `conditions.NAME`, `conditions.NAME.failed`, `rules.NAME` or `checks.NAME`. The result is `yes.`, or `yes, but WHAT WAS NOT
 * CHECKED`, or `VERDICT: WHAT A PERSON READS`, which for a rule or check ends with its advice.
 */
export function judgeCase(definition: Definition, sight: Sight, subject: string, name: string, change: Change): string {
  const {
    peers,
    declared,
    retired = [],
    option,
    baseline = {},
    baselines,
    verb,
    mark = {},
    node: about = {},
    ...own
  } = change;
  const nodes = sight.cluster.nodes.map((one) => ({ ...one, ...declared?.[one.name] }));
  const cluster = { ...sight.cluster, nodes, retired, options: { ...sight.cluster.options, ...option } };
  const readObservation = sightOf(merge(sight.world, { ...peers, [name]: own }) as World);
  const [section, key = "", part] = subject.split(".");
  if (section === "conditions") {
    const node = nodeNamed(cluster, name);
    const written = definition.conditions[key];
    if (!written) throw new Error(`there is no ${subject}`);
    // Only a run reads `failed`. It then pauses, as for `hopeless`.
    const condition = part === "failed" ? { ...written, hopeless: written.failed ?? [] } : written;
    const question = { cluster, definition, node, readObservation, baseline, marks: mark, about };
    const { verdict } = evaluateOnNode(question, condition, Object.keys(definition.probes));
    if (verdict.holds !== "yes") return `${verdict.holds}: ${verdict.evidence.join("; ")}`;
    return verdict.unasked.length === 0 ? "yes." : `yes, but ${verdict.unasked.join("; ")}`;
  }
  const options = { overrides: [], without: about.without ?? [], leader: null };
  const request: PlanRequest = {
    cluster,
    definition,
    verb: readVerb(verb ?? definition.rules[key]?.verbs[0] ?? "restart"),
    readObservation,
    probing: "live",
    clusterRecord: EMPTY_CLUSTER_RECORD,
    options,
  };
  const rule = section === "rules" ? definition.rules[key] : listChecks(request).find((one) => one.name === key)?.rule;
  if (!rule) throw new Error(`there is no ${subject}`);
  const snapshot = {
    cluster,
    definition,
    readObservation,
    baseline: { ...baselines, [name]: baseline },
    down: about.down ?? [],
  };
  const input = { request, snapshot, acted: new Set([name]), boundNodes: { leader: "e1" } };
  // A rule that only warns of an unknown result must not look as if it had passed.
  const broken = evaluateRule(input, key, { ...rule, unknown: "refuse" }).find((one) => (one.node ?? name) === name);
  if (!broken) return "yes.";
  return `${broken.known ? "no" : "unknown"}: ${broken.refusal.message}. Passes when ${broken.refusal.passesWhen}`;
}

const isMap = (value: unknown): value is Values => typeof value === "object" && value !== null && !Array.isArray(value);

function merge(value: unknown, change: unknown): unknown {
  if (!isMap(change)) return change;
  if (Array.isArray(value)) return value.map((entry) => merge(entry, change));
  const before = isMap(value) ? value : {};
  const merged = {
    ...before,
    ...Object.fromEntries(Object.keys(change).map((key) => [key, merge(before[key], change[key])])),
  };
  return Object.fromEntries(Object.entries(merged).filter(([, entry]) => entry !== undefined));
}
