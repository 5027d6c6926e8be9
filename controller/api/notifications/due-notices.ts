/** Compares what holds now with what a receiver was told. Pure. */
import { FLEET, type NoticeEvent } from "../../../shared/config/notifications.ts";
import { listSome } from "../../health/cluster-view.ts";
import type { Delivery } from "./deliveries.ts";
import type { Notice } from "./notice.ts";
import { titleProblem } from "./problem-notices.ts";

export interface Situation {
  /** All that holds now. */
  readonly notices: readonly Notice[];
  /** By topic: the notice that closes those of a muted problem. */
  readonly mutes: ReadonlyMap<string, Notice>;
  /** Every node was checked since the takeover, so a problem that is missing is over. */
  readonly isSettled: boolean;
  readonly wallMs: number;
}

/** Right after a takeover nothing is observed yet, so these only seem to be over. */
const FROM_OBSERVATIONS: readonly NoticeEvent[] = ["needs-person", "autostart"];

/** Between a problem's id and the number of a further notice about it. A pager ignores a notice with an id that is still open. */
const FURTHER = "/+";

const findFirstId = (id: string): string => id.split(FURTHER)[0] ?? id;

/** What a mute applies to: a problem, all pauses of a job, or an approval. */
const findTopic = ({ id, event }: Delivery): string =>
  event === "paused" || event === "approval-wanted" ? id.slice(0, id.lastIndexOf("/")) : findFirstId(id);

/** The notices that are new to the receiver, and a further one for each problem that has gained subjects. */
export function listFresh({ notices, mutes }: Situation, open: readonly Delivery[]): Notice[] {
  const sent = Map.groupBy(open, ({ id }) => findFirstId(id));
  return notices.flatMap((notice): Notice[] => {
    if (mutes.has(findTopic(notice))) return [];
    const earlier = sent.get(notice.id) ?? [];
    const first = earlier.find(({ id }) => id === notice.id);
    if (!first) return [notice];
    const told = new Set(earlier.flatMap(({ subjects = [] }) => subjects));
    const gained = first.subjects ? (notice.subjects ?? []).filter((subject) => !told.has(subject)) : [];
    if (gained.length === 0) return [];
    let number = 1;
    while (earlier.some(({ id }) => id === `${notice.id}${FURTHER}${number}`)) number += 1;
    const title = `${notice.title}; now also ${listSome(gained)}`;
    return [{ ...notice, id: `${notice.id}${FURTHER}${number}`, subjects: gained, title }];
  });
}

interface Changes {
  /** The notices that close earlier ones. */
  readonly closing: Notice[];
  /** Deliveries with the subjects that they now stand for, so that one which has recovered is news when it fails again. */
  readonly amended: (readonly [before: Delivery, after: Delivery])[];
}

export function listChanges({ notices, mutes, isSettled, wallMs }: Situation, open: readonly Delivery[]): Changes {
  const current = new Map(notices.map((notice) => [notice.id, notice]));
  const changes: Changes = { closing: [], amended: [] };
  for (const delivery of open.filter(({ event }) => event !== "finished")) {
    const mute = mutes.get(findTopic(delivery));
    if (mute) changes.closing.push({ ...mute, ...delivery });
    if (mute || (!isSettled && FROM_OBSERVATIONS.includes(delivery.event))) continue;
    const notice = current.get(findFirstId(delivery.id));
    const present = new Set(notice?.subjects);
    // Earlier versions of Muster recorded no subjects.
    const subjects = delivery.subjects?.filter((subject) => present.has(subject)) ?? notice?.subjects;
    if (!notice || (delivery.id !== notice.id && subjects?.length === 0))
      changes.closing.push(overNotice(delivery, wallMs));
    else if (subjects && subjects.length !== delivery.subjects?.length)
      changes.amended.push([delivery, { ...delivery, subjects }]);
  }
  return changes;
}

/** Says of a notice that it no longer holds. What it said is known to its receiver, not here: another controller may have sent it. */
function overNotice(delivery: Delivery, atMs: number): Notice {
  const { id, event, cluster, subjects = [] } = delivery;
  const firstId = findFirstId(id);
  const part = id === firstId ? "" : ` for ${listSome(subjects)}`;
  return {
    ...{ ...delivery, run: null, severity: "info", atMs, over: true },
    title: event === "needs-person" ? `Resolved${part}: ${titleProblem(firstId)}` : `${cluster}: ${OVER[event]}`,
    text: "No action is needed for this any more.",
    command: cluster === FLEET ? "muster status" : `muster status ${cluster}`,
    page: cluster === FLEET ? "/" : `/clusters/${cluster}`,
  };
}

const OVER: Readonly<Record<Exclude<NoticeEvent, "needs-person">, string>> = {
  paused: "the paused run was resumed or ended",
  "approval-wanted": "the approval was given, or is no longer wanted",
  autostart: "no node waits for autostart any more",
  finished: "a run has finished",
};
