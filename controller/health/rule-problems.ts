/**
 * Evaluates the definition's own rules, requirements and checks as a roll would, on the nodes that are up. Whatever would refuse that roll
 * because the cluster is unwell is a problem now. A node that is not up has a problem of its own, and adds none here. Pure.
 */

import { type Cluster, type ClusterNode, nodeNamed } from "../../shared/cluster/cluster.ts";
import { evaluate } from "../../shared/definition/conditions/expression.ts";
import { variableOf } from "../../shared/definition/conditions/probe-variable.ts";
import { findProbedNode } from "../../shared/definition/coordinator.ts";
import { isEnabledHere } from "../../shared/definition/feature-flags.ts";
import type { Definition, RequirementDefinition, RuleDefinition } from "../../shared/definition/schema.ts";
import { withOptions } from "../../shared/definition/with-options.ts";
import { shortenText } from "../../shared/shorten-text.ts";
import { maskName } from "../../shared/text.ts";
import { resolveBinding } from "../cluster/observations/bindings.ts";
import { type ConditionOnNode, findNodeOptions } from "../cluster/observations/node-evaluation.ts";
import { hasEnded, type ObservationReader } from "../cluster/observations/observation-reader.ts";
import {
  latestObservations,
  type ObservationStore,
  observationKey,
} from "../cluster/observations/observation-store.ts";
import { evaluateRule, type RuleInput } from "../cluster/plan/checks/evaluate-rule.ts";
import { listDefinedChecks } from "../cluster/plan/checks/identity.ts";
import { assume, evaluateRequirement, membersOf, neverHolds } from "../cluster/plan/checks/requirement.ts";
import { ruleScope } from "../cluster/plan/checks/rule-scope.ts";
import { toRule } from "../cluster/plan/checks/stop-checks.ts";
import { type ClusterSnapshot, evaluateState, isSeenFalse, nodeStateNow } from "../cluster/plan/node-states.ts";
import { bindingOf, select } from "../cluster/plan/phases/select.ts";
import type { ClusterRecord } from "../cluster/plan/plan-types.ts";
import { probesOf } from "../cluster/plan/required-probes.ts";
import type { RunSummary } from "../cluster/run/earlier/summarize-run.ts";
import { NO_OPTIONS } from "./advice/fleet-state.ts";
import { listSome } from "./cluster-view.ts";
import { type HealthRule, listHealthProbes, listHealthRules, listRequired, listRollPhases } from "./health-rules.ts";
import type { Problem } from "./problem.ts";
import { listDrainedNodes } from "./quorums.ts";

/** The interval of the probes that agents do not run by themselves. */
export const SLOW_PROBES_EVERY_MS = 5 * 60_000;
/** The limit of a message's length, because rules quote the output of other programs. */
const MESSAGE_CHARACTERS = 300;

/**
 * The observations that health rules may use. A slow probe's result counts until two more are missing. No result counts that is older
 * than the end of the last run, since it may show a state that the run has passed through. This includes a probe's failure.
 */
export function readHealthObservations(
  observations: ObservationStore,
  { cluster, definition }: { readonly cluster: Cluster; readonly definition: Definition },
  { now, wallMs }: { readonly now: number; readonly wallMs: number },
  lastRun: RunSummary | null | undefined,
): ObservationReader {
  const { digest } = definition;
  const readUsual = latestObservations(observations, cluster.name, now, { digest });
  const readSlow = latestObservations(observations, cluster.name, now, { digest, maxAgeMs: 3 * SLOW_PROBES_EVERY_MS });
  const sinceRunMs = lastRun?.status.is === "ended" ? (wallMs - lastRun.status.atMs) * observations.speed : -1;
  return (node, probe) => {
    const reading = (definition.probes[probe]?.beats === false ? readSlow : readUsual)(node, probe);
    if (sinceRunMs < 0 || !hasEnded(reading)) return reading;
    const receivedAt = observations.observations.get(observationKey(cluster.name, node, probe))?.receivedAt ?? now;
    const isOutdated = now - receivedAt > sinceRunMs;
    return isOutdated ? { seen: false, why: "stale", reason: `${node} was not checked since the last run` } : reading;
  };
}

/** One rule, requirement or check that is not met. */
interface Failure {
  /** False if the rule could not be evaluated. */
  readonly known: boolean;
  /** The nodes at fault. Empty if the failure is about the whole cluster. */
  readonly nodes: readonly string[];
  /** The first node on which the rule fails, even if that node only reports on the others. */
  readonly seenOn?: string | undefined;
  readonly message: string;
  readonly passesWhen: string;
}

/** Lists the problems that the health rules find. `up` has the nodes that are seen up. */
export function listRuleProblems(
  snapshot: ClusterSnapshot,
  clusterRecord: ClusterRecord,
  up: ReadonlySet<string>,
): Problem[] {
  if (up.size === 0) return [];
  const { cluster, definition, readObservation } = snapshot;
  const boundNodes: Record<string, string> = {};
  for (const name of Object.keys(definition.bindings)) {
    const bound = resolveBinding(cluster, definition, name, readObservation);
    if (bound.is === "seen") boundNodes[name] = bound.node;
  }
  const request = {
    cluster,
    definition,
    readObservation,
    clusterRecord,
    verb: "roll",
    options: NO_OPTIONS,
    probing: "live",
  } as const;
  const input = { request, snapshot, acted: up, boundNodes };
  const results = listHealthRules(definition).map((rule) => ({
    rule,
    failures: rule.from.flatMap((name) => findFailure(input, rule, name) ?? []),
  }));
  const problems = results.flatMap(({ rule, failures }) => {
    const known = failures.filter((failure) => failure.known);
    return known[0] ? describeProblem(input, rule, known[0], known) : [];
  });
  const unknown = results.flatMap(({ rule, failures }) =>
    failures.flatMap((one) => (one.known ? [] : { rule, ...one })),
  );
  const [first] = unknown;
  // While a node is down or a result is awaited, an unknown rule tells nothing new.
  if (!first || up.size < cluster.nodes.length || awaitsResults(snapshot)) return problems;
  return [
    ...problems,
    {
      code: "health-unknown",
      subjects: [...new Set(unknown.map(({ rule }) => rule.name))],
      message: first.message,
      cost: "A fault of the database may go unnoticed, and Muster refuses the plans that depend on this check.",
      command: `muster doctor ${cluster.name}`,
    },
  ];
}

function awaitsResults({ cluster, definition, readObservation }: ClusterSnapshot): boolean {
  const probes = listHealthProbes(definition);
  const isAsked = (probe: string): boolean =>
    probes.has(probe) && isEnabledHere(definition, definition.probes[probe] ?? {}, cluster.options);
  return cluster.nodes.some((node) =>
    probesOf(definition, node).some((probe) => isAsked(probe) && !hasEnded(readObservation(node.name, probe))),
  );
}

function describeProblem(input: RuleInput, rule: HealthRule, first: Failure, all: readonly Failure[]): Problem {
  const { snapshot } = input;
  const { code, name, says, cost, remedy = `This ends when ${first.passesWhen}` } = rule;
  const { seenOn } = first;
  const options = seenOn ? readNodeOptions(snapshot, nodeNamed(snapshot.cluster, seenOn)) : snapshot.cluster.options;
  const own = seenOn && rule.subjects ? evaluateOn(input, seenOn, rule.subjects) : undefined;
  return {
    code,
    name,
    subjects: [...new Set(Array.isArray(own) ? own.map(String) : all.flatMap(({ nodes }) => nodes))],
    message: says ? `${says}: ${first.message}` : first.message,
    cost,
    remedy: withOptions(remedy, options),
    command: `muster doctor ${snapshot.cluster.name}`,
  };
}

/** Returns the options for a node, including those that its agent has found or pinned, such as its paths. */
function readNodeOptions(snapshot: ClusterSnapshot, node: ClusterNode): Readonly<Record<string, unknown>> {
  const readings = probesOf(snapshot.definition, node).map((probe) => ({
    probe,
    reading: snapshot.readObservation(node.name, probe),
  }));
  return findNodeOptions({ ...snapshot, node }, readings);
}

function findFailure(input: RuleInput, problem: HealthRule, name: string): Failure | undefined {
  const { definition } = input.request;
  const requirement = definition.requirements[name];
  if (requirement) return findUnmetRequirement(input, problem, name, requirement);
  const check = listDefinedChecks(definition)[name];
  // A check that is unknown refuses no plan.
  const rule: RuleDefinition | undefined = check ? { ...toRule(check), unknown: "pass" } : definition.rules[name];
  if (!rule) return undefined;
  const broken = evaluateRule(input, name, rule).filter(
    ({ node }) => node === null || (input.acted.has(node) && !isNormal(input, problem, node)),
  );
  const known = broken.filter((one) => one.known);
  const shown = known.length > 0 ? known : broken;
  if (!shown[0]) return undefined;
  return {
    known: known.length > 0,
    nodes: shown.flatMap(({ node }) => node ?? []),
    seenOn: shown[0].node ?? undefined,
    message: joinAlike(shown.map(({ node, refusal }) => ({ node, message: refusal.message }))),
    passesWhen: shown[0].refusal.passesWhen,
  };
}

function findUnmetRequirement(
  input: RuleInput,
  problem: HealthRule,
  name: string,
  requirement: RequirementDefinition,
): Failure | undefined {
  const { request, snapshot, acted: up, boundNodes } = input;
  const { cluster, definition } = request;
  const binding = bindingOf(requirement.of);
  const rolled = listRolledNodes(input, name);
  if (rolled.length === 0 || (binding !== null && boundNodes[binding] === undefined)) return undefined;
  const harmless = { none: "no", told: "unknown" } as const;
  const assumed = assume(
    requirement.enough === "none" || requirement.enough === "told" ? harmless[requirement.enough] : "yes",
  );
  const isAgainst = (result: ConditionOnNode): boolean =>
    requirement.enough === "none" ? result.verdict.holds === "yes" : isSeenFalse(result);
  const isAsked = (node: string): boolean => up.has(node) && (requirement.self !== "only" || rolled.includes(node));
  const evaluateNode = (node: string): ConditionOnNode => {
    const result = isAsked(node) ? evaluateState(snapshot, nodeNamed(cluster, node), requirement.show) : assumed;
    return isAgainst(result) && isNormal(input, problem, node)
      ? assume(requirement.enough === "none" ? "no" : "yes")
      : result;
  };
  const self = chooseHardestTurn(requirement, rolled, evaluateNode);
  const question = { cluster, definition, self, without: [], relaxed: false, boundNodes, evaluate: evaluateNode };
  // A cluster that is too small ever to meet the requirement was built that way, so that is no problem.
  if (neverHolds(question, requirement) !== null) return undefined;
  const { holds, detail } = evaluateRequirement(question, requirement);
  const members = membersOf(question, requirement).map((node) => node.name);
  if (holds === "yes" || members.length === 0) return undefined;
  const { passesWhen, says } = requirement;
  if (holds === "unknown")
    return { known: false, nodes: [], passesWhen, message: joinMessages([`Muster cannot confirm ${says}: ${detail}`]) };
  const against = members.filter((node) => isAgainst(evaluateNode(node)));
  const describe = (node: string): string => evaluateNode(node).verdict.evidence.join(", ");
  // Where any node tells about the whole cluster, the node that was asked is not the one at fault.
  const isOfCluster = requirement.enough === "told";
  const found = isOfCluster ? against.slice(0, 1).map(describe) : against.map((node) => `${node}: ${describe(node)}`);
  const message = joinMessages(found);
  return {
    known: true,
    nodes: isOfCluster ? [] : against,
    seenOn: against[0],
    passesWhen,
    message: problem.says ? message : `a roll needs ${says}, but ${message}`,
  };
}

/** The nodes that are up, and whose turn in a roll needs this requirement. All that are up if the roll does not use it. */
function listRolledNodes(
  { request: { cluster, definition }, acted: up, boundNodes }: RuleInput,
  name: string,
): string[] {
  const phases = listRollPhases(definition).filter((phase) => listRequired(definition, phase).includes(name));
  if (phases.length === 0) return [...up];
  const enabled = phases.filter((phase) => isEnabledHere(definition, phase, cluster.options));
  const nodes = new Set(enabled.flatMap(({ on }) => select(cluster, on, boundNodes)));
  return [...nodes].flatMap((node) => (up.has(node.name) ? node.name : []));
}

/**
 * Chooses the node whose turn makes the requirement hardest to meet, so that one evaluation stands for every turn. For a count, that is a
 * node that counts towards it. Null means that no node is excluded.
 */
function chooseHardestTurn(
  { self, enough }: RequirementDefinition,
  rolled: readonly string[],
  evaluateNode: (node: string) => ConditionOnNode,
): string | null {
  if (self === "counted" || self === "only") return null;
  const isCount = enough === "majority" || typeof enough === "number";
  if (!isCount) return self === "out" && rolled.length === 1 ? (rolled[0] ?? null) : null;
  return rolled.find((node) => evaluateNode(node).verdict.holds === "yes") ?? rolled[0] ?? null;
}

const isNormal = (input: RuleInput, { unless }: HealthRule, node: string): boolean =>
  unless !== undefined && evaluateOn(input, node, unless) === true;

/**
 * Evaluates an expression for a node, in the scope of a rule and with the shared probes that a condition could read. `node.down` also has
 * the nodes that are seen not to be up. Returns undefined if the result is unknown.
 */
function evaluateOn({ request, snapshot, boundNodes }: RuleInput, name: string, source: string): unknown {
  const shared = Object.keys(request.definition.probes).flatMap((probe) => {
    const owner = findProbedNode(snapshot, name, probe);
    const reading = owner === name ? null : snapshot.readObservation(owner, probe);
    return reading?.seen ? [[variableOf(probe), reading.value]] : [];
  });
  const seenDown = request.cluster.nodes.filter(
    (node) => !["up", "unknown"].includes(nodeStateNow(snapshot, node).isNow),
  );
  const down = [
    ...new Set([...listDrainedNodes(snapshot, request.clusterRecord), ...seenDown.map((node) => node.name)]),
  ];
  const own = ruleScope(request, { ...snapshot, down }, nodeNamed(request.cluster, name), boundNodes, [source]);
  const result = evaluate(source, Object.assign(own, Object.fromEntries(shared)));
  return result.known ? result.value : undefined;
}

/** Joins the messages of several nodes, and says once what differs only in the node's name. */
export function joinAlike(found: readonly { readonly node: string | null; readonly message: string }[]): string {
  const alike = Map.groupBy(found, ({ node, message }) => (node === null ? message : maskName(message, node, "NODE")));
  const messages = [...alike.values()].flatMap(([first, ...others]) => {
    if (!first) return [];
    const nodes = others.flatMap(({ node }) => node ?? []);
    return shortenMessage(first.message) + (nodes.length > 0 ? ` (likewise ${listSome(nodes)})` : "");
  });
  return listSome(messages, "; ");
}

const shortenMessage = (message: string): string => shortenText(message.replaceAll(/\s+/g, " "), MESSAGE_CHARACTERS);

const joinMessages = (messages: readonly string[]): string => listSome(messages.map(shortenMessage), "; ");
