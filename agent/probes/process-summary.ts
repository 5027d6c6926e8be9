/**
 * Which processes belong to a product, and what is published of each (pure): its program, and what the definition asks for. Never its
 * command line, which may contain secrets in too many notations to recognise them.
 */

import { basename, isAbsolute, join, normalize } from "node:path";
import type { declareProcesses } from "../../shared/results/kind-results.ts";
import type { Result } from "../../shared/results/result.ts";
import { DENIED, type ProcessEntry } from "./process-entry.ts";

export type SeenProcess = Result<ReturnType<typeof declareProcesses>>["processes"][number];

/** The longest path in Linux. A longer value is left out, never cut. */
const LONGEST_VALUE = 4096;

/** `options` and `texts`: by the name that expressions use, e.g. `config: --defaults-file`. */
export function seenProcess(
  entry: Pick<ProcessEntry, "pid" | "name" | "exe" | "argv" | "tty">,
  user: string,
  options: Readonly<Record<string, string>>,
  texts: Readonly<Record<string, string>> = {},
): SeenProcess {
  const { pid, argv, exe, tty } = entry;
  const name = wholeName(entry);
  const commandLine = argv.join(" ");
  const values = Object.entries(options).flatMap(([name, option]) => {
    const value = optionValue(argv, option);
    return value === null || value.length <= LONGEST_VALUE ? [[name, value] as const] : [];
  });
  return {
    pid,
    name,
    shown: exe === DENIED ? name : exe,
    arguments: Object.fromEntries(values),
    contains: Object.fromEntries(Object.entries(texts).map(([as, text]) => [as, commandLine.includes(text)])),
    user,
    tty,
  };
}

/** `--name value` or `--name=value`. */
export function optionValue(argv: readonly string[], option: string): string | null {
  const at = argv.findIndex((argument, i) => i > 0 && (argument === option || argument.startsWith(`${option}=`)));
  const found = argv[at];
  if (found === undefined) return null;
  return found === option ? (argv[at + 1] ?? null) : found.slice(option.length + 1);
}

/**
 * The kernel cuts long names; the rest comes from the executable or from argv[0]. Not from a title with spaces: a program may write anything
 * there.
 */
function wholeName({ name, exe, argv }: Pick<ProcessEntry, "name" | "exe" | "argv">): string {
  if (name.length < KERNEL_NAME) return name;
  const names = [exe === DENIED ? "" : exe, argv[0] ?? ""].map((path) => (/\s/.test(path) ? "" : basename(path)));
  return names.find((one) => one.startsWith(name)) ?? name;
}

// Decides whether a process belongs to the installation under a root (pure).

type ProcessMatch =
  | "under"
  | "outside"
  /** The readable parts do not decide it. */
  | "undecided";

/** `roots`: as configured and with links resolved. */
export function matchProcess(
  process: Pick<ProcessEntry, "exe" | "argv" | "cwd">,
  roots: readonly string[],
): ProcessMatch {
  const lies = (path: string) => isAbsolute(path) && roots.some((root) => isUnder(normalize(path), root));
  const { exe, argv } = process;
  const command = argv[0] ?? "";
  if (exe !== DENIED && lies(exe)) return "under";
  if (lies(command)) return "under";
  const interpreter = interpreterOf(exe === DENIED ? command : exe);
  if (interpreter === "java" && argv.slice(1).some((argument) => pathsIn(argument).some(lies))) return "under";
  const script = interpreter && !argv.some((argument) => INLINE.test(argument)) ? firstOperand(argv) : undefined;
  if (script !== undefined && isAbsolute(script) && lies(script)) return "under";
  if (script !== undefined && !isAbsolute(script)) {
    const cwd = process.cwd();
    if (cwd === DENIED) return "undecided";
    if (cwd !== null && lies(join(cwd, script))) return "under";
  }
  // A process can choose its own name (postgres does). Without its exe, only an absolute path shows where it came from.
  return exe === DENIED && !isAbsolute(command) ? "undecided" : "outside";
}

/** The kernel keeps this many characters of a program's name. */
const KERNEL_NAME = 15;

/**
 * Whether it runs a program or script of one of these names. The kernel's name still matches after an upgrade has renamed or deleted the
 * executable, and the executable still matches after the process has changed its title.
 */
export function isNamed(process: Named, names: readonly string[]): boolean {
  return names.includes(basename(programOf(process))) || isStartedAs(process, names);
}

/** Not by its executable: a server and a tool may be links to one file. */
export function isStartedAs(process: Named, names: readonly string[]): boolean {
  const { name, argv } = process;
  const operand = firstOperand(argv);
  const isInline = argv.slice(1, argv.indexOf(operand ?? "", 1)).some((argument) => INLINE.test(argument));
  const script = interpreterOf(programOf(process)) !== null && !isInline ? operand : undefined;
  return names.some((wanted) => basename(script ?? "") === wanted || name === wanted.slice(0, KERNEL_NAME));
}

type Named = Pick<ProcessEntry, "name" | "exe" | "argv">;

const programOf = ({ exe, argv }: Named): string => (exe === DENIED ? (argv[0] ?? "") : exe);

const isUnder = (path: string, root: string) =>
  path === root || path.startsWith(root.endsWith("/") ? root : `${root}/`);

const INTERPRETERS = /^(java|python|perl|ruby|node|bash|dash|sh|ksh|zsh)[\d.]*$/;

/** Null if it runs no script. */
function interpreterOf(file: string): string | null {
  return INTERPRETERS.exec(basename(file))?.[1] ?? null;
}

/** `sh -c TEXT`, `node -e TEXT`, `python -m NAME`: no script file. */
const INLINE = /^-[a-z]*[cem]$/;

const firstOperand = (argv: readonly string[]) => argv.slice(1).find((argument) => !argument.startsWith("-"));

/** `-Dhome=/opt/x`, `-cp /opt/x/a.jar:/opt/x/b.jar`, `-javaagent:/opt/x/c.jar=port`: how the host's own java runs a product. */
const pathsIn = (argument: string) => argument.split(/[:=,;]/);
