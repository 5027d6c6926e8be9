/** `muster skip`: continues without a node and records the reason. */
import type { Command } from "commander";
import type { RunCommand } from "../context/cli-context.ts";
import { examples } from "../context/examples.ts";
import { UsageError } from "../context/usage-error.ts";

export function addSkip(program: Command, act: RunCommand): void {
  const command = program
    .command("skip")
    .summary("continue without a node, with a reason")
    .argument("<run>", "CLUSTER.42, or the cluster; or an order, order.7")
    .argument(
      "<node>",
      "the node; for an order, the cluster whose next step is skipped; for a patch or a power step, the host",
    )
    .requiredOption("--reason <text>", "why, recorded with the run");
  examples(command, [
    ['muster skip bi-prod bi-04 --reason "host is being replaced"', "the run ends with bi-04 not verified"],
  ]);
  command.action((run: string, node: string, flags: { readonly reason: string }, self: Command) =>
    act(self, async (context) => {
      if (flags.reason.trim() === "") throw new UsageError("the reason is empty", 'say why: --reason "..."');
      const { sendRequest } = await import("../client/operator-request.ts");
      return sendRequest(context, run, { what: "skip", node, reason: flags.reason });
    }),
  );
}
