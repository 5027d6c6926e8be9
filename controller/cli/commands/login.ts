/** `muster login HOST:PORT`: trades a token for a certificate in your name, which all later commands use. Also `whoami` and `logout`. */

import { rmSync } from "node:fs";
import { ENDPOINT } from "../../../shared/config/endpoint.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import { replaceFileSync } from "../../../shared/replace-file.ts";
import { type CliContext, type MusterCommand, printResult } from "../context/cli-context.ts";
import { currentUser } from "../context/current-user.ts";
import { EXIT, UsageError } from "../context/exit-codes.ts";
import { loginFiles, openAddressBook, readLogin } from "../login-files.ts";

/** A token has 53 characters. */
const MAX_TOKEN_BYTES = 1_000;

export function addLogin(program: MusterCommand): void {
  program
    .command("login")
    .summary("log in with a token from an admin")
    .argument("<host:port>", "the controller")
    .examples([["muster login db-admin:7410", "asks for the token that `muster user add` printed"]])
    .perform(login);
  const whoami = program.command("whoami").summary("your name and role, as the controller knows them");
  whoami.examples([["muster whoami", "and which controller you use"]]).perform(showCaller);
  const logout = program.command("logout").summary("revoke your certificate and delete it here");
  logout.examples([["muster logout", "the next login needs a new token"]]).perform(logOut);
}

async function login({ terminal, settings }: CliContext, controller: string): Promise<number> {
  if (!ENDPOINT.test(controller) || controller.startsWith("unix:"))
    throw new UsageError(`"${controller}" is not a controller address`, "write HOST:PORT, e.g. db-admin:7410");
  const { joinFleet } = await import("../../../shared/identity/join-fleet.ts");
  const question = "Token (from `muster user add`): ";
  const token = terminal.interactive ? await terminal.ask(question) : await terminal.readAll(MAX_TOKEN_BYTES);
  const files = loginFiles(terminal.env);
  const { name, controllers } = await joinFleet({ controller, token, kind: "user", name: "", files: files.tls });
  replaceFileSync(files.controller, `${controller}\n`);
  openAddressBook(terminal.env).write(controllers.length > 1 ? controllers : []);
  terminal.out(settings.output === "json" ? JSON.stringify({ name, controller }) : `You are ${name} at ${controller}.`);
  return EXIT.done;
}

async function showCaller(context: CliContext): Promise<number> {
  const caller = await (await context.fleet()).call("WhoAmI", { who: currentUser(context.terminal.env) });
  const { name, role, clusters, controller } = caller;
  return printResult(context, caller, () =>
    sanitize(`You are ${name} at ${controller}: ${role} of ${clusters.join(", ") || "all clusters"}.`),
  );
}

/** Only the stored login, whatever certificate the flags name. Its files are deleted even if no controller answers. */
async function logOut(context: CliContext): Promise<number> {
  const { terminal, settings } = context;
  const stored = readLogin(terminal.env);
  let revoked = false;
  if (stored) {
    const { openSession } = await import("../client/session.ts");
    try {
      const session = openSession(settings.controller, stored.tls, undefined, settings.book);
      const { warnings } = await session.call("Logout", {}).finally(session.close);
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
