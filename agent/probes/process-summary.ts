/**
 * What is published of a process (pure): its program, and what the definition asks for. Never its command line, which may hold secrets in too
 * many notations to recognise them.
 */
import { basename } from "node:path";
import { DENIED, type ProcessEntry } from "./process-entry.ts";
import { KERNEL_NAME } from "./process-match.ts";

export interface SeenProcess {
  readonly pid: number;
  readonly name: string;
  /** The path of the executable, for people; the name if it cannot be read. */
  readonly shown: string;
  /** Values of the options that the definition names, from the whole command line; null if the option is not given. */
  readonly arguments: Readonly<Record<string, string | null>>;
  /** Whether the command line contains the texts that the definition names. */
  readonly contains: Readonly<Record<string, boolean>>;
  readonly user: string;
  readonly tty: string;
  /** Only with `named`: its systemd service or scope, or "". */
  readonly unit?: string;
  /** Only with `containers`: it runs in one, and uses the node's data or ports. */
  readonly inContainer?: true;
}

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
function optionValue(argv: readonly string[], option: string): string | null {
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
