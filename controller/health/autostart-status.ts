/** What the status and the alarms know of autostart. Pure. */
import { isCausedBy } from "../cluster/run/model/pause-reasons.ts";
import type { Run } from "../cluster/run/model/run.ts";

export interface AutostartStatus {
  /** `ready`: no node waits for a start. `blocked`: autostart needs a person, but still goes on when the situation changes. */
  readonly state: "ready" | "starting" | "waiting" | "blocked";
  readonly sentence: string;
  /** The nodes that Muster is to bring back. */
  readonly due: readonly string[];
  /** How many nodes autostart would start after a reboot. */
  readonly watched: number;
  /** What a person types to see the choices. Empty if the next step for the cluster says enough. */
  readonly command: string;
  /** Whether autostart waits for something that may never come. */
  readonly isStuck: boolean;

  /** Set if autostart waits for the end of a person's run or job, which may take hours. */
  readonly waitsForPerson?: true;
  /** Set if the start is refused only because agents answer no call. A person's start would be refused too, or come second. */
  readonly waitsForAgents?: true;
  /** Set if the planner has refused the start: the nodes that this start leaves out. */
  readonly refusedWithout?: readonly string[];
}

/** An autostart run that pauses later than this after it began is reported even if another try follows: people have waited long enough. */
export const QUIET_FOR_MS = 120_000;

/** Whether a run is autostart's own, and its pause needs no person yet: Muster goes on by itself. */
export const isLeftToAutostart = (
  run: Pick<Run, "approval" | "status" | "startedAtMs"> | undefined,
  decision: AutostartStatus | null,
): boolean =>
  run?.approval?.is === "autostart" &&
  run.status.is === "paused" &&
  !isCausedBy(run.status, "person") &&
  run.status.atMs - run.startedAtMs < QUIET_FOR_MS &&
  (decision?.state === "starting" || decision?.state === "waiting");
