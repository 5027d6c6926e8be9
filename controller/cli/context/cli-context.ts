/** What a command is declared with, and what it receives: the terminal, the common flags, and a session with the controller. */

import type { Command } from "commander";
import { StrictCommand } from "../../../shared/strict-command.ts";
import type { FleetSession } from "../client/session.ts";
import type { Question, RunOrJob } from "../output/run/run-or-job.ts";
import type { TextStyle } from "../output/text/style.ts";
import { EXIT } from "./exit-codes.ts";
import type { Settings } from "./settings.ts";
import type { Terminal } from "./terminal.ts";

/** Stands in for the person beside a manual or stepwise run. */
export interface Attendant {
  /** False: every question is answered with yes. */
  readonly asksFirst: boolean;
  findQuestion(state: RunOrJob): Question | undefined;
}

export interface CliContext {
  readonly terminal: Terminal;
  readonly settings: Settings;
  /** Replaces the usual hints under a run's progress (detach, pause, why) where they do not apply. */
  readonly hint?: string;
  /** Only in a rehearsal. */
  readonly attendant?: Attendant | undefined;
  /** Runs the command of a choice. A rehearsal has none here, because it asks by itself. */
  readonly runCommandLine?: RunCommandLine;
  /** Opens a session on first use. It is closed when the command returns. */
  fleet(): Promise<FleetSession>;
}

/** Runs a command and turns its result into the exit code. */
export type RunCommand = (command: Command, verb: (context: CliContext) => Promise<number>) => Promise<void>;

/** Builds the command's context, runs the command and returns its exit code. */
type Perform = (settings: Settings, command: (context: CliContext) => Promise<number>) => Promise<number>;

/** Runs one command line and returns its exit code. Given to commands that run others, which cannot import it. */
export type RunCommandLine = (words: readonly string[], terminal: Terminal, perform: Perform) => Promise<number>;

/** Every command of `muster`, at any depth. */
export class MusterCommand extends StrictCommand {
  readonly #run: RunCommand;

  constructor(name: string | undefined, run: RunCommand) {
    super(name);
    this.#run = run;
  }

  override createCommand(name?: string): MusterCommand {
    return new MusterCommand(name, this.#run);
  }

  /** Adds examples to the top of its help. */
  examples(lines: readonly (readonly [command: string, does: string])[]): this {
    const widest = Math.max(...lines.map(([typed]) => typed.length));
    const text = lines.map(([typed, does]) => `  ${typed.padEnd(widest)}  ${does}`).join("\n");
    return this.addHelpText("before", `Examples:\n${text}\n`);
  }

  /** `action` gets the context, the arguments and then the flags, and returns the exit code. */
  perform<Typed extends unknown[]>(action: (context: CliContext, ...typed: Typed) => Promise<number>): this {
    return this.action((...typed) => this.#run(this, (context) => action(context, ...(typed as Typed))));
  }
}

/** Until it is disposed of, Ctrl-C aborts its signal instead of ending the program. */
export function catchInterrupt(terminal: Terminal): AbortController & Disposable {
  const stop = new AbortController();
  return Object.assign(stop, { [Symbol.dispose]: terminal.onInterrupt(() => stop.abort()) });
}

/** Prints the result of a command on stdout: as one JSON document with `-o json`, otherwise as text. Returns the exit code of success. */
export function printResult(
  { terminal, settings }: Pick<CliContext, "terminal" | "settings">,
  document: object,
  render: (style: TextStyle) => string,
): number {
  terminal.out(settings.output === "json" ? JSON.stringify(document, null, 2) : render(terminal.style()));
  return EXIT.done;
}
