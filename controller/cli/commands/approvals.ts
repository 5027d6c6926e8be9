/** `muster approvals`: what waits for the approval of a second person. */
import type { Command } from "commander";
import type { RunCommand } from "../context/cli-context.ts";
import { examples } from "../context/examples.ts";
import { EXIT } from "../context/exit-codes.ts";
import { printResult } from "../context/print-result.ts";

export function addApprovals(program: Command, act: RunCommand): void {
  const command = program
    .command("approvals")
    .summary("list pending and recent approval requests")
    .argument("[cluster]");
  examples(command, [["muster approvals", "what waits, and the last that were answered"]]);
  command.action((cluster: string | undefined, _: object, self: Command) =>
    act(self, async (context) => {
      const { renderApprovals } = await import("../output/render-approvals.ts");
      const { approvals } = await (await context.fleet()).call("ListApprovals", { cluster: cluster ?? "" });
      printResult(context, { approvals }, (style) => renderApprovals(approvals, style));
      return EXIT.done;
    }),
  );
}
