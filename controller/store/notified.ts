/**
 * What the receivers of notifications were told about a cluster, folded from CLUSTER.notified. With it, the next leader sends what the one
 * before had not sent, and repeats nothing that was acknowledged. Pure.
 */
import type { NoticeEvent } from "../../shared/config/notifications.ts";

export interface NotifiedEvent {
  readonly type: "notified";
  /** Earlier versions of Muster continue without it. */
  readonly ignorable: true;
  readonly atMs: number;
  /** The receiver's name in the configuration. */
  readonly receiver: string;
  /** The id of the notice, such as `bi-prod.4/ended`. */
  readonly notice: string;
  readonly event: NoticeEvent;
  /** The receiver was told that the subject of the notice is over. */
  readonly over: boolean;
}

export interface Notified {
  readonly receiver: string;
  readonly notice: string;
  readonly event: NoticeEvent;
  readonly atMs: number;
}

/** A notice is remembered for a week. What still needs a person after that is sent again. */
const REMEMBERED_MS = 7 * 24 * 3_600_000;

export function applyNotified(known: readonly Notified[], event: NotifiedEvent): readonly Notified[] {
  const { receiver, notice, event: about, atMs, over } = event;
  const others = known.filter(
    (one) => (one.receiver !== receiver || one.notice !== notice) && atMs - one.atMs < REMEMBERED_MS,
  );
  return over ? others : [...others, { receiver, notice, event: about, atMs }];
}
