/** `muster quiesce CLUSTER NODE`: takes one node down without interrupting its work, if the product can do that. */
import type { Command } from "commander";
import type { RunCommand } from "../context/cli-context.ts";
import { examples } from "../context/examples.ts";
import { change } from "./change.ts";
import { addChangeFlags, type ChangeFlags } from "./change-flags.ts";

export function addQuiesce(program: Command, act: RunCommand): void {
  const command = program
    .command("quiesce")
    .summary("bring one node down without interrupting its work, if supported")
    .description(
      "Checks the cluster, shows the plan, asks, then lets one node finish its work and go down. It stays down until a start.",
    )
    .argument("<cluster>", "the cluster")
    .argument("<node>", "the node; one at a time");
  examples(addChangeFlags(command, "quiesce"), [
    ["muster quiesce oc-prod f-3", "shows the plan and asks first"],
    ["muster quiesce oc-prod f-3 --on-held cancel", "cancels queries that ran before it and hold it"],
  ]);
  command.action((cluster: string, node: string, flags: ChangeFlags, self: Command) =>
    act(self, (context) => change(context, "quiesce", [cluster], { ...flags, nodes: [node] })),
  );
}
