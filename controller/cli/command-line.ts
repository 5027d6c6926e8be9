/** Runs one command line and returns its exit code. Errors say what to type instead. */
import { type Command, CommanderError } from "commander";
import type { RunCommandLine } from "./context/cli-context.ts";
import { didYouMean } from "./context/did-you-mean.ts";
import { EXIT } from "./context/exit-codes.ts";
import { type Failure, failureOf, usage } from "./context/failure.ts";
import { readSettings } from "./context/settings.ts";
import type { Terminal } from "./context/terminal.ts";
import { createProgram } from "./program.ts";

export const runCommandLine: RunCommandLine = async (words, terminal, perform) => {
  let exit: number = EXIT.done;
  const program = createProgram(async (command, verb) => {
    exit = await perform(readSettings(command.optsWithGlobals(), terminal.env, command.name()), verb);
  }, runCommandLine);
  try {
    await program.parseAsync(words, { from: "user" });
    return exit;
  } catch (error) {
    const failure = error instanceof CommanderError ? afterCommander(error, program, words) : failureOf(error);
    return typeof failure === "number" ? failure : report(failure, words, terminal);
  }
};

/** Commander printed the help or the version, or found an error in the command line. */
function afterCommander(error: CommanderError, program: Command, words: readonly string[]): Failure | number {
  if (error.exitCode === 0) return EXIT.done;
  const text = error.message.replace(/^error: /, "").replace(/\.$/, "");
  let command = program;
  const path = ["muster"];
  for (const word of words) {
    const inner = command.commands.find((one) => [one.name(), ...one.aliases()].includes(word));
    if (inner) path.push(inner.name());
    command = inner ?? command;
    if (text === `unknown command '${word}'`) break;
  }
  if (error.code === "commander.help")
    return command === program
      ? EXIT.usage
      : usage("missing subcommand", `write one of: ${command.commands.map((one) => one.name()).join(", ")}`);
  const unknown = /^unknown (?:option|command) '(.*)'$/.exec(text)?.[1];
  const meant = unknown === undefined ? null : didYouMean(program, command, unknown);
  return usage(text, meant ?? `see: ${path.join(" ")} --help`);
}

function report({ exit, lines, document }: Failure, words: readonly string[], terminal: Terminal): number {
  if (wantsJson(words)) terminal.out(JSON.stringify(document, null, 2));
  for (const line of lines) terminal.err(line);
  return exit;
}

/** Reads the raw words, because the flags may be what is wrong. */
function wantsJson(words: readonly string[]): boolean {
  return words.some(
    (word, i) =>
      word === "-ojson" ||
      word === "--output=json" ||
      (word === "json" && (words[i - 1] === "-o" || words[i - 1] === "--output")),
  );
}
