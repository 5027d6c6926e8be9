/** What the commands with subcommands share. */
import { type Command, Option } from "commander";
import type { IdentityKind } from "../../../shared/identity/identity.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import { type CliContext, type MusterCommand, printResult } from "../context/cli-context.ts";
import { currentUser } from "../context/current-user.ts";

/** Accepts the flags of the subcommands so far anywhere after the group's name, as released scripts write them. */
export function shareFlags(group: MusterCommand): void {
  const options = new Map(group.commands.flatMap(({ options }) => options.map((one) => [one.flags, one])));
  for (const { flags, argChoices } of options.values()) {
    const option = new Option(flags).hideHelp();
    group.addOption(argChoices ? option.choices(argChoices) : option);
  }
  group.hook("preAction", (_, command) => {
    for (const [name, value] of Object.entries(group.opts())) command.setOptionValue(name, value);
  });
}

/** To append to a result: one line each. */
export const formatWarnings = (warnings: readonly string[]): string =>
  warnings.map((warning) => `\n! ${sanitize(warning)}`).join("");

/** `--cluster` limits what a user changes. It hides nothing. */
export function warnOfScope({ terminal }: CliContext, name: string, role: string, clusters: readonly string[]): void {
  if (role !== "viewer" || clusters.length === 0) return;
  terminal.err(
    sanitize(`! --cluster does not limit a viewer: ${name} can read every cluster, with its runs and logs.`),
  );
}

interface InviteFlags {
  readonly count?: number;
  readonly expires?: string;
  readonly role?: string;
  readonly cluster?: readonly string[];
  readonly offline?: boolean;
}

/** Adds `add` and `remove` for one kind of member. Returns `add`, for flags of its own. */
export function addMemberCommands(group: MusterCommand, kind: IdentityKind, nameHelp: string): Command {
  const argument = kind === "agent" ? "<host>" : "<name>";
  const add = group
    .command("add")
    .description("print a token and the command to join with")
    .argument(argument, nameHelp)
    .perform(
      async (
        context,
        name: string,
        { role = "", cluster = [], offline = false, count = 0, expires = "" }: InviteFlags,
      ) => {
        const { invite, inviteHosts } = await import("../client/invite.ts");
        if (kind === "agent" && (count > 0 || expires !== ""))
          return await inviteHosts(context, { name, count, expires }, offline);
        const exit = await invite(context, { kind, name, role, clusters: cluster, expires, offline });
        warnOfScope(context, name, role, cluster);
        return exit;
      },
    );
  group
    .command("remove")
    .description(`revoke the certificate${kind === "user" ? ", sessions" : ""} and unused tokens, at once`)
    .argument(argument, nameHelp)
    .perform(async (context, name: string) => {
      const who = currentUser(context.terminal.env);
      const member = await (await context.fleet()).call("RemoveMember", { kind, name, who });
      return printResult(
        context,
        member,
        () =>
          `${name} ${member.kind === "sso" ? "is logged out everywhere" : "does not belong to this fleet any more"}.${formatWarnings(member.warnings)}`,
      );
    });
  return add;
}
