/**
 * `node main.ts --config FILE.json [--until-stdin-ends]`: one simulated cluster as a process.
 * Prints one line of JSON when it is ready. Ends on SIGTERM or SIGINT and, with the flag, when its standard input ends, so that it does not
 * outlive its parent.
 */
import { parseArgs } from "node:util";
import { readDocumentFile } from "../../../shared/document/read.ts";
import { InputError } from "../../../shared/errors.ts";
import { describeError } from "../../../shared/text.ts";
import type { AnyConfig } from "./config.ts";
import { readyLine, startShell } from "./shell.ts";
import type { AnyEffect, Simulator } from "./simulator.ts";
import type { AnyWorld } from "./world/state.ts";

/** Sets the exit code: 2 on a bad configuration, 1 on any other failure. */
export async function runMain<W extends AnyWorld, C extends AnyConfig, X extends AnyEffect>(
  simulator: Simulator<W, C, X>,
): Promise<void> {
  const stopping = new AbortController();
  for (const name of ["SIGTERM", "SIGINT", "SIGHUP"] as const) process.on(name, () => stopping.abort());
  try {
    const { values } = parseArgs({
      options: { config: { type: "string" }, "until-stdin-ends": { type: "boolean", default: false } },
    });
    const file = values.config;
    if (file === undefined)
      throw new InputError([{ file: "(command line)", line: 0, message: "no --config", fix: "name a JSON file" }]);
    const config = readDocumentFile(file, simulator.schema).value;
    if (values["until-stdin-ends"]) process.stdin.on("end", () => stopping.abort()).resume();
    const world = await startShell(simulator, config, stopping);
    process.stdout.write(`${JSON.stringify(readyLine(config))}\n`);
    if (!stopping.signal.aborted) await new Promise((resolve) => stopping.signal.addEventListener("abort", resolve));
    await world.stop();
    process.stdin.destroy();
  } catch (error) {
    if (stopping.signal.aborted) return;
    process.stderr.write(`${describeError(error)}\n`);
    process.exitCode = error instanceof InputError ? 2 : 1;
  }
}
