/** `muster log`: the full history of a run: what was done, who decided it, and why. */
import { Option } from "commander";
import { type CliContext, type MusterCommand, printResult } from "../context/cli-context.ts";

/** About a screenful. */
const MAX_BARS = 40;

export function addLog(program: MusterCommand): void {
  program
    .command("log")
    .summary("show a run's events, and who did what")
    .description(
      "Who asked for what and why, each command with its duration and exit, each gate with what was seen, in order.",
    )
    .argument("<run>", "CLUSTER.42, or the cluster for its open or last run; or a job such as order.7")
    .option("--timeline", "show where the time went, with a bar for each node")
    .addOption(
      new Option("--match <text>", "the timeline of nodes whose name contains this").implies({ timeline: true }),
    )
    .examples([
      ["muster log bi-prod.42", "in order, times in UTC"],
      ["muster log bi-prod.42 -o markdown", "to paste into a change ticket"],
      ["muster log bi-prod.42 --timeline", "commands, waits and pauses"],
    ])
    .perform(async (context, run: string, { timeline, match = "" }: { timeline?: true; match?: string }) => {
      if (timeline) return await showTimeline(context, run, match);
      const { logDocument, renderLog } = await import("../output/log/render-log.ts");
      const { renderLogMarkdown } = await import("../output/log/log-markdown.ts");
      const { wholeLog } = await import("../client/whole-log.ts");
      const log = await wholeLog(await context.fleet(), run);
      return printResult(context, logDocument(log), (style) =>
        context.settings.output === "markdown" ? renderLogMarkdown(log) : renderLog(log, style),
      );
    });
}

async function showTimeline(context: CliContext, run: string, match: string): Promise<number> {
  const { renderTimeline } = await import("../output/log/render-timeline.ts");
  const { output } = context.settings;
  const fleet = await context.fleet();
  const timeline = await fleet.call("GetTimeline", { run, match, limit: output === "json" ? 0 : MAX_BARS });
  return printResult(context, timeline, (style) =>
    output === "markdown"
      ? renderTimeline(timeline, { width: 100, colour: false }).replaceAll(/^(?=.)/gm, "    ")
      : renderTimeline(timeline, style),
  );
}
