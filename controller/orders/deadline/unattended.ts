/** What an unattended order does in a person's place. It never retries a command, skips a node or declares a host dead. Pure. */
import { currentPhase, type Run, type Step } from "../../run/model/run.ts";

/** A pause is checked again after this time. */
const RESUME_AFTER_MS = 10_000;
/** Runs of one step. */
const MOST_RUNS = 3;

interface PauseContext {
  /** How many runs the step has had, with this one. */
  readonly runs: number;
  /** Nodes, and phases, that a new plan would leave out. */
  readonly silent: readonly string[];
  readonly dropped: readonly string[];
  readonly wallMs: number;
}

/** A new plan would repeat a command whose goal was not seen, or that has none. While there is one, the run only checks again. */
export function answerPause(run: Run, { runs, silent, dropped, wallMs }: PauseContext): "replan" | "resume" | null {
  if (run.life.is !== "paused" || run.life.rule === "asked") return null;
  const wouldRepeat = run.phases.some(({ plan, steps }) => {
    const isUnproven = (step: Step) =>
      step.is === "ended" || (plan.until === null && step.is === "seen" && step.command !== null);
    return (
      !dropped.includes(plan.name) && [...steps].some(([node, step]) => isUnproven(step) && !silent.includes(node))
    );
  });
  if (currentPhase(run) && run.open.size === 0 && !wouldRepeat && runs < MOST_RUNS) return "replan";
  // Which copy starts first is a person's decision.
  if (run.life.rule === "roles-changed" && run.plan.verb !== "stop") return null;
  return Math.abs(wallMs - run.life.atMs) >= RESUME_AFTER_MS * run.pauses ? "resume" : null;
}

/** Whether a run that occupies a cluster is aborted. `isUnattended`: it belongs to an unattended order too. */
export function mustYield({ life, plan }: Run, verb: string, isUnattended: boolean): boolean {
  // An unattended stop lets a person's stop go on, and the loss of power then pauses that.
  if (life.is === "paused") return verb === "stop" || ((isUnattended || plan.verb === "stop") && life.rule !== "asked");
  return life.is === "running" && verb === "stop" && plan.verb !== "stop";
}
