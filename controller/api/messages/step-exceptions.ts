/** A run without its plain steps: a run of a thousand nodes has only as much to say as there is to look at. */
import type { RunInput as RunMessage } from "../../../shared/wire/generated/muster/controller/v1/Run.ts";
import type { RunPhaseInput } from "../../../shared/wire/generated/muster/controller/v1/RunPhase.ts";
import type { RunStepInput } from "../../../shared/wire/generated/muster/controller/v1/RunStep.ts";

/** As many as somebody looks through. */
const MOST_STEPS = 20;
/** There is nothing to look at in these. */
const PLAIN: ReadonlySet<string> = new Set(["ahead", "already", "seen"]);

export const onlyExceptions = (run: RunMessage): RunMessage => ({
  ...run,
  phases: (run.phases ?? []).map(exceptional),
});

function exceptional(phase: RunPhaseInput): RunPhaseInput {
  const steps = phase.steps ?? [];
  const states = Map.groupBy(steps, ({ state = "" }) => state);
  return {
    ...phase,
    counts: Object.fromEntries([...states].map(([state, { length }]) => [state, length])),
    steps: steps
      .filter(({ state = "" }) => !PLAIN.has(state))
      .toSorted((a, b) => concern(a) - concern(b))
      .slice(0, MOST_STEPS),
  };
}

/** Lower: more likely what somebody looks for. */
function concern({ state, outcome }: RunStepInput): number {
  if (state === "ended") return outcome === "exited 0" ? 1 : 0;
  return state === "skipped" || state === "without" ? 3 : 2;
}
