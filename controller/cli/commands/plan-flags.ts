/** Flags that set the options of plans and runs. */
import { type Command, InvalidArgumentError, Option } from "commander";
import { PROCEDURES, type Procedure } from "../../../shared/definition/procedures.ts";
import { DURATION_FIX, readDuration } from "../../../shared/duration-text.ts";
import {
  dropUnset,
  isCommaList,
  OPTION_ROWS,
  type OptionValues,
  type PlanOption,
} from "../../../shared/plan-options.ts";
import { capitalize } from "../../../shared/text.ts";
import { isHonoured } from "../../../shared/verbs.ts";
import type { PlanOptions } from "../../cluster/plan/plan-types.ts";
import { UsageError } from "../context/exit-codes.ts";
import { suggestCommand } from "../suggest-command.ts";
import { parseStartTime } from "./parse-start-time.ts";

export interface PlanFlags extends Partial<Omit<OptionValues, "overrides" | "withinSeconds">> {
  readonly override?: readonly string[];
  /** Milliseconds. */
  readonly within?: number;
  readonly set?: readonly string[];
  readonly graceful?: boolean;
  readonly snapshot?: boolean;
  readonly holdAutostart?: boolean;
  readonly onHeld?: string;
  readonly with?: string;
}

const STOPS: readonly Procedure[] = ["stop", "restart"];
const QUIESCES: readonly Procedure[] = ["stop", "restart", "roll", "quiesce"];

/**
 * `verb`: help and completion show only the flags that have an effect there. All are accepted, because scripts may pass
 * them anyway.
 */
export function addPlanFlags(command: Command, verb?: Procedure | "patch"): Command {
  const hasEffect = (verbs?: readonly string[]) => verb === undefined || (verbs?.includes(verb) ?? true);
  const only = (verbs: readonly string[] | undefined, option: Option) =>
    command.addOption(option.hideHelp(!hasEffect(verbs)));
  for (const [name, option] of OPTION_ROWS) {
    const isShown = verb === undefined || isHonoured(name, verb);
    if (option.help && (isShown || !option.isExclusive)) command.addOption(buildFlag(option).hideHelp(!isShown));
  }
  // Commander would let the last of the two win.
  const given = new Set<string>();
  for (const flag of ["canary", "no-canary"])
    command.on(`option:${flag}`, () => {
      if (given.add(flag).size > 1) throw new UsageError("both --canary and --no-canary", "give one of them");
    });
  only(STOPS, new Option("--graceful", "stop: let running work finish first, if supported"));
  only(STOPS, new Option("--no-snapshot", "stop: skip the snapshot, if the product takes one"));
  only(STOPS, new Option("--hold-autostart", "stop: disable the product's start at boot until the next start"));
  only(
    QUIESCES,
    new Option("--on-held <how>", "what to do when running work blocks a node's stop").choices([
      "wait",
      "cancel",
      "kill",
    ]),
  );
  only(["roll"], new Option("--with <what>", "roll: reboot each host while its node is down (reboot)"));
  return command.option("--set <name=value>", "an option of the product for this run alone; repeatable", listed);
}

function buildFlag(option: PlanOption): Option {
  const { kind, flag = "", help, choices } = option;
  const built = new Option(flag, help);
  if (choices) return built.choices(choices);
  if (kind === "count") return built.argParser(flag.endsWith("<duration>") ? parseDeadline : parseCount);
  if (flag.startsWith("--at ")) return built.argParser((text) => parseStartTime(text));
  if (/<(task|run)>$/.test(flag)) return built.argParser(parseOneName);
  if (kind !== "list") return built;
  const narrows = /^--(?:hosts|keep-on|nodes) <(\w+)/.exec(flag)?.[1];
  return built.argParser(narrows ? parseSome(narrows) : isCommaList(option) ? commaListed : listed);
}

export const planOptions = (flags: PlanFlags): PlanOptions => ({
  overrides: flags.override ?? [],
  without: [],
  leader: null,
  nodes: [],
  // Commander has checked the choices.
  ...(dropUnset(flags) as Partial<PlanOptions>),
  ...(flags.canary === false && { noCanary: true }),
  ...(flags.within && { withinMs: flags.within }),
  set: setOf(flags),
});

/** Options of the definition that have a flag of their own are passed like any other. */
function setOf(flags: PlanFlags): Record<string, unknown> {
  const named = (flags.set ?? []).map((text): [string, unknown] => {
    const [name = "", ...value] = text.split("=");
    if (name === "" || value.length === 0) throw new UsageError(`--set ${text}`, "write --set NAME=VALUE");
    return [name, typedValue(value.join("="))];
  });
  return {
    ...Object.fromEntries(named),
    ...(flags.graceful ? { graceful: true } : {}),
    ...(flags.snapshot === false ? { snapshot: false } : {}),
    ...(flags.holdAutostart ? { holdAutostart: true } : {}),
    ...(flags.onHeld === undefined ? {} : { onHeld: flags.onHeld }),
    ...(flags.with === undefined ? {} : { [`with${capitalize(flags.with)}`]: true }),
  };
}

/** An empty variable in a script must not mean all hosts or nodes. */
const parseSome =
  (what: string) =>
  (text: string, previous?: readonly string[]): string[] => {
    if (commaListed(text).length === 0) throw new InvalidArgumentError(`name a ${what}`);
    return commaListed(text, previous);
  };

/** An empty variable must not drop a task. */
function parseOneName(text: string): string {
  if (text.trim() === "") throw new InvalidArgumentError("write a name");
  return text;
}

export function parseWait(text: string): number {
  const duration = readDuration(text);
  if (!duration) throw new InvalidArgumentError(DURATION_FIX);
  return duration.ms;
}

function parseDeadline(text: string): number {
  const ms = parseWait(text);
  if (ms === 0 || ms % 1000 !== 0) throw new InvalidArgumentError("write at least 1s, in whole seconds");
  return ms;
}

function parseCount(text: string): number {
  if (!/^[1-9]\d{0,2}$/.test(text)) throw new InvalidArgumentError("write a number, 1 to 999");
  return Number(text);
}

function typedValue(text: string): unknown {
  if (text === "true" || text === "false") return text === "true";
  // 007 and 1.10 stay text until the type of the option is known.
  return /^-?\d+(\.\d+)?$/.test(text) && String(Number(text)) === text ? Number(text) : text;
}

export const listed = (value: string, previous: readonly string[] = []): string[] => [...previous, value];
const commaListed = (value: string, previous: readonly string[] = []): string[] => [
  ...previous,
  ...value
    .split(",")
    .map((name) => name.trim())
    .filter((name) => name !== ""),
];

// Procedures as a person types them.

/** "start, stop, restart, roll or quiesce". */
export const ANY_PROCEDURE = `${PROCEDURES.slice(0, -1).join(", ")} or ${PROCEDURES.at(-1)}`;

/** Throws UsageError that suggests the nearest name. */
export function procedureNamed(text: string): Procedure {
  const found = PROCEDURES.find((verb) => verb === text);
  if (found) return found;
  if (text === "drain" || text === "return")
    throw new UsageError(`${text} is for a host`, `see its plan with: muster host ${text} HOST --dry-run`);
  const begun = PROCEDURES.filter((verb) => text.length > 1 && verb.startsWith(text));
  const near = begun.length > 0 ? `did you mean ${begun.join(" or ")}?` : suggestCommand(text, PROCEDURES);
  const fix = near ?? `one of: ${PROCEDURES.join(", ")}`;
  throw new UsageError(`"${text}" is not a procedure`, fix);
}

export const addPath = (path: string, previous: readonly string[] = []): string[] => [...previous, path];
