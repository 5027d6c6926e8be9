/** `muster apply`: stores a cluster file in the controller. */
import { resolve } from "node:path";
import type { Command } from "commander";
import { readText } from "../../../shared/document/read-text.ts";
import { LIMITS } from "../../../shared/limits.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { RunCommand } from "../context/cli-context.ts";
import { currentUser } from "../context/current-user.ts";
import { examples } from "../context/examples.ts";
import { EXIT } from "../context/exit-codes.ts";
import { printResult } from "../context/print-result.ts";

export function addApply(program: Command, act: RunCommand): void {
  const command = program
    .command("apply")
    .summary("store a cluster file, or its new version")
    .requiredOption("-f, --file <file>", "the cluster file");
  examples(command, [["muster apply -f bi-prod.yaml", "from now on Muster uses this file for bi-prod"]]);
  command.action((flags: { readonly file: string }, self: Command) =>
    act(self, async (context) => {
      const text = readText(flags.file, LIMITS.clusterFile.bytes);
      const { cluster, changed, says } = await (await context.fleet()).call("Apply", {
        file: resolve(flags.file),
        text,
        who: currentUser(context.terminal.env),
      });
      const said = `${cluster?.name ?? "?"}: ${changed ? "stored as" : "unchanged, still"} version ${cluster?.version ?? "?"}, ${cluster?.nodes ?? 0} nodes on ${cluster?.hosts ?? 0} hosts`;
      const odd = says.map((text) => `\n! ${sanitize(text)}`).join("");
      printResult(context, { cluster, changed, says }, () => `${said}${odd}`);
      return EXIT.done;
    }),
  );
}
