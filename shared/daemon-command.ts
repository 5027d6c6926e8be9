/**
 * The command line of a daemon: `--config FILE`, `--check`, `--version`, `--help`, and its error messages.
 */
import type { Command } from "commander";
import { MusterError } from "./errors.ts";
import { StrictCommand } from "./strict-command.ts";
import { BUILD } from "./version.ts";

/** Bad usage or bad input, as for every command of Muster. */
const EXIT_BAD_INPUT = 2;

export function daemonCommand(name: string, description: string, defaultConfig: string): Command {
  return new StrictCommand(name)
    .description(description)
    .version(BUILD)
    .option("--config <file>", `configuration (default: ${defaultConfig})`)
    .option("--check", "only check the configuration, as before installing another")
    .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : EXIT_BAD_INPUT));
}

/** Prints a catalogue error as one line with its remedy, and any other error with its stack. */
export function guarded<Arguments extends unknown[]>(name: string, work: (...given: Arguments) => Promise<void>) {
  return async (...given: Arguments) => {
    try {
      await work(...given);
    } catch (error) {
      if (!(error instanceof MusterError)) throw error;
      console.error(`${name}: ${error.message}\n${error.remedy}`);
      process.exit(error.code === "bad-input" ? EXIT_BAD_INPUT : 1);
    }
  };
}
