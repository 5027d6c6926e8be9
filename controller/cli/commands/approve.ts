/** `muster approve`: shows what somebody else asks for, and starts it. */
import type { Command } from "commander";
import type { RunCommand } from "../context/cli-context.ts";
import { examples } from "../context/examples.ts";

export function addApprove(program: Command, act: RunCommand): void {
  const command = program
    .command("approve")
    .summary("approve and start another user's request")
    .description(
      "Checks the cluster, shows the plan that somebody else asks for, asks, and starts it: nothing else counts as approved.",
    )
    .argument("<approval>", "the plan, 9f3a2c11, or its cluster")
    .option("-y, --yes", "do not ask");
  examples(command, [["muster approve bi-prod", "shows the plan and asks first"]]);
  command.action((name: string, flags: { readonly yes?: boolean }, self: Command) =>
    act(self, async (context) => {
      const { approve } = await import("./answer-approval.ts");
      return approve(context, name, flags);
    }),
  );
}
