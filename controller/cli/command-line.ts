/** Runs one command line and returns its exit code. Errors say what to type instead. */
import { type Command, CommanderError } from "commander";
import { type ErrorCode, InputError, MusterError, type Problem } from "../../shared/errors.ts";
import { sanitize } from "../../shared/parsers/sanitize.ts";
import type { RunCommandLine } from "./context/cli-context.ts";
import { escapeOutput } from "./context/escape-output.ts";
import { EXIT, UsageError } from "./context/exit-codes.ts";
import { readSettings } from "./context/settings.ts";
import type { Terminal } from "./context/terminal.ts";
import { createProgram } from "./program.ts";
import { suggestCommand } from "./suggest-command.ts";

export const runCommandLine: RunCommandLine = async (words, terminal, perform) => {
  let exit: number = EXIT.done;
  const program = createProgram(async (command, verb) => {
    const settings = readSettings(command.optsWithGlobals(), terminal.env, command.name());
    exit = await perform(settings, (context) =>
      verb({
        ...context,
        terminal: escapeOutput(settings.output === "wide" ? widen(context.terminal) : context.terminal),
      }),
    );
  }, runCommandLine);
  try {
    await program.parseAsync(words, { from: "user" });
    return exit;
  } catch (error) {
    const failure = error instanceof CommanderError ? afterCommander(error, program, words) : failureOf(error);
    return typeof failure === "number" ? failure : report(failure, words, escapeOutput(terminal));
  }
};

const widen = (terminal: Terminal): Terminal => ({ ...terminal, style: () => ({ ...terminal.style(), isWide: true }) });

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

/** `typed`: a command's name, or a flag with its hyphens. `command`: the command that got it. */
const didYouMean = (program: Command, command: Command, typed: string): string | null =>
  typed.startsWith("-")
    ? suggestCommand(typed, flagsOf([command, program]))
    : suggestCommand(typed, namesOf(command), command === program ? "" : command.name());

const flagsOf = (commands: readonly Command[]) => [
  "--help",
  ...commands.flatMap(({ options }) => options.flatMap(({ long, hidden }) => (long && !hidden ? [long] : []))),
];

const namesOf = ({ commands }: Command) => commands.flatMap((command) => [command.name(), ...command.aliases()]);

// Turns an error into messages, a JSON document and an exit code.

interface Failure {
  readonly exit: number;
  /** Lines for stderr. */
  readonly lines: readonly string[];
  /** The document on stdout with -o json. */
  readonly document: unknown;
}

function failureOf(error: unknown): Failure {
  if (error instanceof InputError) return badInput(error.problems);
  if (error instanceof UsageError) return usage(error.message, error.fix);
  if (error instanceof MusterError) {
    const { code, message, remedy } = error;
    const lines = [`${SPEAKS_FOR_ITSELF.has(code) ? "" : "muster: "}${sanitize(message)}`, `  ${remedy}`];
    return { exit: exitOf(error), lines, document: { error: { code, message, fix: remedy } } };
  }
  const message = error instanceof Error ? (error.stack ?? error.message) : String(error);
  const fix = "This is a bug in Muster: report it.";
  return {
    exit: EXIT.ended,
    lines: [`muster: ${message}`, `  ${fix}`],
    document: { error: { code: "internal", message, fix } },
  };
}

/** Somebody else is working there, which is no error: the message itself names who or what. */
const SPEAKS_FOR_ITSELF: ReadonlySet<ErrorCode> = new Set(["run-open", "in-order"]);

/** In place of a file's name. */
const COMMAND_LINE = "(command line)";

function usage(message: string, fix: string): Failure {
  const problem = { file: COMMAND_LINE, line: 0, message, fix };
  return { exit: EXIT.usage, lines: [`muster: ${message}`, `  ${fix}`], document: { errors: [problem] } };
}

function badInput(problems: readonly Problem[]): Failure {
  const lines = problems.map(({ file, line, message, fix }) =>
    sanitize(`${file === COMMAND_LINE ? "muster" : `${file}:${line}`}: ${message} — ${fix}`),
  );
  const errors = problems.map(({ file, line, message, fix }) => ({ file, line, message, fix }));
  return { exit: EXIT.usage, lines, document: { errors } };
}

function exitOf({ code }: MusterError): number {
  switch (code) {
    case "bad-input":
    case "not-found":
    case "no-table":
      return EXIT.usage;
    case "controller-away":
    case "not-leader":
    case "bus-away":
    case "journal-unwritable":
    case "not-delivered":
      return EXIT.unreachable;
    case "internal":
      return EXIT.ended;
    default:
      return EXIT.refused;
  }
}
