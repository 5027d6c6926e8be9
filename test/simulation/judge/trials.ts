/** With a canary or a soak, a bad change reaches no second node unless a named person has waived that. Reads what the hosts ran. */
import type { Stage } from "../stage.ts";

/** The nodes whose hosts have begun a command that takes them down, with repetitions. */
export function listTakenDown({ witness, model: { definition } }: Stage): string[] {
  return witness.starts.flatMap(({ id }) => {
    const [, , node = "", action = ""] = id.split("/");
    const { goal, takesDown } = definition.actions[action] ?? {};
    return goal === "stopped" || takesDown ? node : [];
  });
}

/** `allowed`: the nodes that had gone down when the fault could first be seen. Call it before any waiver or repair. */
export function judgeTrials(stage: Stage, allowed: readonly string[]): void {
  const others = new Set(listTakenDown(stage).filter((node) => !allowed.includes(node)));
  if (others.size > 0) stage.witness.fault(`trial: the bad change on ${allowed} has reached ${[...others]}`);
}
