/** `muster token add|list|withdraw`: the API tokens of programs, and the join tokens that nobody has used yet. */
import { Option } from "commander";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import { formatRights, ROLES } from "../../../shared/roles.ts";
import { type CliContext, type MusterCommand, printResult } from "../context/cli-context.ts";
import { currentUser } from "../context/current-user.ts";
import { warnOfScope } from "./subcommands.ts";
import { ROLE, SCOPE } from "./user.ts";

export function addToken(program: MusterCommand): void {
  const group = program.command("token").alias("tokens").summary("make a token for a program; list or withdraw tokens");
  group.examples([
    ["muster token add prometheus --expires 180d", "prints a bearer token with the role of a viewer"],
    ["muster token list", "each controller has its own join tokens"],
    ["muster token withdraw ann", "every token for that name"],
  ]);
  group
    .command("add")
    .alias("create")
    .description("print an API token for a program; it replaces a token of the same name")
    .argument("<name>", "the program; runs name it token:NAME")
    .requiredOption("--expires <duration>", "how long it is valid, such as 90d; at most 400d")
    .addOption(new Option("--role <role>", ROLE).choices(ROLES).default("viewer"))
    .option(...SCOPE)
    .perform(addApiToken);
  group
    .command("list", { isDefault: true })
    .description("list the API tokens and this controller's unused join tokens, without their secrets")
    .perform((context) => showTokens(context, null));
  group
    .command("withdraw")
    .alias("revoke")
    .description("make an API token or an unused join token invalid")
    .argument("<id>", "its id in the list, or the name that it is for")
    .perform(showTokens);
}

/** Prints only the token on stdout, so that it can go straight into a file or a store of secrets. */
async function addApiToken(
  context: CliContext,
  name: string,
  {
    role,
    cluster: scope = [],
    expires,
  }: { readonly role: string; readonly cluster?: string[]; readonly expires: string },
): Promise<number> {
  const { dateAndTime } = await import("../output/text/times.ts");
  const who = currentUser(context.terminal.env);
  const made = await (await context.fleet()).call("CreateApiToken", { name, role, scope, expires, who });
  const rights = formatRights({ role, clusters: scope });
  context.terminal.err(
    sanitize(`The token ${name} is ${rights} until ${dateAndTime(made.untilMs)}. It is shown only now.`),
  );
  warnOfScope(context, name, role, scope);
  return printResult(context, made, () => made.token);
}

async function showTokens(context: CliContext, withdraw: string | null): Promise<number> {
  const { columns } = await import("../output/text/columns.ts");
  const { sanitizeMessage } = await import("../output/text/sanitize-message.ts");
  const { dateAndTime } = await import("../output/text/times.ts");
  const fleet = await context.fleet();
  const { tokens } = await (withdraw === null
    ? fleet.call("ListTokens", {})
    : fleet.call("WithdrawToken", { id: withdraw, who: currentUser(context.terminal.env) }));
  const rows = sanitizeMessage(tokens).map(({ id, kind, name, role, clusters, who, untilMs, count, used }) => ({
    cells: [
      id,
      name,
      count > 0
        ? `${used} of ${count} hosts`
        : [...(kind === "token" ? ["API token,"] : []), role || kind, ...clusters].join(" "),
      dateAndTime(untilMs),
      who,
    ],
  }));
  const heads = [withdraw === null ? "ID" : "WITHDRAWN", "FOR", "WHAT", "EXPIRES", "MADE BY"];
  return printResult(context, { tokens }, (style) =>
    rows.length === 0 ? "This controller has no unused tokens." : columns(heads, rows, style).join("\n"),
  );
}
