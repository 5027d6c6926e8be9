/** How a person checks requirements over several nodes. Pure. */
import type { ClusterNode } from "../../../../shared/cluster/cluster.ts";
import type { RequirementDefinition } from "../../../../shared/definition/schema.ts";
import { countNeeded, membersOf } from "../checks/requirement.ts";
import type { PlannedPhase } from "../plan-types.ts";
import { gatherChecks, listConditionChecks, toLines } from "./check-lines.ts";
import { boundNodesOf, type Check, grouped, type HandWork, type RunbookInput, say } from "./runbook-steps.ts";

/** Where a certain number of nodes is enough, the runbook names this many more as alternatives. */
const ALTERNATIVES = 3;

/** Describes how to check the requirements that end the phase. */
export function enoughWork(input: RunbookInput, { enough = [] }: PlannedPhase): HandWork[] {
  const asked = new Set<string>();
  return listCounted(input, enough, []).flatMap((counted) =>
    describeCounted(input, counted, "Continue only after", asked),
  );
}

/** Describes how to check the requirements that precede the phase's commands. One that the step itself brings about is checked there. */
export function requiredWork(input: RunbookInput, { requires = [], nodes, ifNeeded }: PlannedPhase): HandWork[] {
  const reached = input.definition.actions[ifNeeded ?? ""]?.goal;
  const all = listCounted(input, nodes.length > 0 ? requires : [], nodes).filter(
    ({ requirement }) => requirement.self !== "only" || requirement.show !== reached,
  );
  const begin = nodes.length === 1 ? "Begin only if" : "Before each node of this step, begin only if";
  const plain = all.filter(({ count }) => count === "");
  const entries = plain.flatMap(({ requirement, members }) =>
    members.map((node) => ({ node: node.name, checks: listOrientedChecks(input, node, requirement) })),
  );
  const lead = say(`${begin} you see: ${plain.map(({ requirement }) => requirement.says).join("; ")}`);
  const asked = new Set(entries.flatMap(({ node, checks }) => checks.map((check) => JSON.stringify([node, check]))));
  return [
    ...gatherChecks(input.snapshot.cluster, entries, [lead]),
    ...all.flatMap((counted) => (counted.count === "" ? [] : describeCounted(input, counted, begin, asked))),
  ];
}

type Counted = ReturnType<typeof listCounted>[number];

/** Describes how to check one requirement on its members. `asked` records the step's checks so far, which are not printed again. */
function describeCounted(input: RunbookInput, counted: Counted, when: string, asked: Set<string>): HandWork[] {
  const { requirement, members, count } = counted;
  const work = members.map((node) => {
    const checks = listOrientedChecks(input, node, requirement);
    const added = checks.filter((check) => !asked.has(JSON.stringify([node.name, check])));
    for (const check of added) asked.add(JSON.stringify([node.name, check]));
    const above = added.length < checks.length ? ". Use the checks above for this too." : "";
    return { node: node.name, lines: [say(`${when} you see${count}: ${requirement.says}${above}`), ...toLines(added)] };
  });
  return grouped(input.snapshot.cluster, "each", work);
}

/**
 * Lists each requirement with the nodes on which to check it. `acted` are the nodes that are about to get a command. The result's `count`
 * says in words how many members must show it, and is empty if all must.
 */
function listCounted(input: RunbookInput, names: readonly string[], acted: readonly string[]) {
  const { definition, request, snapshot } = input;
  const { without, overrides } = request.options;
  const [self = null] = acted.length === 1 ? acted : [];
  return names.flatMap((name) => {
    const requirement = definition.requirements[name];
    if (!requirement) return [];
    const { enough } = requirement;
    const boundNodes = boundNodesOf(input);
    const question = {
      cluster: snapshot.cluster,
      definition,
      boundNodes,
      self,
      without,
      relaxed: overrides.includes(name) && (self === null ? ("for-left-out" as const) : true),
    };
    const isOwn = requirement.self === "only";
    const declared = membersOf(question, requirement).filter(
      (node) => !isOwn || acted.length === 0 || acted.includes(node.name),
    );
    const countsSelf = isOwn || requirement.self === "counted";
    const able = declared.filter((node) => !without.includes(node.name) && (countsSelf || node.name !== self));
    const needed =
      enough === "told" ? 1 : countNeeded(requirement, new Set(declared.map((node) => node.name)), question);
    const members = enough === "told" || typeof enough === "number" ? able.slice(0, needed + ALTERNATIVES) : able;
    const listed = members.map((node) => node.name).join(", ");
    const some = enough === "told" ? `, on one of ${listed} that answers` : `, on at least ${needed} of ${listed}`;
    const others = self === null && !countsSelf ? ", without the node that you are about to stop" : "";
    return { requirement, members, count: `${enough === "none" || needed >= members.length ? "" : some}${others}` };
  });
}

const listOrientedChecks = (input: RunbookInput, node: ClusterNode, { enough, show }: RequirementDefinition): Check[] =>
  listConditionChecks(input, node, show).map(({ ask, expect }) => ({
    ask,
    expect: enough === "none" ? expect.map((line) => ({ ...line, kind: "not" })) : expect,
  }));
