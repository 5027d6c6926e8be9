/** Writes the extra lines in the verdict of a manual run: which steps the probes confirmed, and which only a person did. Pure. */
import type { Definition } from "../../../../shared/definition/schema.ts";
import { spokenState } from "../../plan/node-states.ts";
import { issuesCommands } from "../../plan/phase-kinds.ts";
import type { Disagreement, Run } from "./run.ts";
import { shortList } from "./truncate-evidence.ts";

export function summarizeManual(run: Run, definition: Definition): string[] {
  if (!run.options?.manual) return [];
  const { confirmed = [], disagreements = [] } = run.manual ?? {};
  const probedSteps = run.phases.flatMap(({ plan, steps }) => {
    // Probes confirm nothing in the roll call, or in a phase whose commands have no goal to wait for.
    const isProbed = plan.kind !== "roll-call" && (plan.until !== null || !issuesCommands(plan));
    const seen = [...steps].filter(([, { is }]) => isProbed && (is === "seen" || is === "already"));
    return seen.map(([node]) => ({ node, name: plan.name }));
  });
  const probedPhases = [...Map.groupBy(probedSteps, ({ name }) => name)].map(([name, steps]) => {
    const nodes = shortList([...new Set(steps.map(({ node }) => node))]);
    // The name of a phase may already include its nodes.
    return name.includes(`, ${nodes}`) ? name : `${name} (${nodes})`;
  });
  const confirmedByPeople = [...new Set(confirmed.map(({ action, node, who }) => `${action} on ${node} by ${who}`))];
  return [
    `Muster sent no command. Steps that its probes confirmed: ${probedPhases.join("; ") || "none"}`,
    ...(confirmedByPeople.length > 0 ? [`Confirmed but not seen: ${shortList(confirmedByPeople, "; ")}`] : []),
    ...disagreements.map(
      (one) => `Disagreement in "${run.phases[one.phase]?.plan.name}": ${describeDisagreement(definition, one)}`,
    ),
    disagreements.length === 0
      ? "Nobody had to overrule a check"
      : `For a report that may leave the site: muster capture ${run.cluster.name} --anonymize`,
  ];
}

function describeDisagreement(definition: Definition, { node, condition, who, evidence }: Disagreement): string {
  const { what, state } = spokenState(definition, node, condition);
  return `${who} said that ${what} is ${state}, and Muster read: ${evidence}`;
}
