/** `muster nodes` lists the nodes of all clusters, and `muster wait` waits for those of one. */
import { Option } from "commander";
import type { NodeRow } from "../../../shared/wire/generated/muster/controller/v1/NodeRow.ts";
import type { CliContext, MusterCommand } from "../context/cli-context.ts";
import { printResult } from "../context/cli-context.ts";
import { SELECTOR_FLAG } from "./several-clusters.ts";
import type { WaitFlags } from "./wait-for-cluster.ts";

interface NodesFlags
  extends Partial<Record<"selector" | "state" | "product" | "role" | "host" | "serverVersion", string>> {
  readonly needsRestart?: boolean;
}

export function addNodes(program: MusterCommand): void {
  program
    .command("nodes")
    .summary("list nodes by state, version and more")
    .argument("[cluster]")
    .option(...SELECTOR_FLAG)
    .option(
      "--state <states>",
      "up, stopped, moving, partial, unknown, failed, or down for all but up; separated by commas",
    )
    .option("--product <product>", "only of this product")
    .option("--role <role>", "only with this role, or leader for those that lead now")
    .option("--host <host>", "only on this host")
    .option("--server-version <version>", "whose last known version begins so, such as 8.5")
    .option("--needs-restart", "only those that were seen to need a restart")
    .examples([
      ["muster nodes -l env=prod --state down", "what is not up, and since when"],
      ["muster nodes --server-version 8.5", "which still run that version"],
    ])
    .perform(showNodes);
}

async function showNodes(
  context: CliContext,
  cluster: string | undefined,
  { state, needsRestart, ...filters }: NodesFlags,
): Promise<number> {
  const { renderNodes } = await import("../output/render-nodes.ts");
  const fleet = await context.fleet();
  const request = {
    ...filters,
    cluster: cluster ?? "",
    states: state?.split(",") ?? [],
    needsRestart: needsRestart ? "yes" : "",
  };
  const nodes: NodeRow[] = [];
  let cursor = "";
  do {
    const page = await fleet.call("ListNodes", { ...request, cursor });
    nodes.push(...page.nodes);
    cursor = page.nextCursor;
    if (cursor === "" && page.hiddenNodes > 0)
      context.terminal.err(
        `Not shown, because your role is not for their clusters: ${page.hiddenNodes} more on that host.`,
      );
  } while (cursor !== "");
  const exit = printResult(context, { nodes }, (style) => renderNodes(nodes, style));
  const unchecked = needsRestart
    ? (await fleet.call("ListNodes", { ...request, needsRestart: "unknown", limit: 1 })).total
    : 0;
  if (unchecked > 0)
    context.terminal.err(
      `Not fully checked, so they may need a restart too: ${unchecked} more. See: muster nodes -o wide`,
    );
  return exit;
}

export function addWait(program: MusterCommand): void {
  program
    .command("wait")
    .summary("wait until a cluster is up or stopped")
    .description(
      "Exits 0 once new observations show every node in that state and no run is open, and 1 at the timeout.",
    )
    .argument("<cluster>")
    .addOption(new Option("--for <state>", "the state of every node").choices(["up", "stopped"]).makeOptionMandatory())
    .option("--timeout <duration>", "how long to wait", "10m")
    .examples([["muster wait bi-prod --for stopped", "before a script cuts the power"]])
    .perform(async (context, cluster: string, flags: WaitFlags) =>
      (await import("./wait-for-cluster.ts")).waitForCluster(context, cluster, flags),
    );
}
