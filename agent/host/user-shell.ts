/**
 * One shell that runs the programs of an inspection in turn. Starting a process from Node and changing its user costs many times more
 * than a fork of that shell.
 */
import { randomUUID } from "node:crypto";
import type { Readable, Writable } from "node:stream";
import { LIMITS } from "../../shared/limits.ts";
import { type BoundedCommand, type Ending, runBounded } from "./bounded-command.ts";
import type { ProbeProcessGroups } from "./probe-process-groups.ts";

export interface UserShell {
  /** Runs the script in a subshell. Call it only after the last call has resolved. If the shell ends first, that is the result. */
  run(script: string): Promise<Ending>;
  hasEnded(): boolean;
  close(): Promise<Ending>;
}

type Pipes = readonly [stdin: Writable, stdout: Readable, stderr: Readable];

/** `command` starts `sh -s`. Its deadline is that of all scripts together. */
export function openShell(command: BoundedCommand, groups: ProbeProcessGroups, stop: AbortSignal): UserShell {
  const started = Promise.withResolvers<Pipes>();
  const talk = (...pipes: Pipes): void => {
    // If the shell is gone, its ending says why.
    pipes[0].on("error", () => {}).write("trap : HUP\n");
    started.resolve(pipes);
  };
  let hasEnded = false;
  let hasAnswered = false;
  const ended = runBounded({ ...command, talk }, groups, stop).then((ending): Ending => {
    hasEnded = true;
    if (ending.kind !== "exited") return ending;
    // The shell's status is not a program's, and its output holds what earlier programs printed.
    return { ...ending, raw: { exit: NOT_RUN, stdout: "", stderr: hasAnswered ? SHELL_ENDED : ending.raw.stderr } };
  });
  return {
    run: async (script) => {
      const ending = await Promise.race([started.promise.then((pipes) => runScript(pipes, script)), ended]);
      hasAnswered = true;
      return ending;
    },
    hasEnded: () => hasEnded,
    close: () => {
      void started.promise.then(([stdin]) => stdin.end());
      return ended;
    },
  };
}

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
