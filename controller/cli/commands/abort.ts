/** `muster abort`: settles open commands, pays what debts it can, frees the cluster. Undoes nothing. */
import type { Command } from "commander";
import type { RunCommand } from "../context/cli-context.ts";
import { examples } from "../context/examples.ts";

export function addAbort(program: Command, act: RunCommand): void {
  const command = program
    .command("abort")
    .summary("end a run; nothing is undone")
    .argument("<run>", "CLUSTER.42, or the cluster; or an order, order.7")
    .option("--reason <text>", "why, recorded with the run", "");
  examples(command, [["muster abort bi-prod", "running commands finish, the lock is released, nothing is undone"]]);
  command.action((run: string, flags: { readonly reason: string }, self: Command) =>
    act(self, async (context) => {
      const { sendRequest } = await import("../client/operator-request.ts");
      return sendRequest(context, run, { what: "abort", reason: flags.reason });
    }),
  );
}
