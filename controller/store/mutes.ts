/** Mutes: a person silences a known problem for a stated time. A mute covers the problem only as large as it was. Pure. */

/** What tells one problem from another in a cluster, and how large it is. */
export interface ProblemExtent {
  readonly reason: string;
  readonly name: string;
  readonly subjects: readonly string[];
}

export interface Mute extends ProblemExtent {
  readonly who: string;
  readonly why: string;
  /** Milliseconds since 1970. */
  readonly atMs: number;
  readonly untilMs: number;
}

/** The events of CLUSTER.mutes. An earlier version of Muster ignores them, and so notifies of every problem. */
export type MuteEvent = {
  readonly ignorable: true;
  readonly atMs: number;
  readonly who: string;
  readonly why: string;
} & (
  | { readonly type: "problems-muted"; readonly untilMs: number; readonly problems: readonly ProblemExtent[] }
  | { readonly type: "mutes-ended"; readonly problems: readonly Omit<ProblemExtent, "subjects">[] }
);

export const isSameProblem = (a: Omit<ProblemExtent, "subjects">, b: Omit<ProblemExtent, "subjects">): boolean =>
  a.reason === b.reason && a.name === b.name;

export function applyMuteEvent(known: readonly Mute[], event: MuteEvent): readonly Mute[] {
  const { who, why, atMs } = event;
  const others = known.filter((mute) => mute.untilMs > atMs && !event.problems.some((one) => isSameProblem(one, mute)));
  if (event.type === "mutes-ended") return others;
  return [...others, ...event.problems.map((problem) => ({ ...problem, who, why, atMs, untilMs: event.untilMs }))];
}

/**
 * Whether the muted problem has gained a subject. `problems` has all problems of the cluster; several of them may be the same problem, as
 * on two hosts.
 */
export function hasGrown(mute: Mute, problems: readonly ProblemExtent[]): boolean {
  const known = new Set(mute.subjects);
  return problems.some((one) => isSameProblem(one, mute) && one.subjects.some((subject) => !known.has(subject)));
}

/** Finds the mute that silences a problem now. `problems` has all problems of the cluster. */
export const findMute = (
  mutes: readonly Mute[],
  problem: ProblemExtent,
  problems: readonly ProblemExtent[],
  wallMs: number,
): Mute | undefined =>
  mutes.find((mute) => isSameProblem(mute, problem) && wallMs < mute.untilMs && !hasGrown(mute, problems));

/** One entry for each problem, with the subjects of all its parts. */
export function mergeExtents(problems: readonly ProblemExtent[]): ProblemExtent[] {
  const groups = Map.groupBy(problems, ({ reason, name }) => `${reason}/${name}`);
  return [...groups.values()].flatMap(([first, ...others]) => {
    if (!first) return [];
    const subjects = [...new Set([first, ...others].flatMap((one) => one.subjects))];
    return { reason: first.reason, name: first.name, subjects };
  });
}
