/**
 * Evaluates a requirement over several nodes, such as "a majority of the declared administrators is ready". Pure and
 * three-valued. An unknown node does not count as meeting the condition, except where no node may meet it: there it
 * counts.
 */
import { type Cluster, type ClusterNode, findNode } from "../../../../shared/cluster/cluster.ts";
import type { Definition, PhaseDefinition, RequirementDefinition } from "../../../../shared/definition/schema.ts";
import { isSelected } from "../../../../shared/definition/selectors.ts";
import type { ConditionOnNode } from "../../observations/node-evaluation.ts";
import { type BoundNodes, select } from "../phases/select.ts";
import type { PlannedPhase } from "../plan-types.ts";

export interface RequirementInput {
  readonly cluster: Cluster;
  readonly definition: Definition;
  /** The node about to be acted on. Null if the requirement ends a phase. */
  readonly self: string | null;
  /** Nodes that the plan treats as down. */
  readonly without: readonly string[];
  /**
   * Nodes that a person skipped during the run: they count as down for a majority, and are not waited for with `all`.
   */
  readonly waived?: readonly string[];
  /** Nodes that may go down at any moment, such as drained ones: they never help a requirement to hold. */
  readonly down?: readonly string[];
  /** Whether a person allowed the missing nodes that the requirement's `allBut` describes: any nodes, or only those in `without`. */
  readonly relaxed: boolean | "for-left-out";
  readonly boundNodes: BoundNodes;
  readonly evaluate: (node: string, condition: string) => ConditionOnNode;
}

export interface RequirementResult {
  readonly holds: "yes" | "no" | "unknown";
  /** For display: "2 of 3 administrator, needed 2". */
  readonly evidence: string;
  /** The part of `evidence` about the first node that speaks against the requirement. */
  readonly detail: string;
  /** The first node that speaks against the requirement, and the first unknown one. `detail` names no other. */
  readonly named: readonly string[];
  /** Nodes that need further observations before the result is known. */
  readonly unseen: readonly string[];
  /** Nodes that meet the condition. */
  readonly showing: readonly string[];
  readonly members: number;
  /** How many nodes must meet the condition. Null if the requirement is not a count. */
  readonly needed: number | null;
}

type Shows = "yes" | "no" | "unknown";

export function evaluateRequirement(question: RequirementInput, requirement: RequirementDefinition): RequirementResult {
  const shown = membersOf(question, requirement).map((node) => {
    const result = shows(question, requirement, node);
    return { node: node.name, shows: result.shows, says: result.says };
  });
  const of = (what: Shows) => shown.filter((one) => one.shows === what).map((one) => one.node);
  const tally: Tally = { yes: of("yes"), no: of("no"), unknown: of("unknown") };
  const { holds, needed, counted } = decided(requirement, tally, findMembers(question, requirement), question);
  const opposing = shown.filter(
    (one) => one.shows === (requirement.enough === "none" ? "yes" : "no") && one.says !== "",
  );
  // A person knows which nodes they have skipped.
  const against = opposing.find(({ node }) => !question.waived?.includes(node)) ?? opposing[0];
  const unknown = shown.find((one) => one.shows === "unknown" && one.says !== "");
  const cause = holds === "yes" ? undefined : (against ?? unknown);
  const isOwn = requirement.self === "only" && cause?.node === question.self;
  // A node that tells about the whole cluster is not the one at fault.
  const link = requirement.enough === "told" && cause === against ? " reports" : ":";
  const detail = cause ? `${isOwn ? "" : `${cause.node}${link} `}${cause.says}` : "";
  // Where one node decides, its own words say more than the count.
  const omitsCount = requirement.self === "only" || (shown.length === 1 && cause !== undefined);
  const evidence = [omitsCount ? "" : counted, detail].filter((part) => part !== "").join("; ");
  const named = [against, unknown].flatMap((one) => one?.node ?? []);
  return { holds, evidence, detail, named, unseen: tally.unknown, showing: tally.yes, members: shown.length, needed };
}

/**
 * Adjusts `result` for a minimum with `crossedIf`: a stop of the whole cluster may go below the minimum if the requirement named there is
 * met. Once the cluster is below the minimum, nothing is left to protect.
 */
export function evaluateCrossing(
  question: RequirementInput,
  requirement: RequirementDefinition,
  result: RequirementResult,
): RequirementResult {
  const other = question.definition.requirements[requirement.crossedIf ?? ""];
  if (!other || result.holds === "yes") return result;
  const before = evaluateRequirement(question, { ...requirement, self: "counted" }).holds;
  if (before === "no") return { ...result, holds: "yes" };
  const { holds, detail } = evaluateRequirement(question, other);
  const left = `stopping ${question.self} leaves ${result.showing.length + result.unseen.length} of ${result.members}`;
  const isOpen = holds === "no" && (before === "unknown" || result.holds === "unknown");
  return { ...result, holds: isOpen ? "unknown" : holds, evidence: `${left}; ${detail}` };
}

/**
 * Returns why a requirement can never be met, or null if it can. It cannot if too few nodes remain without the nodes that are left out and
 * the one acted on.
 */
export function neverHolds(
  question: Omit<RequirementInput, "evaluate">,
  requirement: RequirementDefinition,
): string | null {
  const { enough } = requirement;
  if (enough === "told" || enough === "none") return null;
  const members = findMembers(question, requirement);
  const own = requirement.self === "down" && question.self !== null ? [question.self] : [];
  const able = members.size - countAmong(members, [...question.without, ...own]);
  const needed = countNeeded(requirement, members, question);
  return able >= needed ? null : `only ${able} of ${members.size} would be left, ${needed} needed`;
}

interface Tally {
  readonly yes: readonly string[];
  readonly no: readonly string[];
  readonly unknown: readonly string[];
}

/** The names of the nodes that a requirement counts. */
type Members = Pick<ReadonlySet<string>, "size" | "has">;

const countAmong = (members: Members, names: readonly string[]): number =>
  new Set(names.filter((name) => members.has(name))).size;

/** Does not walk the cluster, because a plan asks this for each turn. */
function findMembers(question: Omit<RequirementInput, "evaluate">, requirement: RequirementDefinition): Members {
  const { self, waived = [] } = question;
  const nodes = listCandidates(question, requirement);
  const candidates = { size: nodes.length, has: (name: string) => findNode({ nodes }, name) !== undefined };
  const own = requirement.self === "out" && self !== null ? [self] : [];
  const omitted = new Set([...own, ...(requirement.enough === "all" ? waived : [])].filter(candidates.has));
  return { size: candidates.size - omitted.size, has: (name) => candidates.has(name) && !omitted.has(name) };
}

function listCandidates(
  { cluster, self, boundNodes }: Omit<RequirementInput, "evaluate">,
  requirement: RequirementDefinition,
): readonly ClusterNode[] {
  if (requirement.self !== "only" || self === null) return select(cluster, requirement.of, boundNodes);
  const node = findNode(cluster, self);
  return node && isSelected(node, requirement.of, boundNodes) ? [node] : [];
}

export function membersOf(
  question: Omit<RequirementInput, "evaluate">,
  requirement: RequirementDefinition,
): ClusterNode[] {
  return listCandidates(question, requirement)
    .filter((node) => requirement.self !== "out" || node.name !== question.self)
    .filter((node) => requirement.enough !== "all" || !question.waived?.includes(node.name));
}

export type GuardEvaluator = (self: string) => Pick<RequirementResult, "holds" | "evidence">;

/**
 * Evaluates a requirement for any node that is to be acted on, without walking the cluster for each. Nodes that are seen in the same state
 * get the same result, unless the evidence would name them.
 */
export function createGuardEvaluator(
  question: Omit<RequirementInput, "self">,
  requirement: RequirementDefinition,
): GuardEvaluator {
  const evaluateFor = (self: string | null): RequirementResult =>
    evaluateRequirement({ ...question, self }, requirement);
  if (requirement.self === "only") return evaluateFor;
  const special = new Set([...evaluateFor(null).named, ...question.without, ...(question.waived ?? [])]);
  const results = new Map<Shows | "no-member", RequirementResult>();
  return (self) => {
    const node = findNode(question.cluster, self);
    if (!node || special.has(self)) return evaluateFor(self);
    const isMember = isSelected(node, requirement.of, question.boundNodes);
    const state = isMember ? shows({ ...question, self: null }, requirement, node).shows : "no-member";
    const result = results.get(state) ?? evaluateFor(self);
    results.set(state, result);
    return result;
  };
}

function shows(
  question: RequirementInput,
  requirement: RequirementDefinition,
  node: ClusterNode,
): { readonly shows: Shows; readonly says: string } {
  if (question.without.includes(node.name) || question.waived?.includes(node.name))
    return { shows: "no", says: "left out, counted as down" };
  if (requirement.self === "down" && node.name === question.self) return { shows: "no", says: "" };
  if (question.down?.includes(node.name) && requirement.enough !== "none") {
    // Where nodes report on the whole cluster, such a node counts neither for nor against the requirement.
    return { shows: requirement.enough === "told" ? "unknown" : "no", says: "drained, counted as down" };
  }
  const { verdict } = question.evaluate(node.name, requirement.show);
  return { shows: verdict.holds === "hopeless" ? "no" : verdict.holds, says: verdict.evidence.join(", ") };
}

function decided(
  requirement: RequirementDefinition,
  { yes, no, unknown }: Tally,
  members: Members,
  question: RequirementInput,
): { readonly holds: Shows; readonly needed: number | null; readonly counted: string } {
  switch (requirement.enough) {
    case "none":
      return { holds: yes.length > 0 ? "no" : unknown.length > 0 ? "unknown" : "yes", needed: null, counted: "" };
    case "told":
      return { holds: no.length > 0 ? "no" : yes.length > 0 ? "yes" : "unknown", needed: null, counted: "" };
    default: {
      const needed = countNeeded(requirement, members, question);
      const holds = yes.length >= needed ? "yes" : yes.length + unknown.length < needed ? "no" : "unknown";
      const count = holds === "no" && unknown.length > 0 ? `at most ${yes.length + unknown.length}` : yes.length;
      return { holds, needed, counted: `${count} of ${members.size} qualify, ${needed} needed` };
    }
  }
}

export function countNeeded(
  { enough, allBut, lessBy }: RequirementDefinition,
  members: Members,
  { cluster, relaxed, without, waived = [] }: Omit<RequirementInput, "evaluate">,
): number {
  if (typeof enough === "number") return enough;
  if (enough === "majority") return Math.floor(members.size / 2) + 1;
  // Skipped nodes are not waited for. Nodes that the plan leaves out still count, unless the planned ones are enough.
  const gone = countAmong(members, enough === "planned" ? [...waived, ...without] : waived);
  const width = (option: string | undefined) => (option === undefined ? 0 : Number(cluster.options[option] ?? 0));
  const leftOutMembers = relaxed === "for-left-out" ? countAmong(members, without) : members.size;
  const missing = width(lessBy) + (relaxed ? Math.min(width(allBut), leftOutMembers) : 0);
  return Math.max(enough === "planned" ? 1 : 0, members.size - gone - missing);
}

/** Whether a stop of the whole cluster breaks this requirement sooner or later, just by stopping nodes. The run then asks a person. */
export function isBrokenByStop({ requirements }: Definition, name: string): boolean {
  const requirement = requirements[name];
  return requirement?.overridable === true && requirement.self === "down";
}

/**
 * Whether a requirement only asks for a state that the run itself reaches earlier, so that no plan can see it yet. That is the goal of a
 * node's `before` action or of an earlier phase of its roll, or the goal of an earlier phase on all nodes of a start.
 */
export function isReachedByRun({ requirements, procedures, actions }: Definition, name: string): boolean {
  const requirement = requirements[name];
  if (!requirement) return false;
  const reaches = (action = ""): boolean => actions[action]?.goal === requirement.show;
  const needs = (phase: PhaseDefinition): boolean =>
    [...phase.requires, ...(actions[phase.do]?.requires ?? [])].includes(name);
  return Object.entries(procedures).some(([verb, procedure]) => {
    const phases = procedure && "phases" in procedure ? procedure.phases : [];
    const first = phases.findIndex(needs);
    const earlier = phases.slice(0, Math.max(first, 0));
    if (requirement.self === "only")
      return reaches(phases[first]?.before) || (verb === "roll" && earlier.some((phase) => reaches(phase.do)));
    const isOfAll = verb === "start" && requirement.enough === "planned";
    return isOfAll && earlier.some(({ on, until }) => on === "all" && until === requirement.show);
  });
}

/** The result of a condition that is taken as given, in place of an observation. */
export const assume = (holds: "yes" | "no" | "unknown", ...evidence: string[]): ConditionOnNode => ({
  verdict: holds === "yes" ? { holds, evidence, unasked: [], same: "", forMs: 0 } : { holds, evidence },
  movement: { progress: null, untold: null, still: [], flap: null },
  readingIds: "",
  ageMs: null,
});

/** Returns the nodes that count as down along with the node of a command: its whole group, if the requirement counts that node as down. */
export const listGoingTogether = (
  { self }: RequirementDefinition,
  phase: PlannedPhase | undefined,
): readonly string[] => (self === "down" && phase?.turn !== undefined ? phase.nodes : []);
