/** Which overrides a resume can apply to a run in its present state. Pure. */

import type { Definition } from "../../../shared/definition/schema.ts";
import { parseOverride } from "../plan/checks/overrides.ts";
import { isWaivedBy } from "../plan/rollout/trials.ts";
import { listWaivable } from "./model/evolve-request.ts";
import { SOAK } from "./model/evolve-rollout.ts";
import { isOverridden } from "./model/is-overridden.ts";
import type { Run } from "./model/run.ts";

/** Explains why an override would have no effect, for the first such one. Returns null if each takes effect or is in effect already. */
export function explainIneffective(run: Run, definition: Definition, overrides: readonly string[]): string | null {
  for (const text of overrides.filter((one) => one !== SOAK && !isInEffect(run, one))) {
    if (run.status.is !== "paused") return `it is not paused, so --override ${text} cannot be applied; pause it first`;
    const [option = "", choice] = text.split("=", 2);
    const choices = listChoices(run, definition, option);
    if (choice !== undefined && choices.length > 0) {
      if (!choices.includes(choice)) return `${option} is one of: ${choices.join(", ")}`;
    } else if (!takesEffect(run, text))
      return `--override ${text} would have no effect in this pause; for its choices, see: muster why ${run.id}`;
  }
  return null;
}

function isInEffect(run: Run, text: string): boolean {
  const [option = "", choice] = text.split("=", 2);
  if (choice !== undefined) return run.cluster.options[option] === choice;
  const { rule, node } = parseOverride(text, false);
  return isOverridden(run, rule, node);
}

const takesEffect = (run: Run, text: string): boolean =>
  listWaivable(run).has(text) ||
  (text === "roles-changed" && run.status.is === "paused" && run.status.rule === text) ||
  Object.keys(run.trials).some((node) => isWaivedBy([text], node));

/** Lists the choices of an option that says what to do about a blocker of a node's stop. The list is empty for any other option. */
function listChoices({ phases }: Run, { options }: Definition, name: string): readonly string[] {
  const option = options[name];
  return option?.type === "choice" && phases.some(({ plan }) => plan.held?.option === name) ? option.of : [];
}
