/** Formats help: commands before options, and of the common options only those that have an effect. */
import { type Argument, type Command, Help, type Option } from "commander";
import { outputOption } from "./settings.ts";

/** Commands that need no controller. */
const OFFLINE: ReadonlySet<string> = new Set([
  "check",
  "completion",
  "new",
  "parse",
  "product",
  "rehearse",
  "test",
  "version",
]);
/** Commands with a single output format. */
const ONE_FORM: ReadonlySet<string> = new Set(["completion", "parse"]);
const CONNECTION: ReadonlySet<string> = new Set(["--controller", "--ca", "--cert", "--key"]);

const ASKING = ["--reason", "--yes"];
/** Of the commands with many flags: those that most people need. */
const USUAL_FLAGS: Readonly<Record<string, readonly string[]>> = {
  stop: ["--all", "--selector", "--power-off", "--graceful", ...ASKING],
  start: ["--all", "--selector", "--power-on", "--without", ...ASKING],
  restart: ["--before", "--while-down", "--by-task", ...ASKING],
  roll: ["--nodes", "--if-needed", "--while-down", "--soak", ...ASKING],
  patch: ["--all", "--hosts", "--outage", "--reboot", "--in-window", ...ASKING],
  quiesce: ["--on-held", ...ASKING],
  resume: ["--dry-run", "--override", ...ASKING],
  plan: ["--all", "--selector", "--file", "--nodes", "--outage"],
  rehearse: ["--file", "--fault", "--clear", "--speed", "--yes"],
};
const USUAL = "Usual options:";

export function groupFlags(command: Command): void {
  const usual = USUAL_FLAGS[command.name()] ?? [];
  for (const option of command.options) if (usual.includes(option.long ?? "")) option.helpGroup(USUAL);
}

export const helpStyle: Partial<Help> = {
  showGlobalOptions: true,
  visibleGlobalOptions,
  subcommandTerm: (command) =>
    [[command.name(), ...command.aliases()].join("|"), ...command.registeredArguments.map(placeOf)].join(" "),
  optionDescription,
  formatHelp,
};

function visibleGlobalOptions(command: Command): Option[] {
  const name = command.name();
  return (programOf(command)?.options ?? []).flatMap((option) => {
    if (option.long === "--version") return [];
    if (option.long === "--output") return ONE_FORM.has(name) ? [] : [outputOption(name)];
    return OFFLINE.has(name) && CONNECTION.has(option.long ?? "") ? [] : [option];
  });
}

/** Null for the program itself. */
function programOf({ parent }: Command): Command | null {
  return parent?.parent ? programOf(parent) : parent;
}

/** An argument with only one choice is shown as that word. */
function placeOf(argument: Argument): string {
  if (argument.argChoices?.length === 1) return argument.argChoices.join();
  const name = argument.variadic ? `${argument.name()}...` : argument.name();
  return argument.required ? `<${name}>` : `[${name}]`;
}

function optionDescription({ description, argChoices, defaultValue }: Option): string {
  const given = typeof defaultValue === "string" || typeof defaultValue === "number" ? String(defaultValue) : "";
  const more = [argChoices?.join(", ") ?? "", given === "" ? "" : `default: ${given}`].filter((text) => text !== "");
  return more.length > 0 ? `${description} (${more.join("; ")})` : description;
}

/** The top-level help lists commands first, and that of a command its usual flags, because that is what its reader needs. */
function formatHelp(command: Command, helper: Help): string {
  const text = Help.prototype.formatHelp.call(helper, command, helper);
  const sections = text.trimEnd().split("\n\n");
  if (command.parent && !text.includes(USUAL)) return text;
  const isOptions = (section: string) => /^(Global )?Options:/.test(section);
  return `${[...sections.filter((one) => !isOptions(one)), ...sections.filter(isOptions)].join("\n\n")}\n`;
}
