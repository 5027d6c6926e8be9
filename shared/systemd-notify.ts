/**
 * Reports this daemon's state to systemd (sd_notify(3)). Node has no unix datagram sockets, so this uses the `systemd-notify` tool, and the
 * unit needs NotifyAccess=all.
 */

import { setInterval } from "node:timers/promises";
import { execa } from "execa";
import type { Logger } from "./log.ts";

/** Nothing depends on the result, but hanging tools must not pile up. */
const TOOL_MS = 5_000;

/** From this version on, systemd-notify waits until systemd has read its message. */
const WAITS_SINCE = 246;
/** systemd drops a message of more than 4096 bytes. */
const STATUS_CHARACTERS = 1000;

type Sender = (words: readonly string[]) => Promise<void>;

export interface Notifier {
  /** Ready, as far as it depends on this daemon alone. */
  ready(): Promise<void>;
  /** One line for `systemctl status`. */
  status(text: string): Promise<void>;
  stopping(): Promise<void>;
}

export interface NotifierOptions {
  readonly log: Logger;
  /** Aborting it ends the watchdog pings. */
  readonly signal: AbortSignal;
  readonly environment?: Readonly<Record<string, string | undefined>>;
  /** Sends these assignments to systemd; never rejects. */
  readonly tell?: Sender;
}

/**
 * Does nothing if systemd did not start this process. Pings the watchdog at half of WATCHDOG_USEC from a timer of the event loop, so that
 * systemd notices when the loop hangs.
 */
export function createNotifier({ log, signal, environment = process.env, tell }: NotifierOptions): Notifier {
  let sender: Promise<Sender> | undefined;
  const send = async (...words: string[]) => {
    if (!environment.NOTIFY_SOCKET) return;
    sender ??= tell ? Promise.resolve(tell) : chooseSender(environment.NOTIFY_SOCKET, log, signal);
    await (await sender)(words);
  };
  const everyMs = Number(environment.WATCHDOG_USEC ?? 0) / 1000 / 2;
  if (environment.NOTIFY_SOCKET && everyMs > 0) void keepAlive(everyMs, () => send("WATCHDOG=1"), signal);
  return {
    ready: () => send("READY=1"),
    status: (text) => send(`STATUS=${text.replaceAll(/\s+/g, " ").trim().slice(0, STATUS_CHARACTERS)}`),
    stopping: () => send("STOPPING=1"),
  };
}

async function keepAlive(everyMs: number, ping: () => Promise<void>, signal: AbortSignal): Promise<void> {
  try {
    for await (const _ of setInterval(everyMs, undefined, { signal, ref: false })) await ping();
  } catch {
    // Aborted: the daemon ends.
  }
}

const systemdNotifyTool = (log: Logger) => async (words: readonly string[]) => {
  await execa("systemd-notify", words, { timeout: TOOL_MS, stdin: "ignore", stdout: "ignore", cleanup: false }).catch(
    (error: unknown) => log.warn({ err: error, words }, "cannot notify systemd"),
  );
};

/** systemd finds a message's unit by its sender, and drops it if that process has ended. Root's tool sends in its parent's name. */
async function chooseSender(socket: string, log: Logger, signal: AbortSignal): Promise<Sender> {
  if (process.getuid?.() === 0) return systemdNotifyTool(log);
  const { stdout } = await execa("systemd-notify", ["--version"], { timeout: TOOL_MS, reject: false, cleanup: false });
  return Number(/\d+/.exec(stdout)?.[0]) < WAITS_SINCE
    ? createLastingSender(socket, log, signal)
    : systemdNotifyTool(log);
}

/**
 * util-linux's `logger` writes a datagram and lives until its input ends. The assignments are lines of its tag; systemd ignores the syslog
 * header around them. Each process replaces the one before, and so repeats what that one said.
 */
function createLastingSender(socket: string, log: Logger, signal: AbortSignal): Sender {
  const assignments = new Map<string | undefined, string>();
  let endLast = () => {};
  signal.addEventListener("abort", () => endLast(), { once: true });
  return async (words) => {
    for (const word of words) assignments.set(word.split("=")[0], word);
    endLast();
    if (signal.aborted) return;
    const tag = `\n${[...assignments.values()].join("\n")}\n`;
    const flags = ["--udp", "--socket", socket, "--size", "4096", "--tag", tag];
    const logger = execa("logger", flags, { stdout: "ignore", cleanup: false });
    logger.catch((error) => error.isTerminated || log.warn({ err: error, words }, "cannot notify systemd"));
    logger.stdin.write("muster\n");
    endLast = () => void logger.kill();
  };
}
