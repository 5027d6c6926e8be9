/** The order in which the terminal and the console offer the choices of a paused run. */

interface Offered {
  readonly asks: string;
  readonly risks?: readonly string[];
}

/** Moves the first choice that adds no risk of its own to the front. An abort never adds one. */
export function recommendFirst<Pause extends { readonly choices: readonly Offered[] }>(pause: Pause): Pause {
  const { choices } = pause;
  // The controller puts a retry first only where nothing else can work.
  const isRetryFirst = choices.find(({ asks }) => asks)?.asks === "retry";
  if (isRetryFirst) return pause;
  const unavoidable = choices.find(({ asks }) => asks === "abort")?.risks ?? [];
  const safest = choices.find(
    ({ asks, risks = [] }) =>
      asks !== "skip" && asks !== "host-dead" && risks.every((risk) => unavoidable.includes(risk)),
  );
  return safest ? { ...pause, choices: [safest, ...choices.filter((choice) => choice !== safest)] } : pause;
}
