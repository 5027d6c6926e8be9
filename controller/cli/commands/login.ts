/** `muster login HOST:PORT`: gets a session or a certificate in your name, which all later commands use. Also `whoami` and `logout`. */

import { rmSync } from "node:fs";
import { ENDPOINT } from "../../../shared/config/endpoint.ts";
import type { MusterError } from "../../../shared/errors.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import { replaceFileSync } from "../../../shared/replace-file.ts";
import { formatRights } from "../../../shared/roles.ts";
import { type CliContext, type MusterCommand, printResult } from "../context/cli-context.ts";
import { currentUser } from "../context/current-user.ts";
import { EXIT, UsageError } from "../context/exit-codes.ts";
import type { Terminal } from "../context/terminal.ts";
import {
  loginFiles,
  openAddressBook,
  readLogin,
  readSession,
  type StoredSession,
  writeSession,
} from "../login-files.ts";

/** A token has 53 characters. */
const MAX_TOKEN_BYTES = 1_000;

export function addLogin(program: MusterCommand): void {
  const command = program
    .command("login")
    .summary("log in by single sign-on, or with a token from an admin")
    .argument("[host:port]", "the controller; default: that of your last single sign-on")
    .option("--sso", "use single sign-on, and do not ask for a token")
    .examples([
      ["muster login db-admin:7410", "asks for the token that `muster user add` printed"],
      ["muster login db-admin:7410 --sso", "prints a code to confirm in a browser on any device"],
    ]);
  command.perform((context, controller: string | undefined) => login(context, controller, command.optsWithGlobals()));
  const whoami = program.command("whoami").summary("your name and role, as the controller knows them");
  whoami.examples([["muster whoami", "and which controller you use"]]).perform(showCaller);
  const logout = program.command("logout").summary("end your session, or revoke your certificate");
  logout.examples([["muster logout", "after a certificate, the next login needs a new token"]]).perform(logOut);
}

async function login(
  { terminal, settings }: CliContext,
  named: string | undefined,
  flags: { readonly sso?: boolean; readonly ca?: string },
): Promise<number> {
  const { env } = terminal;
  const earlier = readSession(env);
  const controller = named ?? earlier?.controller;
  if (controller === undefined)
    throw new UsageError("log in where?", "name the controller, e.g. muster login db-admin:7410");
  if (!ENDPOINT.test(controller) || controller.startsWith("unix:"))
    throw new UsageError(`"${controller}" is not a controller address`, "write HOST:PORT, e.g. db-admin:7410");
  const { joinFleet } = await import("../../../shared/identity/join-fleet.ts");
  const { signOn } = await import("../client/sign-on.ts");
  const token = flags.sso || named === undefined ? "" : await askForToken(terminal);
  const files = loginFiles(env);
  let joined: { readonly name: string; readonly controllers: readonly string[] };
  if (token === "") {
    const session = await signOn(terminal, controller, flags.ca ?? (env.MUSTER_CA || undefined));
    writeSession(env, session);
    joined = session;
  } else {
    joined = await joinFleet({ controller, token, kind: "user", name: "", files: files.tls });
    replaceFileSync(files.controller, `${controller}\n`);
    if (earlier) writeSession(env, { ...earlier, token: "" });
  }
  const { name, controllers } = joined;
  openAddressBook(env).write(controllers.length > 1 ? controllers : []);
  terminal.out(
    settings.output === "json" ? JSON.stringify({ name, controller }) : sanitize(`You are ${name} at ${controller}.`),
  );
  return EXIT.done;
}

/** Empty for single sign-on. A script whose token is missing must fail, and not wait for a person. */
async function askForToken(terminal: Terminal): Promise<string> {
  if (!terminal.interactive) {
    const token = (await terminal.readAll(MAX_TOKEN_BYTES)).trim();
    if (token !== "") return token;
  }
  const typed = terminal.interactive
    ? await terminal.askLine("Token (from `muster user add`), or Enter for single sign-on: ")
    : null;
  if (typed === null)
    throw new UsageError("no token was given", "give the one that muster user add printed, or add --sso");
  return typed.trim();
}

async function showCaller(context: CliContext): Promise<number> {
  const caller = await (await context.fleet()).call("WhoAmI", { who: currentUser(context.terminal.env) });
  return printResult(context, caller, () =>
    sanitize(`You are ${caller.name} at ${caller.controller}: ${formatRights(caller)}.`),
  );
}

/** Only the stored login, whatever certificate the flags name. Its files are deleted even if no controller answers. */
async function logOut(context: CliContext): Promise<number> {
  const { terminal, settings } = context;
  const session = readSession(terminal.env);
  if (session?.token) return await endSession(context, session);
  const stored = readLogin(terminal.env);
  let revoked = false;
  if (stored) {
    const { openSession } = await import("../client/session.ts");
    try {
      const fleet = openSession(settings.controller, stored.tls, undefined, settings.book);
      const { warnings } = await fleet.call("Logout", {}).finally(fleet.close);
      for (const warning of warnings) terminal.err(sanitize(`! ${warning}`));
      revoked = true;
    } catch (error) {
      terminal.err(sanitize(`! The certificate was not revoked: ${(error as Error).message}`));
      terminal.err("  Copies of it and console sessions end with: muster user remove NAME");
    }
    const { controller, controllers } = loginFiles(terminal.env);
    for (const file of [...Object.values(stored.tls), controller, controllers]) rmSync(file, { force: true });
  }
  return printResult(context, { controller: stored?.controller ?? "", revoked }, () =>
    stored ? `Logged out of ${stored.controller}.` : "You are not logged in.",
  );
}

/** A certificate that this user has too stays valid, and counts from now on. */
async function endSession(context: CliContext, session: StoredSession): Promise<number> {
  const { terminal, settings } = context;
  const { openSession } = await import("../client/session.ts");
  const fleet = openSession(
    settings.isNamed ? settings.controller : session.controller,
    session,
    undefined,
    settings.book,
  );
  const failure = await fleet.call("Logout", {}).then(
    () => null,
    (error: MusterError) => (error.code === "no-session" ? null : error.message),
  );
  fleet.close();
  if (failure !== null)
    terminal.err(sanitize(`! The session was only deleted here, so a copy of it works until it expires: ${failure}`));
  writeSession(terminal.env, { ...session, token: "" });
  const rest = readLogin(terminal.env)
    ? " Commands now use your certificate; another muster logout would revoke it."
    : "";
  return printResult(
    context,
    { controller: session.controller, revoked: failure === null },
    () => `Logged out of ${session.controller}.${rest}`,
  );
}
