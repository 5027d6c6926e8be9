/** `muster log`: the full history of a run: what was done, who decided it, and why. */
import type { Command } from "commander";
import type { RunCommand } from "../context/cli-context.ts";
import { examples } from "../context/examples.ts";
import { EXIT } from "../context/exit-codes.ts";
import { printResult } from "../context/print-result.ts";

export function addLog(program: Command, act: RunCommand): void {
  const command = program
    .command("log")
    .summary("show a run's events, and who did what")
    .description(
      "Who asked for what and why, each command with its duration and exit, each gate with what was seen, in order.",
    )
    .argument("<run>", "CLUSTER.42, or the cluster for its open or last run; or an order, order.7");
  examples(command, [
    ["muster log bi-prod.42", "in order, times in UTC"],
    ["muster log bi-prod.42 -o markdown", "to paste into a change ticket"],
  ]);
  command.action((run: string, _: object, self: Command) =>
    act(self, async (context) => {
      const { logDocument } = await import("../output/log/log-document.ts");
      const { renderLogMarkdown } = await import("../output/log/log-markdown.ts");
      const { renderLog } = await import("../output/log/render-log.ts");
      const { wholeLog } = await import("../client/whole-log.ts");
      const log = await wholeLog(await context.fleet(), run);
      printResult(context, logDocument(log), (style) =>
        context.settings.output === "markdown" ? renderLogMarkdown(log) : renderLog(log, style),
      );
      return EXIT.done;
    }),
  );
}
