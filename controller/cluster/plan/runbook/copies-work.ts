/** For a start: how to compare the copies of the data before the first node is started. Pure. */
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
    const { furthest, title } = definition.bindings[name] ?? {};
    const binding = definition.bindings[name];
    if (!binding || !furthest || bound.standing === "only") return [];
    if (started === null ? furthest.afterStart || bound.standing === "seen" : started !== name) return [];
    const able = candidates(snapshot.cluster, binding)
      .filter((node) => !plan.without.includes(node.name))
      .toSorted((a, b) => Number(b.name === bound.node) - Number(a.name === bound.node));
    const work = able.map(({ name: node }) => {
      const asked = probesOfCopies(definition, furthest).flatMap((probe) =>
        askProbe(input, nodeNamed(snapshot.cluster, node), probe),
      );
      const says =
        node === bound.node
          ? `This shows the position of ${node}, the planned ${title}:`
          : `No other copy may be newer than that of ${bound.node}:`;
      const byHand = furthest.byHand ?? "no later position";
      const shown = node === bound.node ? [] : [see(filled(input, nodeNamed(snapshot.cluster, node), byHand))];
      return { node, lines: [say(says), ...asked, ...shown] };
    });
    return grouped(snapshot.cluster, "each", work);
  });
}
