/**
 * Keeps the users file of this host's nats-server up to date, and has the server read it. A file that the server would not accept is never
 * put in place: NATS would not start again.
 */

import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import { execa } from "execa";
import { keyFingerprint } from "../../shared/identity/caller.ts";
import { identityUri } from "../../shared/identity/identity.ts";
import type { Logger } from "../../shared/log.ts";
import { replaceFileSync } from "../../shared/replace-file.ts";
import { agentSubject, PRESENCE_REQUEST, pulseSubject, statesOfHost } from "../../shared/subjects.ts";
import type { MemberList } from "./member-list.ts";
import { keyDnsName, type Member, type Members, memberId } from "./members.ts";

const CHECK_WITHIN_MS = 10_000;
/** How soon an old file that somebody restored is replaced: NATS refuses whoever is not in it, also this controller. */
const LOOK_AGAIN_MS = 10_000;

const CANNOT_UPDATE =
  "cannot update the users of NATS; a natsUsers.file outside /var/lib/muster needs ReadWritePaths= in the unit";

interface NatsUsersFileOptions {
  readonly members: MemberList;
  readonly fleet: string;
  /** The file that the server's configuration includes. Created if it is missing. */
  readonly file: string;
  /** The server writes its process id there. */
  readonly pidFile: string;
  readonly log: Logger;
  readonly signal: AbortSignal;
}

/** Writes it now, after each change of the members, and when somebody else has changed it. Returns when the file is up to date. */
export async function keepNatsUsers(options: NatsUsersFileOptions): Promise<void> {
  const { members, file, pidFile, log } = options;
  // Stays set until a server was told: one that is just starting may have read the old file, and has no pid file yet.
  let unread = false;
  let last = Promise.resolve();
  const update = () => {
    last = last
      .then(async () => {
        if (await write(options)) unread = true;
        if (unread) unread = !signalNats(pidFile, "SIGHUP");
      })
      .catch((error: unknown) => log.error({ err: error, file }, CANNOT_UPDATE));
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

/** Whether the file has changed. */
async function write({ members, fleet, file, log }: NatsUsersFileOptions): Promise<boolean> {
  const text = natsUsers(members.all, fleet);
  if (existsSync(file) && readFileSync(file, "utf8") === text) return false;
  mkdirSync(dirname(file), { recursive: true });
  const draft = `${file}.draft`;
  replaceFileSync(draft, text);
  await execa("nats-server", ["-c", draft, "-t"], { timeout: CHECK_WITHIN_MS, stdin: "ignore", cleanup: false }).catch(
    (error: unknown) => {
      // Without the program, nothing on this host reads the file.
      if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
    },
  );
  replaceFileSync(file, text);
  log.info({ file }, "the users of NATS have changed");
  return true;
}

/** False if no server runs. After a crash, the pid file may name another program. */
export function signalNats(pidFile: string, signal: NodeJS.Signals): boolean {
  try {
    const pid = Number(readFileSync(pidFile, "utf8"));
    // Signal 0 first: /proc hides a server of another user, which must be reported.
    if (!(pid > 1 && process.kill(pid, 0))) return false;
    return readFileSync(`/proc/${pid}/cmdline`, "utf8").includes("nats") && process.kill(pid, signal);
  } catch (error) {
    if (["ENOENT", "ESRCH"].includes((error as NodeJS.ErrnoException).code ?? "")) return false;
    throw error;
  }
}

// The users of a nats-server, made from the list of members. Agents may publish their own observations and heartbeats and nothing else; only
// controllers may write the journal and the lease. Pure.

/** No certificate has this name. An empty list would admit everybody, with all rights. */
const NOBODY = '    { user: "no member yet", permissions: { publish: { deny: ">" }, subscribe: { deny: ">" } } }';

/** The text of the file that Muster's nats.conf includes. */
export function natsUsers(members: Members, fleet: string): string {
  const users = [...members.values()]
    .filter(({ kind, removed }) => !removed && kind !== "user")
    .toSorted((a, b) => memberId(a).localeCompare(memberId(b)))
    .map((member) => `    { user: ${JSON.stringify(userName(member, fleet))}${permissions(member)} }`);
  return [
    "# Who may use NATS. Written by muster-controller from the fleet's list of members: changes are overwritten.",
    "authorization {",
    "  users: [",
    ...(users.length > 0 ? users : [NOBODY]),
    "  ]",
    "}",
    "",
  ].join("\n");
}

/** The name in the certificate that belongs to this very key; the identity where an authority of the operator's own issued it. */
const userName = ({ key, kind, name }: Member, fleet: string) =>
  key === null ? identityUri({ fleet, kind, name }) : keyDnsName(key);

function permissions({ kind, name }: Member): string {
  if (kind === "controller") return "";
  const publish = JSON.stringify([agentSubject(name), pulseSubject(name), statesOfHost(name)]);
  return `, permissions: { publish: { allow: ${publish} }, subscribe: { allow: ${JSON.stringify([PRESENCE_REQUEST])} } }`;
}
