/**
 * Reports this daemon's state to systemd (sd_notify(3)). Node has no unix datagram sockets, so this uses the `systemd-notify` tool, and the
 * unit needs NotifyAccess=all.
 */

import { setInterval } from "node:timers/promises";
import { execa } from "execa";
import type { Logger } from "./log.ts";

/** Nothing depends on the result, but hanging tools must not pile up. */
const TOOL_MS = 5_000;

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
  readonly tell?: (words: readonly string[]) => Promise<void>;
}

/**
 * Does nothing if systemd did not start this process. Pings the watchdog at half of WATCHDOG_USEC from a timer of the event loop, so that
 * systemd notices when the loop hangs.
 */
export function createNotifier({ log, signal, environment = process.env, tell }: NotifierOptions): Notifier {
  const send = async (...words: string[]) => {
    if (environment.NOTIFY_SOCKET) await (tell ?? systemdNotifyTool(log))(words);
  };
  const everyMs = Number(environment.WATCHDOG_USEC ?? 0) / 1000 / 2;
  if (environment.NOTIFY_SOCKET && everyMs > 0) void keepAlive(everyMs, () => send("WATCHDOG=1"), signal);
  return {
    ready: () => send("READY=1"),
    status: (text) => send(`STATUS=${text.replaceAll(/\s+/g, " ").trim()}`),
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
