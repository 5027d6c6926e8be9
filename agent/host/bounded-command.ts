/**
 * Runs a read-only command with limits on time, memory and leftover processes. The command leads its own process group; at the deadline the
 * whole group gets SIGTERM, then SIGKILL. The command ends with its main process, not with its output: a grandchild that keeps stdout open
 * delays nobody.
 */

import { userInfo } from "node:os";
import type { Readable, Writable } from "node:stream";
import { setImmediate as turn } from "node:timers/promises";
import { execa } from "execa";
import { systemClock } from "../../shared/clock.ts";
import { LIMITS } from "../../shared/limits.ts";
import type { RawOutput } from "../../shared/state/observation.ts";
import { COMMAND_PATH } from "./may-execute.ts";
import type { ProbeProcessGroups } from "./probe-process-groups.ts";

/** Between SIGTERM and SIGKILL: long enough to remove a lock file, short compared to any interval. */
export const KILL_GRACE_MS = 500;
/** How long the kernel gets to end a process after SIGKILL; one that waits for a dead disk does not end. */
const REAP_MS = 1000;
/** After the main process has exited, how long its last output may take if something else keeps the pipe open. */
const DRAIN_MS = 200;

export interface BoundedCommand {
  readonly argv: readonly [string, ...string[]];
  readonly withinMs: number;
  /** Brings the deadline forward to the moment when it aborts. */
  readonly overdue?: AbortSignal;
  /** Text for its standard input. */
  readonly input?: string;
  /** In place of `input`: gets the pipes of the started command. */
  readonly talk?: (stdin: Writable, stdout: Readable, stderr: Readable) => void;
}

export type Ending =
  /** Exited by itself in time. `truncated`: one of the outputs was longer than the cap; parsers read both. */
  | { readonly kind: "exited"; readonly raw: RawOutput; readonly truncated: boolean }
  | { readonly kind: "signalled"; readonly raw: RawOutput; readonly signal: string }
  /** `gone` is false if SIGKILL did not end it in time: it hangs in the kernel. */
  | { readonly kind: "overdue"; readonly pid: number; readonly gone: boolean }
  /** `code` from spawn: ENOENT, EACCES, EPERM, ... */
  | { readonly kind: "not-started"; readonly code: string }
  /** The caller aborted the signal; the group was killed. */
  | { readonly kind: "stopped" };

/** Never rejects: every outcome is an Ending. */
export async function runBounded(
  command: BoundedCommand,
  groups: ProbeProcessGroups,
  signal: AbortSignal,
): Promise<Ending> {
  if (signal.aborted) return { kind: "stopped" };
  const child = launch(command);
  if (typeof child === "string") return { kind: "not-started", code: child };
  const { pid, nodeChildProcess } = child;
  if (pid === undefined) return { kind: "not-started", code: codeOf(await child) };
  // execa's own promise also waits for the end of the output.
  const exited = new Promise<Exit>((resolve) =>
    nodeChildProcess.once("exit", (code, name) => resolve({ code, signal: name })),
  );
  groups.add(pid);
  const stdout = new CappedText(child.stdout, LIMITS.outputBytes);
  const stderr = new CappedText(child.stderr, LIMITS.outputBytes);
  try {
    if (nodeChildProcess.stdin) command.talk?.(nodeChildProcess.stdin, child.stdout, child.stderr);
    const over = command.overdue ? AbortSignal.any([signal, command.overdue]) : signal;
    const exit = await within(exited, command.withinMs, over);
    if (exit === null) {
      const gone = await killLadder(pid, exited);
      return signal.aborted ? { kind: "stopped" } : { kind: "overdue", pid, gone };
    }
    await within(Promise.all([stdout.ended, stderr.ended]), DRAIN_MS, signal);
    await nothingLeft([stdout, stderr]);
    return ending(exit, stdout, stderr);
  } finally {
    // The rest of the group was not daemonised (a daemon leaves the group), so each probe would leave more processes behind.
    signalGroup(pid, "SIGKILL");
    stdout.close();
    stderr.close();
    nodeChildProcess.unref();
    groups.delete(pid);
  }
}

/** The error's code if execa refuses the arguments. Its messages quote the command line, which may contain secrets: only codes are passed on. */
function launch({ argv: [file, ...args], input, talk }: BoundedCommand) {
  try {
    return execa(file, args, {
      cwd: "/",
      env: cleanEnvironment(),
      extendEnv: false,
      stdin: talk ? "pipe" : input === undefined ? "ignore" : Buffer.from(input),
      // `maxBuffer` would close the pipe, and the command would fail instead of being truncated.
      buffer: false,
      detached: true,
      reject: false,
    });
  } catch (error) {
    return codeOf(error);
  }
}

const codeOf = (error: unknown) => (error as NodeJS.ErrnoException).code ?? "EINVAL";

interface Exit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

function ending(exit: Exit, stdout: CappedText, stderr: CappedText): Ending {
  const raw = { exit: exit.code ?? -1, stdout: stdout.text(), stderr: stderr.text() };
  if (exit.signal !== null) return { kind: "signalled", raw, signal: exit.signal };
  return { kind: "exited", raw, truncated: stdout.truncated || stderr.truncated };
}

/** Null at the deadline or when aborted. The timer does not outlive the wait. */
async function within<T>(promise: Promise<T>, ms: number, signal: AbortSignal): Promise<T | null> {
  const done = new AbortController();
  const late = systemClock.sleep(ms, AbortSignal.any([signal, done.signal])).then(
    () => null,
    () => null,
  );
  try {
    return await Promise.race([promise, late]);
  } finally {
    done.abort("over");
  }
}

/**
 * When the main process exits, all its output is in the pipes. If this process was paused meanwhile, the drain's timer fires before they
 * are read, and a truncated listing looks like one with fewer services. So keep reading until a whole turn of the event loop brings nothing
 * more.
 */
async function nothingLeft(streams: readonly CappedText[]): Promise<void> {
  const kept = () => streams.reduce((sum, stream) => sum + stream.kept, 0);
  for (let before = -1; before !== kept(); ) {
    before = kept();
    await turn();
  }
}

/** Sends SIGTERM to the whole group and SIGKILL after the grace period. Returns whether the main process has ended. */
async function killLadder(group: number, exited: Promise<Exit>): Promise<boolean> {
  const never = new AbortController().signal;
  signalGroup(group, "SIGTERM");
  await within(exited, KILL_GRACE_MS, never);
  signalGroup(group, "SIGKILL");
  return (await within(exited, REAP_MS, never)) !== null;
}

export function signalGroup(group: number, name: NodeJS.Signals): void {
  try {
    process.kill(-group, name);
  } catch {
    // The group is empty, or belongs to another user.
  }
}

/**
 * Reads a stream to its end and keeps only the beginning: the writer never blocks and memory stays bounded.
 */
class CappedText {
  /** Resolves when the stream has ended, failed or been closed; never rejects. */
  readonly ended: Promise<void>;
  readonly #stream: Readable;
  readonly #chunks: Buffer[] = [];
  #kept = 0;
  #seen = 0;

  constructor(stream: Readable, cap: number) {
    this.#stream = stream;
    this.ended = new Promise((resolve) => {
      stream
        .once("close", resolve)
        .once("end", resolve)
        .once("error", () => resolve());
    });
    stream.on("data", (chunk: Buffer) => {
      this.#seen += chunk.length;
      if (this.#kept >= cap) return;
      // Copied, because a slice would keep the pool's whole slab alive.
      const part = Buffer.from(chunk.subarray(0, cap - this.#kept));
      this.#chunks.push(part);
      this.#kept += part.length;
    });
  }

  /** In bytes; grows up to the cap. */
  get kept(): number {
    return this.#kept;
  }

  get truncated(): boolean {
    return this.#seen > this.#kept;
  }

  /** Invalid UTF-8 becomes U+FFFD. */
  text(): string {
    return Buffer.concat(this.#chunks).toString("utf8");
  }

  close(): void {
    this.#stream.destroy();
  }
}

// The environment of all that the agent starts: what programs expect to have, and nothing else of the agent's own, which may contain secrets and
// would be passed on to a database.

/** `language`: parsers need the one language that all tools have; a database may need the host's. */
export function cleanEnvironment(language = "C.UTF-8"): Readonly<Record<string, string>> {
  const { TZ } = process.env;
  return { LANG: language, PATH: COMMAND_PATH, ...(TZ ? { TZ } : {}), ...ownAccount() };
}

/** Looked up once: a directory service may be slow. */
let account: Readonly<Record<string, string>> | undefined;

function ownAccount(): Readonly<Record<string, string>> {
  account ??= readAccount();
  return account;
}

function readAccount(): Readonly<Record<string, string>> {
  try {
    const { username, homedir } = userInfo();
    return { USER: username, LOGNAME: username, HOME: homedir };
  } catch {
    // A user id without an account, as in some containers.
    return { HOME: "/" };
  }
}
