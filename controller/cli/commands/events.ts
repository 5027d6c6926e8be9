/** `muster events`: lists what has happened, newest first. */
import { Option } from "commander";
import { type MusterCommand, printResult } from "../context/cli-context.ts";
import { wholeNumber } from "./runs.ts";
import { SELECTOR_FLAG } from "./several-clusters.ts";

interface EventsFlags extends Partial<Record<"selector" | "since" | "until" | "severity" | "cursor", string>> {
  readonly limit: number;
}

export function addEvents(program: MusterCommand): void {
  program
    .command("events")
    .summary("list what happened: problems, reboots and jobs")
    .description("Lists problems, changes of leader and version, reboots and jobs of the last 90 days, newest first.")
    .argument("[cluster]")
    .option("-n, --limit <count>", "maximum number of events, up to 1000", wholeNumber, 50)
    .option(...SELECTOR_FLAG)
    .option("--since <time>", "since this long ago (12h), or since this ISO date or time")
    .option("--until <time>", "before it")
    .addOption(new Option("--severity <level>", "only this severe or worse").choices(["info", "warning", "critical"]))
    .option("--cursor <cursor>", "continue where the previous page ended")
    .examples([
      ["muster events --since 12h", "what happened last night"],
      ["muster events -l env=prod --severity critical", "the outages of production"],
    ])
    .perform(async (context, cluster: string | undefined, flags: EventsFlags) => {
      const { renderEvents } = await import("../output/render-events.ts");
      const { limit, selector = "", since = "", until = "", severity = "", cursor = "" } = flags;
      const filters = { cluster: cluster ?? "", selector, since, until, severity, cursor };
      const list = await (await context.fleet()).call("ListEvents", { ...filters, limit });
      return printResult(context, list, (style) => renderEvents(list, Object.values(filters).some(Boolean), style));
    });
}
