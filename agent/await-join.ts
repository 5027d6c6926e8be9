/**
 * Notices when this host joins a fleet: an agent that belongs to none waits for it, and one that joins another opens everything again,
 * because what it has open is the old fleet's.
 */
import { existsSync, statSync } from "node:fs";
import { systemClock, trySleep } from "../shared/clock.ts";
import type { AgentConfig } from "../shared/config/agent.ts";
import { isSocket } from "../shared/grpc/unix-socket.ts";
import { joinedFiles } from "../shared/identity/own-certificates.ts";
import type { Logger } from "../shared/log.ts";
import type { Notifier } from "../shared/systemd-notify.ts";

/** The person who typed the token waits for it, and looking costs one system call. */
const LOOK_EVERY_MS = 500;

/** Returns at once where the configuration names certificates, or a socket that only root can open. */
export async function untilJoined(
  config: AgentConfig,
  { log, notifier, signal }: { readonly log: Logger; readonly notifier: Notifier; readonly signal: AbortSignal },
): Promise<void> {
  const { host, listen, state, tls } = config;
  const { cert } = joinedFiles(state);
  if (tls || (listen && isSocket(listen)) || existsSync(cert)) return;
  if (config.join) {
    const { tryToJoin } = await import("./join.ts");
    await notifier.ready();
    for (
      let againMs = LOOK_EVERY_MS;
      !signal.aborted && !existsSync(cert);
      againMs = Math.min(2 * againMs, JOIN_AGAIN_MS)
    ) {
      const failure = await tryToJoin(config, config.join);
      if (failure === null) return;
      log.warn(`this host ${failure}`);
      await notifier.status(`Waiting: this host ${failure}`);
      await trySleep(systemClock, againMs, signal);
    }
    return;
  }
  const next = `this host belongs to no fleet yet; on the controller's host, type: muster host add ${host}`;
  log.warn(next);
  await notifier.ready();
  await notifier.status(`Waiting: ${next}`);
  await lookUntil(() => existsSync(cert), signal);
}

/** The longest pause between two attempts. Thousands of hosts may wait for one controller. */
const JOIN_AGAIN_MS = 30_000;

/** Aborts when this host has joined a fleet since the call. */
export function joinedAgain(state: string, log: Logger, signal: AbortSignal): AbortSignal {
  const joined = new AbortController();
  const { cert } = joinedFiles(state);
  const before = stampOf(cert);
  void lookUntil(() => stampOf(cert) !== before, signal).then(() => {
    if (signal.aborted) return;
    log.info("this host has joined a fleet: closing everything, and opening it with the new certificate");
    joined.abort(new Error("joined a fleet"));
  });
  return joined.signal;
}

async function lookUntil(happened: () => boolean, signal: AbortSignal): Promise<void> {
  while (!signal.aborted && !happened()) await trySleep(systemClock, LOOK_EVERY_MS, signal);
}

function stampOf(file: string): string {
  const stat = statSync(file, { throwIfNoEntry: false });
  return stat ? `${stat.ino}/${stat.mtimeMs}` : "absent";
}
