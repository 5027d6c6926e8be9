/** Refuses a plan in which systemd would stop one node along with another, unless the job has properly stopped that node before. Pure. */
import { formatVerb } from "../../../../shared/advice/format-request.ts";
import { isStopAction } from "../../../../shared/definition/goals.ts";
import type { Definition } from "../../../../shared/definition/schema.ts";
import { sanitize } from "../../../../shared/parsers/sanitize.ts";
import { shortenText } from "../../../../shared/shorten-text.ts";
import type { DependentNode } from "../../../../shared/wire/generated/muster/agent/v1/DependentNode.ts";
import { runsAction } from "../phase-kinds.ts";
import { isStartAction } from "../phases/turns.ts";
import type { Plan, PlannedPhase, Refusal, UnitDependency } from "../plan-types.ts";
import { applyOverrides } from "./overrides.ts";

const DEPENDENT_UNIT = "dependent-unit";

const LINKS_CHARACTERS = 400;

/** Describes the dependencies between units, as in "patroni.service has Requires=etcd.service". */
export function describeLinks({ links }: Pick<DependentNode, "links">): string {
  const settings = links.map(({ stopped, dependent, setting }) =>
    setting === "PropagatesStopTo"
      ? `${stopped} has ${setting}=${dependent} (or the latter StopPropagatedFrom=)`
      : `${dependent} has ${setting}=${stopped}`,
  );
  return shortenText(sanitize(settings.join(", and ")).replaceAll(/\s+/g, " "), LINKS_CHARACTERS);
}

/** Whether a phase stops its nodes' units. A restart of the server through the product's own tool leaves the unit running. */
function stopsUnit(definition: Definition, phase: PlannedPhase): boolean {
  const action = definition.actions[phase.action];
  if (!runsAction(phase) || !isStopAction(definition, phase.action, phase.until)) return false;
  return !action?.takesDown || action.run.some((word) => word.includes("systemctl"));
}

/** The nodes whose units the plan stops. */
export const listStoppedNodes = (definition: Definition, { phases }: Plan): Set<string> =>
  new Set(phases.flatMap((phase) => (stopsUnit(definition, phase) ? phase.nodes : [])));

/**
 * Returns the dependencies in `found` that matter, leaving out a dependent node of the plan's own cluster that an earlier step has stopped.
 * `takesWholeHosts` means that the plan stands for drains, which start no node of a host before all are down.
 */
export function omitStoppedInTurn(
  definition: Definition,
  plan: Plan,
  found: readonly UnitDependency[],
  takesWholeHosts: boolean,
): UnitDependency[] {
  const byStoppedNode = Map.groupBy(found, ({ stoppedNode }) => stoppedNode);
  const harmful = new Set<UnitDependency>();
  // The loop simulates the plan, and `down` holds the nodes that are stopped at each point.
  const down = new Set<string>();
  const stop = (node: string): void => {
    down.add(node);
    for (const dependent of byStoppedNode.get(node) ?? []) {
      const isAlreadyDown = dependent.cluster === plan.cluster && down.has(dependent.node);
      if (!isAlreadyDown) harmful.add(dependent);
    }
  };
  for (const phase of plan.phases) {
    const startsNodes = !takesWholeHosts && runsAction(phase) && isStartAction(definition, phase.action, phase.until);
    if (stopsUnit(definition, phase)) {
      // The nodes of a parallel phase stop together, so dependencies among them do no harm.
      if (phase.mode === "parallel") for (const node of phase.nodes) down.add(node);
      for (const node of phase.nodes) stop(node);
    } else if (startsNodes) {
      for (const node of phase.nodes) down.delete(node);
    }
  }
  return [...harmful];
}

/** Adds a refusal to the plan for each cluster that would lose nodes. */
export function refuseDependentUnits(plan: Plan, found: readonly UnitDependency[], overrides: readonly string[]): Plan {
  if (found.length === 0) return plan;
  const refusals = [...Map.groupBy(found, ({ cluster }) => cluster)].flatMap(
    ([cluster, [first, ...more]]): Refusal[] => {
      if (!first) return [];
      const likewise = more.length > 0 ? `. The same holds for ${more.length} more of its nodes` : "";
      const removeAdvice =
        "that dependency is removed from the unit (Wants= with After= keeps the order of a boot), and systemctl daemon-reload has run there";
      const needsAdvice = first.isDeclared ? "" : `${cluster} has needs: [${plan.cluster}] in its file, and `;
      const jointCommand =
        plan.verb === "stop" || plan.verb === "restart"
          ? formatVerb(plan.verb, [cluster, plan.cluster])
          : `${formatVerb("drain", [], { hosts: [first.host] })}, or a patch`;
      return [
        {
          rule: DEPENDENT_UNIT,
          message: `the stop of ${first.stoppedNode} would also stop ${first.node} of ${cluster}, because on ${first.host} ${first.because}${likewise}`,
          passesWhen:
            cluster === plan.cluster
              ? removeAdvice
              : `${removeAdvice}; or ${needsAdvice}the job stops those nodes first: ${jointCommand}`,
          override: `${DEPENDENT_UNIT}:${cluster}`,
          risk: `stops nodes of ${cluster} without its checks or a hand-over, and may leave them stopped`,
        },
      ];
    },
  );
  const { refused, overridden } = applyOverrides(refusals, overrides);
  return { ...plan, refused: [...plan.refused, ...refused], overridden: [...plan.overridden, ...overridden] };
}
