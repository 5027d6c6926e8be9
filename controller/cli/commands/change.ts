/** `muster stop|start|restart|roll`: plans, asks for confirmation, starts it and shows its progress. */
import type { Procedure } from "../../../shared/definition/procedures.ts";
import type { CliContext, MusterCommand } from "../context/cli-context.ts";
import { UsageError } from "../context/exit-codes.ts";
import { addChangeFlags, type ChangeFlags } from "./change-flags.ts";
import { SELECTOR_FLAG, selectSeveral } from "./several-clusters.ts";

const SUMMARY: Readonly<Record<Procedure | "patch", string>> = {
  stop: "bring a cluster down in its product's order",
  start: "bring a cluster up in its product's order",
  restart: "stop a cluster, then start it",
  roll: "restart node by node, if supported",
  patch: "update and reboot the hosts, one after another",
  quiesce: "bring one node down without interrupting its work, if supported",
};

export function addChange(program: MusterCommand, verb: Procedure | "patch"): void {
  const command = program
    .command(verb)
    .summary(SUMMARY[verb])
    .description(`Checks the cluster, shows the plan, asks, then runs it and shows its progress: ${SUMMARY[verb]}.`)
    .argument("[cluster...]", "one or more clusters; several run in dependency order")
    .option("--all", "every cluster the controller knows")
    .option(...SELECTOR_FLAG);
  addChangeFlags(command, verb);
  command
    .examples([
      [`muster ${verb} wh-prod --reason "kernel update"`, "shows the plan and asks first"],
      [`muster ${verb} wh-prod --yes --ticket CHG-7`, "in a script: asks nothing, waits for the end"],
    ])
    .perform((context, clusters: string[], flags: ChangeFlags) => change(context, verb, clusters, flags));
}

/** Rehearsals use it too, so that they show what the real command would. */
export async function change(
  context: CliContext,
  verb: Procedure | "patch",
  clusters: readonly string[],
  flags: ChangeFlags,
): Promise<number> {
  const several = await selectSeveral(context, verb, clusters, flags);
  const [cluster = ""] = clusters;
  if (!several && cluster === "")
    throw new UsageError("missing required argument 'cluster'", `name one: muster ${verb} CLUSTER, or --all`);
  const { confirmAndStart } = await import("./confirm-and-start.ts");
  const { planJob } = await import("./plan-job.ts");
  const { planRun } = await import("./plan-run.ts");
  const fleet = await context.fleet();
  const planNow = () => (several ? planJob(fleet, verb, several, flags, true) : planRun(fleet, verb, cluster, flags));
  return await confirmAndStart(context, fleet, planNow, flags);
}

/** `muster quiesce CLUSTER NODE`: takes one node down without interrupting its work, if the product can do that. */
export function addQuiesce(program: MusterCommand): void {
  const command = program
    .command("quiesce")
    .summary("bring one node down without interrupting its work, if supported")
    .description(
      "Checks the cluster, shows the plan, asks, then lets one node finish its work and go down. It stays down until a start.",
    )
    .argument("<cluster>", "the cluster")
    .argument("<node>", "the node; one at a time");
  addChangeFlags(command, "quiesce");
  command
    .examples([
      ["muster quiesce oc-prod f-3", "shows the plan and asks first"],
      ["muster quiesce oc-prod f-3 --on-held cancel", "cancels queries that ran before it and block it"],
    ])
    .perform((context, cluster: string, node: string, flags: ChangeFlags) =>
      change(context, "quiesce", [cluster], { ...flags, nodes: [node] }),
    );
}
