/** `muster decline`: refuses what somebody asks for, or withdraws what one has asked for oneself. */
import type { Command } from "commander";
import type { RunCommand } from "../context/cli-context.ts";
import { examples } from "../context/examples.ts";

export function addDecline(program: Command, act: RunCommand): void {
  const command = program
    .command("decline")
    .summary("decline a request, or withdraw your own")
    .argument("<approval>", "the plan, 9f3a2c11, or its cluster")
    .option("--reason <text>", "why; shown to the requester", "");
  examples(command, [['muster decline bi-prod --reason "after the month-end report"', "nothing is started"]]);
  command.action((name: string, flags: { readonly reason: string }, self: Command) =>
    act(self, async (context) => {
      const { decline } = await import("./answer-approval.ts");
      return decline(context, name, flags.reason);
    }),
  );
}
