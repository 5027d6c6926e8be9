/** What the status and the alarms know of autostart. Pure. */
import { isCausedBy } from "../cluster/run/model/pause-reasons.ts";
import type { Run } from "../cluster/run/model/run.ts";

export interface AutostartStatus {
  /** `ready`: no node waits for a start. `blocked`: it needs a person, and still goes on when the situation changes. */
  readonly state: "ready" | "starting" | "waiting" | "blocked";
  readonly sentence: string;
  /** The nodes that Muster is to bring back. */
  readonly due: readonly string[];
  /** How many nodes it would start after a reboot. */
  readonly watched: number;
  /** What a person types to see the choices. Empty if the next step for the cluster says enough. */
  readonly command: string;
  /** Whether it waits for something that may never come. */
  readonly isStuck: boolean;

  /** It waits for the end of a person's run or job, which may take hours. */
  readonly waitsForPerson?: true;
  /** Its start is refused only for agents that answer no call. A person's start would be refused too, or come second. */
  readonly waitsForAgents?: true;
}

/** A run that pauses later than this has kept people waiting long enough, even if another try follows. */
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
