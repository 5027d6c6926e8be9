/** Whether a request is a run or a job. The command line and the console choose their call by it, and the controller refuses the wrong one. */

import type { HostAction } from "./config/patching.ts";
import { isVerbAmong, type Verb } from "./verbs.ts";

export type JobNeed = "hosts" | "power" | "deadline" | "window" | "clusters";

interface Asked {
  readonly verb: Verb;
  /** Left out: exactly one. */
  readonly clusters?: readonly string[];
  readonly powerOff?: boolean | undefined;
  readonly powerOn?: boolean | undefined;
  readonly keepOn?: readonly string[] | undefined;
  readonly hasDeadline?: boolean;
  readonly inWindow?: boolean | undefined;
  readonly at?: string | undefined;
}

/** Whatever else a definition calls a procedure may take something down. */
export const isDisruptive = (verb: Verb | "power-on" | HostAction): boolean =>
  !isVerbAmong(verb, ["start", "return", "power-on", "download"]);

/** Why only a job can do it; null if a run can. */
export function findJobNeed({
  verb,
  clusters,
  powerOff,
  powerOn,
  keepOn,
  hasDeadline,
  inWindow,
  at,
}: Asked): JobNeed | null {
  if (powerOff || powerOn || keepOn?.length) return "power";
  if (hasDeadline) return "deadline";
  if ((inWindow || at) && isDisruptive(verb)) return "window";
  if (isVerbAmong(verb, ["drain", "return", "patch"])) return "hosts";
  return clusters && clusters.length !== 1 ? "clusters" : null;
}
