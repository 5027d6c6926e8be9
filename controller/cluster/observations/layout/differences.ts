/** The ways in which a cluster file can differ from its product, each with the line to change. Pure. */
import type { Cluster, ClusterNode } from "../../../../shared/cluster/cluster.ts";
import type { Definition } from "../../../../shared/definition/schema.ts";
import { withOptions } from "../../../../shared/definition/with-options.ts";
import { splitEntry } from "../is-at.ts";
import type { ListedMember } from "./read-layout.ts";

export const UNDECLARED_NODE = "undeclared-node";
const ROLE_MISMATCH = "role-mismatch";

export interface Difference {
  readonly rule: string;
  /** The declared node that the difference is about, if any. */
  readonly node: string | null;
  /** The member that the file lacks. */
  readonly member: ListedMember | null;
  /**
   * What the difference refuses. `all`: everything, including starts. `stops`: whatever takes a node down. `turns`: only what relies on a
   * majority; such a difference raises no alarm.
   */
  readonly refuses: "all" | "stops" | "turns";
  readonly message: string;
  /** Completes "Passes when". */
  readonly passesWhen: string;
}

/** Quotes a name if YAML could misread it. */
const quote = (name: string): string => (/^[a-z][\w.-]*$/i.test(name) ? name : JSON.stringify(name));

/** Formats the entry to add under `nodes` for a member. HOST or ROLE stands in for a value that the product does not report. */
function formatNodeLine(definition: Definition, { name, host, roles = [], role }: ListedMember): string {
  const known = Object.keys(definition.roles);
  const ownRoles = roles.join(", ") || role || (known.length === 1 ? known[0] : "ROLE");
  const place = splitEntry(host ?? name);
  const isHostName = /^[a-z][\w.-]*$/.test(place.host);
  const keys = [`roles: [${ownRoles}]`];
  if (definition.discovery?.nodes && place.port) keys.push(`port: ${place.port}`);
  if (host === undefined ? !isHostName : host !== name)
    keys.push(`member: ${quote(definition.discovery?.nodes ? place.host : name)}`);
  return `${isHostName ? place.host : "HOST"}: { ${keys.join(", ")} }`;
}

interface Compared {
  readonly cluster: Cluster;
  readonly definition: Definition;
}

const describeRemoval = ({ cluster, definition: { layout } }: Compared): string | undefined =>
  layout?.forgetsWhen && withOptions(layout.forgetsWhen, cluster.options);

export function describeUndeclared(compared: Compared, member: ListedMember): Difference {
  const { definition } = compared;
  const name = quote(member.name);
  const removal = member.votes && describeRemoval(compared);
  const gone = removal
    ? `, or, if it is gone for good, ${removal}`
    : `, or \`retired: [${name}]\` if it is gone for good`;
  const retirement = member.runs ? "" : gone;
  return {
    rule: UNDECLARED_NODE,
    node: null,
    member,
    refuses: "stops",
    message: member.isDropped
      ? `${member.name} was removed from the cluster file, and ${definition.title} has not listed its members since`
      : `${definition.title} lists ${member.name}, which is not a declared node`,
    passesWhen: `the cluster file has \`${formatNodeLine(definition, member)}\` under nodes${retirement}. If it is declared under another name, give that node \`member: ${name}\``,
  };
}

export const describeRetiredVoter = (compared: Compared, { name }: ListedMember): Difference => ({
  rule: "retired-voter",
  node: null,
  member: null,
  refuses: "turns",
  message: `${name} is retired, but ${compared.definition.title} still counts its vote, so the majority is larger than the cluster file shows`,
  passesWhen: describeRemoval(compared) ?? `it is removed from ${compared.definition.title}'s own list of members`,
});

export const describeUnlisted = ({ title }: Definition, { name }: ClusterNode): Difference => ({
  rule: "not-a-member",
  node: name,
  member: null,
  refuses: "stops",
  message: `${name} is in the cluster file, but ${title} does not list it`,
  passesWhen: `nodes.${name} is deleted from the cluster file if it has left, or has its name in ${title} as \`member\``,
});

export const describeOtherRoles = (
  { title, layout }: Definition,
  node: ClusterNode,
  roles: readonly string[],
): Difference => ({
  rule: layout?.rolesReportedAs ?? ROLE_MISMATCH,
  node: node.name,
  member: null,
  refuses: "stops",
  message: `${node.name} is declared ${node.roles.join(", ")}, but ${title} shows it as ${roles.join(", ")}`,
  passesWhen: `nodes.${node.name} in the cluster file has \`roles: [${roles.join(", ")}]\``,
});

/** Describes a node that the product lists with other roles. The product may only remember a role whose server is no longer in use. */
export function describeListedRoles(compared: Compared, node: ClusterNode, member: ListedMember): Difference {
  const { role, roles = [], votes, runs } = member;
  const difference = describeOtherRoles(compared.definition, node, role ? [...node.roles, role] : roles);
  const removal = role && votes && !runs && describeRemoval(compared);
  if (!removal) return difference;
  return { ...difference, passesWhen: `${difference.passesWhen}, or, if its ${role} is gone for good, ${removal}` };
}

export const describeOtherOption = (
  { title }: Definition,
  option: string,
  declared: unknown,
  value: unknown,
): Difference => ({
  rule: "option-mismatch",
  node: null,
  member: null,
  refuses: "stops",
  message: `the option ${option} is ${declared}, but ${title} has ${value}`,
  passesWhen: `the cluster file has \`${option}: ${value}\` under options`,
});

/** Formats a difference for an alarm or a warning. */
export const formatDifference = ({ message, passesWhen }: Difference): string =>
  `${message}. Resolved when ${passesWhen}`;
