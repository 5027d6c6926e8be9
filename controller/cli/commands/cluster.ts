/** `muster cluster remove NAME`: stops managing a cluster. */
import type { Command } from "commander";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { CliContext, RunCommand } from "../context/cli-context.ts";
import { currentUser } from "../context/current-user.ts";
import { examples } from "../context/examples.ts";
import { EXIT } from "../context/exit-codes.ts";
import { printResult } from "../context/print-result.ts";

export function addCluster(program: Command, act: RunCommand): void {
  const group = program.command("cluster").summary("remove a cluster from Muster");
  examples(group, [["muster cluster remove bi-old", "`muster apply` adds it again"]]);
  group
    .command("remove <cluster>")
    .description("stop managing a cluster: keeps its history and does not touch its database")
    .option("--reason <text>", "why, for the journal", "")
    .action((name: string, { reason }: { readonly reason: string }, self: Command) =>
      act(self, (context) => removeCluster(context, name, reason)),
    );
}

async function removeCluster(context: CliContext, name: string, reason: string): Promise<number> {
  const who = currentUser(context.terminal.env);
  const removed = await (await context.fleet()).call("RemoveCluster", { name, who, reason });
  printResult(context, removed, () =>
    [
      `Removed ${name}. Its database was not touched, and its history stays: muster runs ${name}`,
      ...removed.warnings.map((warning) => `! ${sanitize(warning)}`),
    ].join("\n"),
  );
  return EXIT.done;
}
