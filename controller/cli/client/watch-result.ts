/** The last lines about what was watched: its verdict, its pause with the options, or how to watch it again. */
import type { CliContext } from "../context/cli-context.ts";
import { EXIT, exitOf } from "../context/exit-codes.ts";
import type { RunOrOrder } from "../output/run/run-or-order.ts";
import { kindOf } from "./states.ts";

export interface WatchResult {
  /** As the user gave it. */
  readonly name: string;
  /** The last known state, null if there was none. */
  readonly last: RunOrOrder | null;
  readonly detached: boolean;
  /** More keys for `-o json`. */
  readonly also?: object | undefined;
}

export function reportResult({ terminal, settings }: CliContext, { name, last, detached, also }: WatchResult): number {
  const exit = detached || !last ? EXIT.detached : (exitOf(last.state) ?? EXIT.detached);
  if (settings.output === "json") {
    const document = { ...(last?.document ?? { [kindOf(name)]: name, state: "unknown", verdict: "" }), ...also };
    terminal.out(JSON.stringify(exit === EXIT.detached ? { ...document, detached: true } : document, null, 2));
  } else if (exit === EXIT.detached || !last) {
    terminal.out(`Detached: the ${kindOf(name)} continues. Watch it: muster watch ${last?.id ?? name}`);
  } else {
    const text = last.outcome(terminal.redraws, terminal.clock.wall(), terminal.style());
    if (text !== null) terminal.out(text);
  }
  return exit;
}
