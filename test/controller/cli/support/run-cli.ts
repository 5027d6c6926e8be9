/** Runs the real CLI as a process. */
import { execa } from "execa";
import { neededProgram } from "../../../../controller/rehearsal/programs.ts";

const main = neededProgram("controller/cli/main.ts");

/** Only to detect a hanging process. */
const MAX_MS = 100_000;

export interface Ran {
  readonly exit: number | undefined;
  readonly stdout: string;
  readonly stderr: string;
}

/** Inherits nothing of the tester's environment. stdin is not a terminal, and empty by default. */
export async function muster(args: readonly string[], input = ""): Promise<Ran> {
  const { exitCode, stdout, stderr } = await started(args, input);
  return { exit: exitCode, stdout, stderr };
}

/** The same, typed by somebody else than Ann. */
export async function musterBy(user: string, args: readonly string[]): Promise<Ran> {
  const { exitCode, stdout, stderr } = await started(args, "", [main], user);
  return { exit: exitCode, stdout, stderr };
}

/** Like `muster`, but returns while the process is running. */
export function started(args: readonly string[], input = "", [...program]: readonly string[] = [main], user = "ann") {
  return execa(process.execPath, [...program, ...args], {
    input,
    env: { ...cleanEnv, USER: user },
    extendEnv: false,
    reject: false,
    timeout: MAX_MS,
  });
}

/** Runs in its own terminal, where `typed` is what a person types. */
export async function musterInTerminal(args: readonly string[], typed: string): Promise<Ran> {
  const { exitCode, stdout, stderr } = await inTerminal(args, { input: typed });
  return { exit: exitCode, stdout, stderr };
}

type Answer = { readonly asked: string; readonly typed: string; readonly redirect?: string };

/** Types each answer only once the terminal shows its question. `redirect`: shell syntax, e.g. `> FILE 2>&1`. */
export async function musterAsking(args: readonly string[], answers: Answer | readonly Answer[]): Promise<Ran> {
  const left = [answers].flat();
  const child = inTerminal(args, { stdin: "pipe" }, left[0]?.redirect);
  let shown = "";
  child.stdout.on("data", (chunk: Buffer) => {
    shown += chunk.toString();
    if (!left[0] || !shown.includes(left[0].asked)) return;
    child.stdin?.write(left.shift()?.typed);
    shown = "";
  });
  const { exitCode, stdout, stderr } = await child;
  return { exit: exitCode, stdout, stderr };
}

function inTerminal(args: readonly string[], stdin: { input: string } | { stdin: "pipe" }, redirect = "") {
  const command = [process.execPath, main, ...args].map((word) => `'${word}'`).join(" ");
  const env = { ...cleanEnv, TERM: "xterm" };
  const options = { ...stdin, env, extendEnv: false, reject: false, timeout: MAX_MS } as const;
  return execa("script", ["-qec", `${command} ${redirect}`, "/dev/null"], options);
}

const cleanEnv = {
  NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE ?? "",
  PATH: process.env.PATH ?? "",
  HOME: process.env.HOME ?? "/",
  USER: "ann",
};

export const json = (text: string): Record<string, unknown> => JSON.parse(text) as Record<string, unknown>;
