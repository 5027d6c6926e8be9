/** One problem, as the model finds it, and as the API shows it. Pure. */
import { sanitize } from "../../shared/parsers/sanitize.ts";
import type { Attention } from "../../shared/wire/generated/muster/controller/v1/Attention.ts";
import { PROBLEMS, type ProblemCode } from "./problems.ts";

export interface Problem {
  readonly code: ProblemCode;
  /** Tells several problems of one code and cluster apart. */
  readonly name?: string;
  /** The nodes, hosts or jobs that the problem is about. A problem grows when it gets a further subject. */
  readonly subjects?: readonly string[];
  readonly message: string;
  /** What the problem means for the database and its users. */
  readonly cost?: string;
  /** What to type next. Missing if that depends on the state of the whole cluster. */
  readonly command?: string;
  /** What a person does where no command of Muster helps. */
  readonly remedy?: string;
  /** Set if the problem is that a start without these nodes is refused. That start is then no advice. */
  readonly refusedWithout?: readonly string[];
}

/** Converts a problem to its form in the API. `cluster` is empty for a problem of Muster itself, or of the UPS. */
export function toAttention(problem: Problem, cluster = ""): Attention {
  const { code, name = "", subjects = [], message, cost = "", command = "", remedy } = problem;
  const byHand = { command, needs: "repair", risk: "", verb: "", clusters: [], options: null };
  return {
    cluster,
    reason: code,
    severity: PROBLEMS[code].severity,
    name,
    subjects: [...subjects],
    message: sanitize(message),
    cost: sanitize(cost),
    command,
    next: remedy ? { ...byHand, says: sanitize(remedy).replace(/\.$/, "") } : null,
    sinceMs: 0,
    mute: null,
  };
}
