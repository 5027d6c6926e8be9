/** `muster cluster`, `clusters` and `apply`: the clusters that the controller knows. */

import { sanitize, sanitizeLines } from "../../../shared/parsers/sanitize.ts";
import { type CliContext, type MusterCommand, printResult } from "../context/cli-context.ts";
import { currentUser } from "../context/current-user.ts";
import { SELECTOR_FLAG } from "./several-clusters.ts";

export function addCluster(program: MusterCommand): void {
  const group = program.command("cluster").summary("show a cluster's file, or remove the cluster");
  group.examples([
    ["muster cluster show bi-prod", "the file that Muster uses for it"],
    ["muster cluster remove bi-old", "`muster apply` adds it again"],
  ]);
  group
    .command("show <cluster>")
    .description("print the applied cluster file; needs the operator role")
    .perform((context, name: string) => showCluster(context, name));
  group
    .command("remove <cluster>")
    .description("stop managing a cluster: keeps its history and does not touch its database")
    .option("--reason <text>", "why, for the journal", "")
    .option("--holds <keep|lift>", "needed if its units are held; after lift, a boot may start them in any order")
    .perform((context, name: string, flags: RemoveFlags) => removeCluster(context, name, flags));
}

/** Only the file goes to stdout, so that it can be saved and applied again. */
async function showCluster(context: CliContext, cluster: string): Promise<number> {
  const file = await (await context.fleet()).call("GetClusterFile", { cluster });
  if (file.warning !== "") context.terminal.err(`! ${sanitize(file.warning)}`);
  return printResult(context, file, () => sanitizeLines(file.text).join("\n").replace(/\n$/, ""));
}

interface RemoveFlags {
  readonly reason: string;
  readonly holds?: string;
}

async function removeCluster(context: CliContext, name: string, { reason, holds = "" }: RemoveFlags): Promise<number> {
  const who = currentUser(context.terminal.env);
  const removed = await (await context.fleet()).call("RemoveCluster", { name, who, reason, holds });
  return printResult(context, removed, () =>
    [
      `Removed ${name}. Muster has neither stopped nor started its database, and its history stays: muster runs ${name}`,
      ...removed.warnings.map((warning) => `! ${sanitize(warning)}`),
    ].join("\n"),
  );
}

/** `muster clusters`: lists the stored clusters. */
export function addClusters(program: MusterCommand): void {
  program
    .command("clusters")
    .summary("the clusters the controller knows")
    .examples([["muster clusters", "each with the version of its file in the store"]])
    .option(...SELECTOR_FLAG)
    .perform(async (context, { selector = "" }: { readonly selector?: string }) => {
      const { renderClusters } = await import("../output/render-lists.ts");
      const list = await (await context.fleet()).call("ListClusters", { selector });
      return printResult(context, list, (style) =>
        selector !== "" && list.clusters.length === 0 ? "No cluster matches." : renderClusters(list.clusters, style),
      );
    });
}

/** `muster apply`: stores cluster files in the controller. */
export function addApply(program: MusterCommand): void {
  program
    .command("apply")
    .summary("store cluster files, or their new versions")
    .description(
      "Stores cluster files in the controller, each after those that it needs. Checks all before it stores any.",
    )
    .requiredOption("-f, --file <file...>", "cluster files, or folders of them; repeatable")
    .option("--dry-run", "only show what would change")
    .examples([
      ["muster apply -f bi-prod.yaml", "from now on Muster uses this file for bi-prod"],
      ["muster apply -f site/", "the .yaml, .yml and .json files there"],
      ["muster apply -f site/ --dry-run", "what would change; nothing is stored"],
    ])
    .perform(async (context, { file, dryRun = false }: { readonly file: string[]; readonly dryRun?: boolean }) => {
      const { applyFiles } = await import("./apply-files.ts");
      return await applyFiles(context, file, dryRun);
    });
}
