/** Ages on the wire: whole milliseconds, and -1 for none. */

export const NO_AGE = -1;

/** `speed`: of the clock that measured it. On the wire every age is in real time, also in a rehearsal. */
export const wireAge = (ms: number | null, speed = 1): number =>
  ms === null ? NO_AGE : Math.max(0, Math.round(ms / speed));
