/** `muster user add|role|remove NAME`: who may use the controller, and for what. */
import { Argument, Option } from "commander";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import { ROLES } from "../../../shared/roles.ts";
import { type CliContext, type MusterCommand, printResult } from "../context/cli-context.ts";
import { currentUser } from "../context/current-user.ts";
import { EXIT } from "../context/exit-codes.ts";
import { addMemberCommands, formatWarnings, shareFlags, warnOfScope } from "./subcommands.ts";

interface ScopeFlags {
  readonly cluster?: string[];
  readonly allClusters?: boolean;
  readonly expires?: string;
}

export const ROLE =
  "viewers see everything, approvers also approve, operators also run, admins also manage hosts and users";
export const SCOPE = ["--cluster <name...>", "the role is for these clusters only; others can be seen"] as const;

export function addUser(program: MusterCommand): void {
  const command = program.command("user").summary("add or remove a user, or change a role");
  command.examples([
    ["muster user add ann --role operator", "prints a token for `muster login`"],
    ["muster user role ann admin", "needs no new login"],
    ["muster user remove ann", "takes effect at once"],
  ]);
  addMemberCommands(command, "user", "the person, as runs will name them")
    .addOption(new Option("--role <role>", ROLE).choices(ROLES).default("viewer"))
    .option(...SCOPE)
    .option("--expires <duration>", "how long the certificate is valid, such as 90d (default: for ever)");
  shareFlags(command);
  command
    .command("role <name>")
    .description("change a user's role; without a flag, for the same clusters as before")
    .addArgument(new Argument("<role>", ROLE).choices(ROLES))
    .option(...SCOPE)
    .option("--all-clusters", "the role is for every cluster")
    .option("--expires <duration>", "how long the certificate is valid from now on, such as 90d; or never")
    .perform(setRole);
}

async function setRole(context: CliContext, name: string, role: string, flags: ScopeFlags): Promise<number> {
  const { cluster: scope = [], allClusters = false, expires = "" } = flags;
  const who = currentUser(context.terminal.env);
  const member = await (await context.fleet()).call("SetRole", { name, role, scope, allClusters, expires, who });
  const result = sanitize(`${name} is now ${role} of ${member.clusters.join(", ") || "all clusters"}.`);
  printResult(context, member, () => `${result}${formatWarnings(member.warnings)}`);
  warnOfScope(context, name, role, member.clusters);
  return EXIT.done;
}
