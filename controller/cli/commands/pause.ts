/** `muster pause`: issues no new commands. Running ones finish. */
import type { Command } from "commander";
import type { RunCommand } from "../context/cli-context.ts";
import { examples } from "../context/examples.ts";

export function addPause(program: Command, act: RunCommand): void {
  const command = program
    .command("pause")
    .summary("start nothing new; running commands finish")
    .argument("<run>", "CLUSTER.42, or the cluster; or an order, order.7")
    .option("--reason <text>", "why, recorded with the run", "");
  examples(command, [["muster pause bi-prod", "and later: muster resume bi-prod"]]);
  command.action((run: string, flags: { readonly reason: string }, self: Command) =>
    act(self, async (context) => {
      const { sendRequest } = await import("../client/operator-request.ts");
      return sendRequest(context, run, { what: "pause", reason: flags.reason });
    }),
  );
}
