/** The phases in order: which nodes, what is run there, and what must be seen before the next. */
import { formatArgv } from "../../../shared/text.ts";
import type { Plan, PlannedPhase } from "../messages.ts";

/** More names than this are counted. */
const MOST_NAMED = 12;

export function PlanTable({ plan }: { readonly plan: Plan }) {
  const parts = [...new Set(plan.phases.map(({ part }) => part))];
  const numbered = plan.phases.map((phase, index) => ({ phase, index }));
  return (
    <section aria-label={`Phases of ${plan.cluster}`}>
      {parts.map((part) => (
        <div key={part}>
          <h2>{parts.length > 1 ? <span class="verb">{part}</span> : "What happens, in this order"}</h2>
          <ol class="plan">
            {numbered
              .filter(({ phase }) => phase.part === part && phase.action !== "check-roll-call")
              .map(({ phase, index }) => (
                <PlannedRow key={index} phase={phase} number={index} />
              ))}
          </ol>
        </div>
      ))}
    </section>
  );
}

function PlannedRow({ phase, number }: { readonly phase: PlannedPhase; readonly number: number }) {
  const { name, nodes, already, gate, does, mode } = phase;
  const command = formatArgv(does[0]?.argv ?? []);
  const user = does[0]?.user ?? "";
  const named = nodes.length > MOST_NAMED ? `${nodes.length} nodes` : nodes.join(", ");
  const how = nodes.length > 1 ? (mode === "parallel" ? " (all together)" : " (one at a time)") : "";
  return (
    <li value={number}>
      <p class="phase-name">
        {name}
        <span class="dim">
          {": "}
          {named || "nothing to do"}
          {how}
        </span>
      </p>
      {nodes.length > 0 && command !== "" && (
        <p>
          <code>{command}</code> {user !== "" && <span class="dim">as {user}</span>}
        </p>
      )}
      {already.length > 0 && <p class="dim">Already done: {already.join(", ")}</p>}
      {gate && (
        <p class="gate">
          Then waits for: {gate.condition}
          <span class="dim">: {gate.why}</span>
        </p>
      )}
    </li>
  );
}
