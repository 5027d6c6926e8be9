/** Compares a cluster file with what its product reports: members, roles, and the options that safety rules read. Pure. */
import { z } from "zod";
import type { Cluster, ClusterNode } from "../../../../shared/cluster/cluster.ts";
import { evaluate, freeNames } from "../../../../shared/definition/conditions/expression.ts";
import { variableOf } from "../../../../shared/definition/conditions/probe-variable.ts";
import type { Definition } from "../../../../shared/definition/schema.ts";
import { listNames } from "../../../../shared/document/nearest.ts";
import { listUnmatchedMembers } from "../bindings.ts";
import type { Baseline, ConditionInput } from "../condition-input.ts";
import { isAddress, splitEntry } from "../is-at.ts";
import { sameHost } from "../match-member.ts";
import { type ReadingOn, readAgain, recordReadings } from "../unchanged-node.ts";
import {
  type Difference,
  describeListedRoles,
  describeOtherOption,
  describeOtherRoles,
  describeRetiredVoter,
  describeUndeclared,
  describeUnlisted,
} from "./differences.ts";
import { hasRoles, type IdentifiedNode, matchMembers, readRunning } from "./match-members.ts";
import {
  type ListedMember,
  membersSchema,
  readAddresses,
  readNodeLayout,
  readResolvedNames,
  rolesSchema,
} from "./read-layout.ts";

export interface LayoutInput extends Pick<ConditionInput, "cluster" | "definition" | "readObservation"> {
  readonly baseline: Readonly<Record<string, Baseline>>;
}

export interface Comparison {
  readonly differences: readonly Difference[];
  /** Whether the product has listed its members. */
  readonly isListed: boolean;
  /** Whether the product lists each declared node as running. A node is missing if no list tells. */
  readonly running?: ReadonlyMap<string, boolean>;
  /** What could not be compared, each with the reason. */
  readonly unchecked: readonly string[];
}

/** The most nodes that are asked for the members. Each lists the whole cluster, so reading all of them would take quadratic time. */
const MAX_TELLERS = 7;

const optionSchema = z.union([z.string(), z.boolean(), z.coerce.number()]);

/** The nodes that are asked for the members and options. */
export const listTellers = ({ nodes }: Cluster, { layout }: Definition): ClusterNode[] =>
  nodes.filter(({ roles }) => layout?.toldBy?.some((role) => roles.includes(role)) ?? true).slice(0, MAX_TELLERS);

type KeptComparison = Pick<LayoutInput, "definition" | "baseline"> & ReturnType<typeof recordReadings<Comparison>>;
const keptComparisons = new WeakMap<Cluster, KeptComparison>();

/** Compares the cluster file with what the product reports. The result is reused while the observations have the same values. */
export function compareLayout(input: LayoutInput): Comparison {
  const { cluster, definition, baseline } = input;
  const kept = keptComparisons.get(cluster);
  if (kept?.definition === definition && kept.baseline === baseline && readAgain(kept.readings, input.readObservation))
    return kept.value;
  const compared = recordReadings(input.readObservation, (readObservation) =>
    compareAll({ ...input, readObservation }),
  );
  keptComparisons.set(cluster, { definition, baseline, ...compared });
  return compared.value;
}

function compareAll(input: LayoutInput): Comparison {
  const members = compareMembers(input);
  const options = compareOptions(input);
  const ownRoles = input.cluster.nodes.flatMap((node) => compareOwnRoles(input, node));
  const all = [...ownRoles, ...members.differences, ...options.differences];
  return {
    differences: [...Map.groupBy(all, ({ message }) => message).values()].flatMap((same) => same.slice(0, 1)),
    isListed: members.isListed,
    ...(members.running && { running: members.running }),
    // If the members could not be read, the options usually failed for the same reason, so they are not reported too.
    unchecked: members.isListed ? [...members.unchecked, ...options.unchecked] : members.unchecked,
  };
}

/** Returns the members that the cluster file lacks. While the product lists no members, the `remembered` ones still count. */
export function listUndeclared(
  input: LayoutInput,
  { differences, isListed }: Comparison,
  remembered: readonly ListedMember[] = [],
): ListedMember[] {
  // Only a cluster that serves reports which members may lead, so a remembered `mayLead` is kept.
  const seen = differences
    .flatMap(({ member }) => member ?? [])
    .map((member) =>
      !member.mayLead && remembered.some((one) => one.mayLead && isSameMember(one, member))
        ? { ...member, mayLead: true as const }
        : member,
    );
  const [anyNode] = input.cluster.nodes;
  if (isListed || remembered.length === 0 || !anyNode) return seen;
  // A node may be remembered twice: once as the product listed it, and once as dropped from the cluster file.
  const { listed = [], dropped = [] } = Object.groupBy(remembered, ({ isDropped }) =>
    isDropped ? "dropped" : "listed",
  );
  const nodes = identifyNodes(input);
  const pairs = [listed, dropped].flatMap((members) => [...matchMembers(nodes, members, anyNode).pairs]);
  // The roles are checked, because without the other members a member could match a node of another role on its host.
  const declared = new Set(pairs.flatMap(([node, member]) => (hasRoles(node, member) ? member : [])));
  const earlier = remembered.filter(
    (member) =>
      !declared.has(member) && !isRetired(input.cluster, member) && !seen.some((one) => isSameMember(one, member)),
  );
  return [...seen, ...earlier.map(({ runs: _, ...member }) => member)];
}

/** The differences that need a person. */
export function listAlarms(input: LayoutInput, remembered?: readonly ListedMember[]): Difference[] {
  const comparison = compareLayout(input);
  return [
    ...listUndeclared(input, comparison, remembered).map((member) => describeAlarm(input, member)),
    ...comparison.differences.filter(({ member, refuses }) => member === null && refuses !== "turns"),
  ];
}

/**
 * Describes an undeclared member for an alarm. A member that is listed by its address cannot be matched to a node whose agent is silent, so
 * the message then says that the file may be right.
 */
function describeAlarm(input: LayoutInput, member: ListedMember): Difference {
  const difference = describeUndeclared(input, member);
  if (member.isDropped || !isAddress(splitEntry(member.host ?? member.name).host)) return difference;
  const possible = input.cluster.nodes.filter(
    (node) =>
      node.member === null && hasRoles(node, member) && readAddresses(input.readObservation, node.name).length === 0,
  );
  if (possible.length === 0) return difference;
  const names = listNames(possible.map(({ name }) => name));
  return { ...difference, message: `${difference.message}, unless it is an address of the silent ${names}` };
}

function compareMembers(input: LayoutInput): Comparison {
  const { cluster, definition, readObservation } = input;
  const source = definition.layout?.members;
  const answers = source === undefined ? [] : askTellers(input, source, membersSchema);
  const lists = answers.flatMap(({ node, value }) => (value?.length ? { node, members: value } : []));
  const nodes = lists.length > 0 ? identifyNodes(input) : [];
  const isGone = (member: ListedMember): boolean => !member.runs && isRetired(cluster, member);
  const matchings = lists.map(({ node, members }) =>
    matchMembers(
      nodes,
      members.filter((member) => !isGone(member) || isDeclaredByName(cluster, member)),
      node,
      readResolvedNames(readObservation, node.name),
    ),
  );
  const undeclared = matchings.flatMap((one) => one.undeclared);
  const ofBindings = listUnmatchedMembers(cluster, definition, readObservation);
  // A node with an empty disk lists only itself, which must not read as advice to delete the others.
  const [whole, ...moreWhole] = matchings.filter(({ unlisted }) => 2 * unlisted.length < cluster.nodes.length);
  const unlisted = definition.layout?.listsStopped ? (whole?.unlisted ?? []) : [];
  const differences: Difference[] = [
    // A member that a binding lists takes part in elections, and may have newer data than a node that starts.
    ...(ofBindings ?? [])
      .map((member) => undeclared.find((one) => isSameMember(one, member)) ?? member)
      .filter((member) => !isGone(member))
      .map((member): Difference => ({ ...describeUndeclared(input, { ...member, mayLead: true }), refuses: "all" })),
    ...undeclared.map((member) => describeUndeclared(input, member)),
    ...unlisted
      .filter((node) => moreWhole.every((other) => other.unlisted.includes(node)))
      .map((node) => describeUnlisted(definition, node)),
    ...matchings
      .flatMap(({ pairs }) => [...pairs].filter(([node, member]) => !hasRoles(node, member)))
      .map(([node, member]) => describeListedRoles(input, node, member)),
    ...lists
      .flatMap(({ members }) => members.filter((one) => one.votes && isGone(one) && !isDeclaredByName(cluster, one)))
      .map((member) => describeRetiredVoter(input, member)),
  ];
  if (source === undefined) return { differences, isListed: ofBindings !== null, unchecked: [] };
  if (lists.length === 0)
    return {
      differences,
      isListed: false,
      unchecked: [`the members that the cluster itself lists, because ${explainSilence(answers)}`],
    };
  const unchecked = (matchings[0]?.unidentified.slice(0, 1) ?? []).map(
    ({ name }) =>
      `which node ${name} is, so such members were only counted. Give each node its listed name as \`member\``,
  );
  return { differences, isListed: true, unchecked, running: readRunning(cluster, matchings) };
}

function compareOwnRoles(input: LayoutInput, node: ClusterNode): Difference[] {
  const source = input.definition.layout?.roles;
  const roles = source === undefined ? undefined : askNode(input, node, source, rolesSchema).value;
  if (!roles || hasRoles(node, { roles })) return [];
  return [{ ...describeOtherRoles(input.definition, node, roles), refuses: "all" }];
}

function compareOptions(input: LayoutInput): Omit<Comparison, "isListed"> {
  const { cluster, definition } = input;
  const differences: Difference[] = [];
  const unchecked: string[] = [];
  for (const [option, source] of Object.entries(definition.layout?.options ?? {})) {
    const answers = askTellers(input, source, optionSchema);
    const value = answers.find((one) => one.value !== undefined)?.value;
    if (value === undefined) unchecked.push(`${option}: ${explainSilence(answers)}`);
    else if (value !== cluster.options[option])
      differences.push(describeOtherOption(definition, option, cluster.options[option], value));
  }
  return { differences, unchecked };
}

function identifyNodes(input: LayoutInput): IdentifiedNode[] {
  const source = input.definition.layout?.name;
  return input.cluster.nodes.map((node) => ({
    node,
    addresses: readAddresses(input.readObservation, node.name),
    ownName: (source && askNode(input, node, source, nameSchema).value) || null,
  }));
}

const nameSchema = z.string();

const isSameMember = (a: ListedMember, b: ListedMember): boolean =>
  splitEntry(a.name).port === splitEntry(b.name).port && sameHost(a.name, b.name);

const isRetired = ({ retired = [] }: Cluster, { name }: ListedMember): boolean =>
  retired.some((one) => [name.toLowerCase(), splitEntry(name).host].includes(one.toLowerCase()));

/** Whether the cluster file declares a node with exactly this name. A new node may take the name of a retired one. */
const isDeclaredByName = ({ nodes }: Cluster, { name }: ListedMember): boolean =>
  nodes.some(({ host, member, port }) => [member, host, `${host}:${port}`].includes(name));

interface Answer<Value> {
  readonly node: ClusterNode;
  /** Undefined if the node's answer is unknown. */
  readonly value: Value | undefined;
  readonly reason: string;
}

const explainSilence = ([first]: readonly Answer<unknown>[]): string =>
  first
    ? `${first.node.name} gave no list${first.reason ? `: ${first.reason}` : ""}`
    : "no declared node can list them";

const askTellers = <Value>(input: LayoutInput, source: string, schema: z.ZodType<Value>): Answer<Value>[] =>
  listTellers(input.cluster, input.definition).map((node) => askNode(input, node, source, schema));

interface KeptAnswer {
  readonly cluster: Cluster;
  readonly baseline: Baseline | undefined;
  readonly readings: readonly ReadingOn[];
  readonly value: Answer<unknown>;
}

/** Cached answers, by node and expression. Each status and each decision asks again, mostly about the same observations. */
const keptAnswers = new WeakMap<ClusterNode, Map<string, KeptAnswer>>();

function askNode<Value>(
  input: LayoutInput,
  node: ClusterNode,
  source: string,
  schema: z.ZodType<Value>,
): Answer<Value> {
  const { cluster, definition } = input;
  const baseline = input.baseline[node.name];
  const ofNode = keptAnswers.get(node) ?? new Map<string, KeptAnswer>();
  const kept = ofNode.get(source);
  if (kept?.cluster === cluster && kept.baseline === baseline && readAgain(kept.readings, input.readObservation))
    return kept.value as Answer<Value>;
  const names = freeNames(source);
  const probes = Object.keys(definition.probes).filter((probe) => names.has(variableOf(probe)));
  const answered = recordReadings(input.readObservation, (readObservation): Answer<Value> => {
    const question = { cluster, definition, node, readObservation, baseline: baseline ?? {} };
    const { scope, explain } = readNodeLayout(question, probes, names.has("row"));
    const result = evaluate(source, scope);
    const value = result.known ? schema.safeParse(result.value).data : undefined;
    return { node, value, reason: value === undefined ? explain(source, result) : "" };
  });
  keptAnswers.set(node, ofNode.set(source, { cluster, baseline, ...answered }));
  return answered.value;
}
