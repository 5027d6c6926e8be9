/** Makes a token with which somebody can join, and says what to type where. */
import type { IdentityKind } from "../../../shared/identity/identity.ts";
import type { InviteResponse as Invitation } from "../../../shared/wire/generated/muster/controller/v1/InviteResponse.ts";
import type { CliContext } from "../context/cli-context.ts";
import { currentUser } from "../context/current-user.ts";
import { EXIT } from "../context/exit-codes.ts";

export interface Invite {
  readonly kind: IdentityKind;
  readonly name: string;
  readonly role?: string;
  readonly clusters?: readonly string[];
  /** Writes the invitation into the controller's own folder: as root on its host, without calling it. */
  readonly offline?: boolean;
}

export async function invite(
  context: CliContext,
  { kind, name, role = "", clusters = [], offline }: Invite,
): Promise<number> {
  const { terminal, settings } = context;
  const request = { kind, name, role, clusters: [...clusters], who: currentUser(terminal.env) };
  const answer: Invitation = offline
    ? await (await import("../offline/invite-offline.ts")).inviteOffline(request)
    : await (await context.fleet()).call("Invite", request);
  const { token, controller, untilMs, identity } = answer;
  if (identity) {
    if (settings.output === "json") terminal.out(JSON.stringify({ kind, name, identity }, null, 2));
    else
      terminal.out(
        `${name} belongs to the fleet. Your authority must issue a certificate with this alternative name:\n\n    URI:${identity}`,
      );
    return EXIT.done;
  }
  const command = `${COMMANDS[kind]} ${controller}`;
  if (settings.output === "json") {
    terminal.out(JSON.stringify({ kind, name, command, token, until: new Date(untilMs).toISOString() }, null, 2));
    return EXIT.done;
  }
  terminal.out(
    [
      `${WHERE[kind](name)}, within 15 minutes:`,
      "",
      `    ${command}`,
      "",
      "It asks for this token, which works once:",
      "",
      `    ${token}`,
    ].join("\n"),
  );
  return EXIT.done;
}

const COMMANDS: Readonly<Record<IdentityKind, string>> = {
  agent: "muster-agent join",
  user: "muster login",
  controller: "muster-controller join",
};
const WHERE: Readonly<Record<IdentityKind, (name: string) => string>> = {
  agent: (name) => `On ${name}, as root`,
  user: (name) => `Where ${name} works`,
  controller: (name) => `On ${name}, as root`,
};
