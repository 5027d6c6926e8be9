/**
 * Keeps the users file of this host's nats-server up to date, and has the server read it. A file that the server would not accept is never
 * put in place: NATS would not start again.
 */

import { existsSync, readFileSync } from "node:fs";
import { execa } from "execa";
import { keyFingerprint } from "../../shared/identity/caller.ts";
import type { Logger } from "../../shared/log.ts";
import { replaceFileSync } from "../../shared/replace-file.ts";
import { keyDnsName } from "./key-dns-name.ts";
import type { MemberList } from "./member-list.ts";
import { natsUsers } from "./nats-users.ts";

const CHECK_WITHIN_MS = 10_000;
/** How soon an old file that somebody restored is replaced: NATS turns away whoever is not in it, also this controller. */
const LOOK_AGAIN_MS = 10_000;

export interface NatsUsersFileOptions {
  readonly members: MemberList;
  readonly fleet: string;
  /** The file that the server's configuration includes. Nothing is done where it is missing: NATS then runs elsewhere. */
  readonly file: string;
  /** The server writes its process id there. */
  readonly pidFile: string;
  readonly log: Logger;
  readonly signal: AbortSignal;
}

/** Writes it now, after each change of the members, and when somebody else has changed it. Returns when the file is up to date. */
export async function keepNatsUsers(options: NatsUsersFileOptions): Promise<void> {
  const { members, file } = options;
  if (!existsSync(file)) return;
  let last = Promise.resolve();
  const update = () => {
    last = last
      .then(() => write(options))
      .catch((error: unknown) => options.log.error({ err: error }, "cannot update the users of NATS"));
    return last;
  };
  members.onChange(() => void update());
  const timer = setInterval(() => void update(), LOOK_AGAIN_MS).unref();
  options.signal.addEventListener("abort", () => clearInterval(timer), { once: true });
  await update();
}

/** Whether NATS knows the owner of this certificate already. */
export function knowsUser(file: string, certificate: Buffer): boolean {
  return existsSync(file) && readFileSync(file, "utf8").includes(keyDnsName(keyFingerprint(certificate)));
}

async function write({ members, fleet, file, pidFile, log }: NatsUsersFileOptions): Promise<void> {
  const text = natsUsers(members.all, fleet);
  if (readFileSync(file, "utf8") === text) return;
  const draft = `${file}.draft`;
  replaceFileSync(draft, text);
  await execa("nats-server", ["-c", draft, "-t"], { timeout: CHECK_WITHIN_MS, stdin: "ignore", cleanup: false }).catch(
    (error: unknown) => {
      // Without the program, nothing on this host reads the file.
      if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
    },
  );
  replaceFileSync(file, text);
  const pid = existsSync(pidFile) ? Number(readFileSync(pidFile, "utf8")) : 0;
  // A server that is not running reads the file when it starts.
  if (pid > 1) process.kill(pid, "SIGHUP");
  log.info({ file }, "the users of NATS have changed");
}
