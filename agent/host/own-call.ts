/** Makes a `muster-agent call` inside the running agent, if its product says that it needs no process of its own. */
import { basename } from "node:path";
import { programs } from "../../shared/products/bundled-programs.ts";
import type { RawOutput } from "../../shared/state/observation.ts";
import { describeError } from "../../shared/text.ts";
import { createProgramHost } from "./program-host.ts";

/** Yields what the process would have, and never rejects. `user`: null for the agent's own. */
type OwnCall = (user: string | null, signal: AbortSignal) => Promise<RawOutput>;

/** Null for any command that must be started. */
export async function findOwnCall([
  file = "",
  verb,
  product = "",
  ...args
]: readonly string[]): Promise<OwnCall | null> {
  if (basename(file) !== "muster-agent" || verb !== "call" || !Object.hasOwn(programs, product)) return null;
  // After an upgrade of the package, only a new process can load the code.
  const program = await programs[product]?.().catch(() => undefined);
  if (!program?.runsInAgent?.(args)) return null;
  return async (user, signal) => {
    try {
      const result = await program.run(args, createProgramHost(user, signal));
      return { exit: 0, stdout: result === undefined ? "" : `${JSON.stringify(result)}\n`, stderr: "" };
    } catch (error) {
      return { exit: 1, stdout: "", stderr: `${describeError(error)}\n` };
    }
  };
}
