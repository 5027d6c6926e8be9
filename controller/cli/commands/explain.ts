/** `muster explain` (alias `why`): what a run waits for, where, since when, and what the options are. */
import type { Command } from "commander";
import type { RunCommand } from "../context/cli-context.ts";
import { examples } from "../context/examples.ts";
import { EXIT } from "../context/exit-codes.ts";
import { printResult } from "../context/print-result.ts";

export function addExplain(program: Command, act: RunCommand): void {
  const command = program
    .command("explain")
    .alias("why")
    .summary("why a run waits or paused, and what to choose")
    .argument("<run>", "CLUSTER.42, or the cluster for its open run or present state; or an order, order.7");
  examples(command, [["muster why bi-prod", "what it waits for, or why it paused"]]);
  command.action((run: string, _: object, self: Command) =>
    act(self, async (context) => {
      const { latestState } = await import("../client/states.ts");
      const now = await latestState(await context.fleet(), run, true);
      printResult(context, now.document, (style) => now.explain(context.terminal.clock.wall(), style));
      return EXIT.done;
    }),
  );
}
