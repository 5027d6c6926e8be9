/** A notice: one thing that people want to know of without looking. */
import { FLEET, type NoticeEvent } from "../../shared/config/notifications.ts";
import type { Result } from "../orders/results.ts";

/** critical wakes somebody; info is what somebody did on purpose. */
export type Severity = "critical" | "warning" | "info";

export interface Notice extends Partial<Result> {
  /** The same at every controller, and of nothing else: `bi-prod.4/paused/2`. */
  readonly id: string;
  readonly event: NoticeEvent;
  readonly cluster: string;
  /** Null if it is about the cluster itself. */
  readonly run: string | null;
  readonly severity: Severity;
  /** One line. */
  readonly title: string;
  /** What is the matter, or how it ended. */
  readonly text: string;
  /** What to type to learn more. */
  readonly command: string;
  /** Its page in the web console: `/runs/bi-prod.4`. */
  readonly page: string;
  /** Milliseconds since 1970. */
  readonly atMs: number;
  /** It was told before, and no longer holds. */
  readonly over: boolean;
}

/** Says of a notice that it no longer holds. What it said is known to its receiver, not here: another controller may have sent it. */
export function overNotice({ id, event, cluster }: Pick<Notice, "id" | "event" | "cluster">, atMs: number): Notice {
  return {
    ...{ id, event, cluster, run: null, severity: "info", atMs, over: true },
    title: `${cluster}: ${OVER[event]}`,
    text: "No action is needed any more.",
    command: `muster status ${cluster}`,
    page: `/clusters/${cluster}`,
    ...(cluster === FLEET && { title: `${id.slice(FLEET.length + 1)} is over`, command: "muster status", page: "/" }),
  };
}

const OVER: Readonly<Record<NoticeEvent, string>> = {
  "needs-person": "no longer needs a person",
  paused: "the paused run was resumed or ended",
  "approval-wanted": "the approval was given, or is no longer wanted",
  autostart: "no node waits for autostart any more",
  finished: "a run has finished",
};
