/** Writes the steps of a start's runbook in which a person checks that the planned leader has the newest copy of the data. Pure. */
import { nodeNamed } from "../../../../shared/cluster/cluster.ts";
import { candidates } from "../../observations/bindings.ts";
import { probesOfCopies } from "../../observations/most-advanced.ts";
import { partsOf } from "../phases/phases.ts";
import { askProbe } from "./probe-lines.ts";
import { grouped, type HandWork, type RunbookInput, say, see } from "./runbook-steps.ts";
import { filled } from "./typed-command.ts";

/**
 * Describes the comparison of copies. `started` is null before the first phase. Later it names the binding whose copies can be read now
 * that its servers run.
 */
export function copiesWork(input: RunbookInput, started: string | null = null): HandWork[] {
  const { definition, plan, snapshot } = input;
  if (started === null && partsOf(definition, plan.verb)[0] !== "start") return [];
  return Object.entries(plan.bindings).flatMap(([name, bound]) => {
    const binding = definition.bindings[name];
    // A binding is a role such as the leader, and its `furthest` says how to find the newest copy.
    if (!binding?.furthest || bound.standing === "only") return [];
    const { furthest, title } = binding;
    // Nothing is compared before the first phase if the copies cannot be read yet, or if a node is already seen in the role.
    const comparesBeforeStart = !furthest.afterStart && bound.standing !== "seen";
    const comparesNow = started === null ? comparesBeforeStart : started === name;
    if (!comparesNow) return [];
    const plannedNodeFirst = candidates(snapshot.cluster, binding)
      .filter((node) => !plan.without.includes(node.name))
      .toSorted((a, b) => Number(b.name === bound.node) - Number(a.name === bound.node));
    const work = plannedNodeFirst.map(({ name: node }) => {
      const probeLines = probesOfCopies(definition, furthest).flatMap((probe) =>
        askProbe(input, nodeNamed(snapshot.cluster, node), probe),
      );
      const introduction =
        node === bound.node
          ? `This shows the position of ${node}, the planned ${title}:`
          : `No other copy may be newer than that of ${bound.node}:`;
      const expected = furthest.byHand ?? "no later position";
      const expectedLines =
        node === bound.node ? [] : [see(filled(input, nodeNamed(snapshot.cluster, node), expected))];
      return { node, lines: [say(introduction), ...probeLines, ...expectedLines] };
    });
    return grouped(snapshot.cluster, "each", work);
  });
}
