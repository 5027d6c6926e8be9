/**
 * Most problems pass by themselves, such as an agent that restarts. A problem, or a further subject of it, counts only once it has lasted
 * for its delay in the table of problems, and until it has been gone as long.
 */
import { PROBLEMS } from "../../health/problems.ts";
import { type ProblemNotice, type Problems, problemNotices } from "./problem-notices.ts";

interface Presence {
  readonly isHere: boolean;
  /** Monotonic time since when it is here, or gone. */
  readonly changedAt: number;
  readonly counts: boolean;
}

interface Seen {
  readonly notice: ProblemNotice;
  readonly isMuted: boolean;
}

/** A problem as it was last seen. */
interface Followed extends Seen {
  readonly presence: Presence;
  readonly subjects: ReadonlyMap<string, Presence>;
}

export class LastingProblems {
  /** By the notice's id. */
  readonly #followed = new Map<string, Followed>();

  /** `now`: monotonic. Returns the problems that count and are not muted, each with the subjects that count. */
  update({ attention = [], muted = [] }: Problems, now: number): ProblemNotice[] {
    const seen = new Map<string, Seen>();
    // A muted problem goes on lasting, so that it is told as soon as its mute ends.
    for (const notice of problemNotices(muted)) seen.set(notice.id, { notice, isMuted: true });
    for (const notice of problemNotices(attention)) seen.set(notice.id, { notice, isMuted: false });
    for (const [id, last] of new Map<string, Seen>([...this.#followed, ...seen])) {
      const next = advanceProblem(this.#followed.get(id), last, seen.has(id), now);
      if (next) this.#followed.set(id, next);
      else this.#followed.delete(id);
    }
    return [...this.#followed.values()]
      .filter(({ presence, isMuted }) => presence.counts && !isMuted)
      .map(({ notice, subjects }) => ({
        ...notice,
        subjects: [...subjects].flatMap(([name, { counts }]) => (counts ? name : [])),
      }));
  }
}

function advanceProblem(before: Followed | undefined, last: Seen, isHere: boolean, now: number): Followed | null {
  const { notice, isMuted } = last;
  const { afterMs } = PROBLEMS[notice.code];
  const presence = advancePresence(before?.presence, isHere, now, afterMs);
  if (!presence) return null;
  let isNews = presence.counts && !before?.presence.counts;
  const present = new Set(isHere ? notice.subjects : []);
  const subjects = new Map<string, Presence>();
  for (const name of new Set([...(before?.subjects.keys() ?? []), ...present])) {
    const earlier = before?.subjects.get(name);
    const next = advancePresence(earlier, present.has(name), now, afterMs);
    if (next) subjects.set(name, next);
    if (next?.counts && !earlier?.counts) isNews = true;
  }
  // A notice names all present subjects, so those that have not lasted yet need none of their own.
  if (isNews) for (const [name, one] of subjects) if (one.isHere) subjects.set(name, { ...one, counts: true });
  return { notice, isMuted, presence, subjects };
}

/** Null once it has been gone for `afterMs`. */
function advancePresence(last: Presence | undefined, isHere: boolean, now: number, afterMs: number): Presence | null {
  const changedAt = last?.isHere === isHere ? last.changedAt : now;
  const hasLasted = now - changedAt >= afterMs;
  return hasLasted && !isHere ? null : { isHere, changedAt, counts: hasLasted || Boolean(last?.counts) };
}
