/** Words what the verdict of a manual run adds: which steps Muster's probes confirmed, and where Muster took a person's word. Pure. */
import type { Definition } from "../../../../shared/definition/schema.ts";
import { spokenState } from "../../plan/node-states.ts";
import { issuesCommands } from "../../plan/phase-kinds.ts";
import type { Disagreement, Run } from "./run.ts";
import { shortList } from "./truncate-evidence.ts";

export function summarizeManual(run: Run, definition: Definition): string[] {
  if (!run.options?.manual) return [];
  const { confirmed = [], disagreements = [] } = run.manual ?? {};
  const opened = run.phases.flatMap(({ plan, steps }) => {
    const hasGate = plan.kind !== "roll-call" && (plan.until !== null || !issuesCommands(plan));
    const seen = [...steps].filter(([, { is }]) => hasGate && (is === "seen" || is === "already"));
    return seen.map(([node]) => ({ node, name: plan.name }));
  });
  const gates = [...Map.groupBy(opened, ({ name }) => name)].map(([name, steps]) => {
    const nodes = shortList([...new Set(steps.map(({ node }) => node))]);
    return name.includes(`, ${nodes}`) ? name : `${name} (${nodes})`;
  });
  const words = [...new Set(confirmed.map(({ action, node, who }) => `${action} on ${node} by ${who}`))];
  return [
    `Muster sent no command. Steps that its probes confirmed: ${gates.join("; ") || "none"}`,
    ...(words.length > 0 ? [`Confirmed but not seen: ${shortList(words, "; ")}`] : []),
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
