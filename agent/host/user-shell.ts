/**
 * One shell that runs the programs of inspections in turn. Starting a process from Node and changing its user costs many times more
 * than a fork of that shell.
 */
import { randomUUID } from "node:crypto";
import type { Readable, Writable } from "node:stream";
import { tryOr } from "../../shared/errors.ts";
import { LIMITS } from "../../shared/limits.ts";
import { listPids, readProcStat } from "../../shared/proc-stat.ts";
import { type Ending, runBounded } from "./bounded-command.ts";
import type { ProbeProcessGroups } from "./probe-process-groups.ts";
import type { Argv } from "./run-as.ts";
import { isRoot, whyUnsafeForRoot } from "./unsafe-for-root.ts";

export interface UserShell {
  /** Runs the script in a subshell. Call it only after the last call has resolved. If the shell ends first, that is the result. */
  run(script: string, withinMs: number, stop: AbortSignal): Promise<Ending>;
  hasEnded(): boolean;
  close(): void;
}

type Pipes = readonly [stdin: Writable, stdout: Readable, stderr: Readable];

/** Only a backstop: each script has its own deadline. */
const LIFETIME_MS = 24 * 60 * 60_000;
/** How long the shell gets to exit after the end of its input. */
const EXIT_MS = 2_000;

export function requireSafeForRoot(program: string): void {
  const unsafe = isRoot ? whyUnsafeForRoot(program) : null;
  if (unsafe !== null) throw new Error(unsafe);
}

/** `argv` starts `sh -s`. A script that is overdue or stopped is killed together with the shell. */
export function openShell(argv: Argv, groups: ProbeProcessGroups): UserShell {
  requireSafeForRoot(argv[0]);
  const overdue = new AbortController();
  const kill = (): void => overdue.abort("overdue");
  const started = Promise.withResolvers<Pipes>();
  const talk = (...pipes: Pipes): void => {
    // If the shell is gone, its ending says why. After SIGTERM it waits for its program, which may clean up.
    pipes[0].on("error", () => {}).write("trap : HUP; trap exit TERM\n");
    started.resolve(pipes);
  };
  let hasEnded = false;
  let hasAnswered = false;
  const command = { argv, talk, withinMs: LIFETIME_MS, overdue: overdue.signal };
  const ended = runBounded(command, groups, new AbortController().signal).then((ending): Ending => {
    hasEnded = true;
    const stuck = ending.kind === "overdue" ? findStuckProcess(ending.pid) : undefined;
    if (stuck) return { kind: "overdue", pid: stuck, gone: false };
    if (ending.kind !== "exited") return ending;
    // The shell's status is not a program's, and its output contains what earlier programs printed.
    return { ...ending, raw: { exit: NOT_RUN, stdout: "", stderr: hasAnswered ? SHELL_ENDED : ending.raw.stderr } };
  });
  return {
    run: async (script, withinMs, stop) => {
      const deadline = setTimeout(kill, withinMs);
      stop.addEventListener("abort", kill);
      const ending = await Promise.race([started.promise.then((pipes) => runScript(pipes, script)), ended]);
      clearTimeout(deadline);
      stop.removeEventListener("abort", kill);
      hasAnswered = true;
      return overdue.signal.aborted ? ended : ending;
    },
    hasEnded: () => hasEnded,
    close: () => {
      void started.promise.then(([stdin]) => stdin.end());
      setTimeout(kill, EXIT_MS).unref();
    },
  };
}

/** A program that waits for a dead mount outlives its killed shell. */
const findStuckProcess = (group: number): number | undefined =>
  tryOr(listPids, []).find((pid) => {
    const stat = readProcStat(pid);
    return stat?.group === group && stat.state === "D";
  });

/** A shell's exit code for a program that it could not run. */
export const NOT_RUN = 126;
const SHELL_ENDED = "the shell that ran it has ended";
const STATUS_DIGITS = 3;

/** SIGHUP ends what the script left behind, which might write into the next output. The shell has a process group of its own. */
async function runScript([stdin, stdout, stderr]: Pipes, script: string): Promise<Ending> {
  const mark = randomUUID();
  const outputs = Promise.all([readUntil(stdout, mark), readUntil(stderr, mark)]);
  const printEnd = `printf %0${STATUS_DIGITS}d${mark} "$1"`;
  stdin.write(`(${script}) </dev/null; set -- $?; kill -s HUP 0; ${printEnd}; ${printEnd} >&2\n`);
  const [output, errors] = await outputs;
  return {
    kind: "exited",
    raw: { exit: output.exit, stdout: output.text, stderr: errors.text },
    truncated: output.truncated || errors.truncated,
  };
}

/** The exit status comes right before the mark. */
function readUntil(stream: Readable, mark: string): Promise<{ text: string; exit: number; truncated: boolean }> {
  const kept: Buffer[] = [];
  let bytes = 0;
  let tail = Buffer.alloc(0);
  return new Promise((resolve) => {
    const take = (chunk: Buffer): void => {
      if (bytes < LIMITS.outputBytes) kept.push(chunk);
      bytes += chunk.length;
      tail = Buffer.concat([tail.subarray(-STATUS_DIGITS - mark.length), chunk]);
      const end = tail.indexOf(mark) - STATUS_DIGITS;
      if (end < 0) return;
      stream.off("data", take);
      const length = bytes - tail.length + end;
      resolve({
        text: Buffer.concat(kept).toString("utf8", 0, length),
        exit: Number(tail.toString("latin1", end, end + STATUS_DIGITS)),
        truncated: length > LIMITS.outputBytes,
      });
    };
    stream.on("data", take);
  });
}
