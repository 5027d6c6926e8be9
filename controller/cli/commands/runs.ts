/** `muster runs`: lists the runs, newest first, with who started each and how it ended. */
import { InvalidArgumentError } from "commander";
import { MusterError } from "../../../shared/errors.ts";
import type { RunInfo } from "../../../shared/wire/generated/muster/controller/v1/RunInfo.ts";
import type { FleetSession } from "../client/session.ts";
import { type MusterCommand, printResult } from "../context/cli-context.ts";
import type { ListedWork } from "../output/render-lists.ts";
import { SELECTOR_FLAG } from "./several-clusters.ts";

interface RunsFlags extends Partial<Record<"selector" | "since" | "until" | "state" | "who" | "ticket", string>> {
  readonly limit: number;
  readonly orders?: boolean;
}

export function addRuns(program: MusterCommand): void {
  program
    .command("runs")
    .summary("list runs and jobs, who started them, and their results")
    .argument("[cluster]")
    .option("-n, --limit <count>", "maximum number of runs", wholeNumber, 20)
    .option(...SELECTOR_FLAG)
    .option("--since <time>", "begun since this long ago (12h), or since this ISO date or time")
    .option("--until <time>", "begun before it")
    .option("--state <states>", "running, paused, aborting, done, failed or aborted; separated by commas")
    .option("--who <name>", "started by this person")
    .option("--ticket <id>", "with this ticket")
    .option("--orders", "with -o json: also list jobs, such as patches and drains")
    .examples([
      ["muster runs bi-prod -n 5", "the last five"],
      ["muster runs --since 12h", "what happened last night"],
    ])
    .perform(async (context, cluster: string | undefined, flags: RunsFlags) => {
      const { renderRuns } = await import("../output/render-lists.ts");
      const { limit, selector = "", since = "", until = "", state, who = "", ticket = "", orders = false } = flags;
      const isTable = context.settings.output !== "json";
      const request = {
        cluster: cluster ?? "",
        limit,
        selector,
        since,
        until,
        states: state?.split(",") ?? [],
        startedBy: who,
        ticket,
        orders: orders || isTable,
      };
      const fleet = await context.fleet();
      const list = await fleet.call("ListRuns", request);
      const rows = isTable ? await addMissingJobs(fleet, list.runs) : [];
      const isFiltered = [selector, since, until, state, who, ticket].some(Boolean);
      const more = isFiltered && list.nextCursor ? "\nMore runs match: raise --limit." : "";
      return printResult(
        context,
        list,
        (style) => `${isFiltered && list.runs.length === 0 ? "No run matches." : renderRuns(rows, style)}${more}`,
      );
    });
}

/** A job begins before its runs, so the limit or a filter may have left it out. */
async function addMissingJobs(fleet: FleetSession, runs: readonly RunInfo[]): Promise<ListedWork[]> {
  const listed = new Set(runs.map(({ id }) => id));
  const missing = new Set(runs.flatMap(({ order }) => (order === "" || listed.has(order) ? [] : order)));
  const jobs: ListedWork[] = [];
  for (const order of missing) {
    const job = await fleet.call("GetOrder", { order }).catch((error: unknown) => {
      if (error instanceof MusterError && error.code === "not-found") return null;
      throw error;
    });
    if (job) jobs.push({ ...job, order: "", sentence: job.verdict || job.sentence });
  }
  return [...runs, ...jobs];
}

export function wholeNumber(text: string): number {
  const value = Number(text);
  if (!Number.isInteger(value) || value < 1 || value > 10_000)
    throw new InvalidArgumentError("write a whole number, 1 to 10000");
  return value;
}
