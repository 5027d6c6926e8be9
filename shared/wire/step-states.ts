/** What the states of a run's steps mean for counts on the screens. */

/** Whether the node was seen in the phase's target state. One that was skipped or left out never is. */
export const isVerified = ({ state }: { readonly state: string }): boolean => state === "seen" || state === "already";
