/**
 * Suggests what to type instead of an unknown command or flag: the nearest spelling, or the equivalent of another
 * tool's name.
 */
import type { Command } from "commander";
import { nearest } from "../../../shared/document/nearest.ts";

/** Names from other tools. */
const ELSEWHERE: Readonly<Record<string, string>> = {
  cancel: "muster abort RUN",
  continue: "muster resume RUN",
  down: "muster stop CLUSTER",
  drain: "muster quiesce CLUSTER NODE",
  history: "muster runs, then muster log RUN",
  list: "muster status, or muster clusters",
  logs: "muster log RUN",
  ls: "muster status, or muster clusters",
  nodes: "muster status CLUSTER",
  ps: "muster status",
  reboot: "muster roll CLUSTER --with reboot",
  shutdown: "muster stop CLUSTER",
  simulate: "muster rehearse VERB -f FILE",
  up: "muster start CLUSTER",
  validate: "muster check FILE",
  "--dry-run": "muster plan VERB CLUSTER, which executes nothing",
  "--follow": "muster watch RUN",
  "--force": "--override RULE, for the rule that refuses",
  "--json": "-o json",
  "--quiet": "-o json",
};

/**
 * Null if nothing is close. `typed`: a command's name, or a flag with its hyphens. `command`: the command that got the
 * flag.
 */
export function didYouMean(program: Command, command: Command, typed: string): string | null {
  const known = typed.startsWith("-") ? flagsOf([command, program]) : namesOf(command);
  const near = nearest(typed, [
    ...known,
    ...(command === program || typed.startsWith("-") ? Object.keys(ELSEWHERE) : []),
  ]);
  const words = near.map((name) => (known.includes(name) ? name : (ELSEWHERE[name] ?? name)));
  return words.length > 0 ? `did you mean ${words.join(", or ")}?` : null;
}

const flagsOf = (commands: readonly Command[]) => [
  "--help",
  ...commands.flatMap(({ options }) => options.flatMap(({ long, hidden }) => (long && !hidden ? [long] : []))),
];

const namesOf = ({ commands }: Command) => commands.flatMap((command) => [command.name(), ...command.aliases()]);
