/** `muster runs`: lists the runs, newest first, with who started each and how it ended. */
import { InvalidArgumentError } from "commander";
import { type MusterCommand, printResult } from "../context/cli-context.ts";
import { SELECTOR_FLAG } from "./several-clusters.ts";

interface RunsFlags extends Partial<Record<"selector" | "since" | "until" | "state" | "who" | "ticket", string>> {
  readonly limit: number;
  readonly orders?: boolean;
}

export function addRuns(program: MusterCommand): void {
  program
    .command("runs")
    .summary("list runs, who started them, and their results")
    .argument("[cluster]")
    .option("-n, --limit <count>", "maximum number of runs", wholeNumber, 20)
    .option(...SELECTOR_FLAG)
    .option("--since <time>", "begun since this long ago (12h), or since this ISO date or time")
    .option("--until <time>", "begun before it")
    .option("--state <states>", "running, paused, aborting, done, failed or aborted; separated by commas")
    .option("--who <name>", "started by this person")
    .option("--ticket <id>", "with this ticket")
    .option("--orders", "also list the jobs of several runs, such as patches and drains")
    .examples([
      ["muster runs bi-prod -n 5", "the last five"],
      ["muster runs --since 12h --orders", "what happened last night"],
    ])
    .perform(async (context, cluster: string | undefined, flags: RunsFlags) => {
      const { renderRuns } = await import("../output/render-lists.ts");
      const { limit, selector = "", since = "", until = "", state, who = "", ticket = "", orders = false } = flags;
      const request = {
        cluster: cluster ?? "",
        limit,
        selector,
        since,
        until,
        states: state?.split(",") ?? [],
        startedBy: who,
        ticket,
        orders,
      };
      const list = await (await context.fleet()).call("ListRuns", request);
      const isFiltered = [selector, since, until, state, who, ticket].some(Boolean);
      const more = isFiltered && list.nextCursor ? "\nMore runs match: raise --limit." : "";
      const hint = orders ? "" : "\nAdd --orders for patches and drains.";
      return printResult(
        context,
        list,
        (style) =>
          `${isFiltered && list.runs.length === 0 ? "No run matches." : renderRuns(list.runs, style)}${more}${hint}`,
      );
    });
}

export function wholeNumber(text: string): number {
  const value = Number(text);
  if (!Number.isInteger(value) || value < 1 || value > 10_000)
    throw new InvalidArgumentError("write a whole number, 1 to 10000");
  return value;
}
