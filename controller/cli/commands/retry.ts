/** `muster retry`: repeats a node's step, unless a new observation already shows its goal. */
import type { Command } from "commander";
import type { RunCommand } from "../context/cli-context.ts";
import { examples } from "../context/examples.ts";
import { UsageError } from "../context/usage-error.ts";

export function addRetry(program: Command, act: RunCommand): void {
  const command = program
    .command("retry")
    .summary("run a node's failed command once more")
    .argument("<run>", "CLUSTER.42, or the cluster")
    .argument("<node>")
    .option("--hard-off", "of an order and a host whose shutdown hangs: cut its power through its device")
    .option("--reason <text>", "why, for --hard-off");
  examples(command, [
    ["muster retry bi-prod bi-04", "the node is checked first"],
    ['muster retry order.7 db-1 --hard-off --reason "hangs"', "what its disks have not written is lost"],
  ]);
  command.action(
    (run: string, node: string, { hardOff, reason = "" }: { hardOff?: boolean; reason?: string }, self: Command) =>
      act(self, async (context) => {
        if (hardOff && reason.trim() === "")
          throw new UsageError("--hard-off needs a reason", 'say why: --reason "..."');
        const { sendRequest } = await import("../client/operator-request.ts");
        return sendRequest(context, run, hardOff ? { what: "hard-off", node, reason } : { what: "retry", node });
      }),
  );
}
