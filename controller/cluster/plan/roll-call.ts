/**
 * The roll call: before anything is changed, every agent must answer, have the same definition, and be allowed to run
 * its commands.
 */
import type { ConditionDefinition, Definition } from "../../../shared/definition/schema.ts";

/** Phases with this action change nothing and use the condition below. */
export const ROLL_CALL_ACTION = "check-roll-call";

export const rollCallCondition: ConditionDefinition = {
  says: "every agent answers, has this definition and may run the commands",
  all: [
    {
      that: "roll_call.digest == node.digest",
      says: '"its agent has the same product definition as the controller"',
      else: '"its agent has another definition of the product (" + roll_call.digest + ") than the controller (" + node.digest + ")"',
    },
    {
      that: "node.actions.all(a, a in roll_call.actions && roll_call.actions[a].ok)",
      says: 'size(node.actions) > 0 ? "it can run " + node.actions.join(", ") : ""',
      else: 'node.actions.filter(a, !(a in roll_call.actions && roll_call.actions[a].ok)).map(a, a in roll_call.actions ? a + ": " + roll_call.actions[a].reason : a + ": unknown to the agent").join("; ")',
    },
  ],
  hopeless: [],
  blocked: [],
  steady: { for: 0, looks: 1 },
};

/** The fields of `node` that `rollCallCondition` reads. */
export function rollCallAbout(definition: Definition, actions: readonly string[]): Readonly<Record<string, unknown>> {
  return { digest: definition.digest, actions: actions.filter((name) => !definition.actions[name]?.optional) };
}
