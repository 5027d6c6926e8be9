/** `muster why` and `watch`: where a run stands, once or until it ends. */
import { type MusterCommand, printResult } from "../context/cli-context.ts";

export function addExplain(program: MusterCommand): void {
  program
    .command("why")
    .alias("explain")
    .summary("why a run is waiting or paused, and your options")
    .argument("<run>", "CLUSTER.42, or the cluster for its open run or present state; or a job such as order.7")
    .examples([["muster why bi-prod", "what it waits for, or why it paused"]])
    .perform(async (context, run: string) => {
      const { latestState } = await import("../client/states.ts");
      const fleet = await context.fleet();
      const now = await latestState(fleet, run, true);
      // The choices are with whatever is paused.
      const paused = context.settings.output === "json" ? undefined : (now.pausedRun ?? now.pausedJob);
      // A cluster that only waits in a paused job has nothing to add to that job's screen.
      const own = paused && now.state === "waiting" ? [] : [now];
      const shown = paused ? [...own, await latestState(fleet, paused)] : own;
      const wallMs = context.terminal.clock.wall();
      return printResult(context, now.document, (style) => shown.map((one) => one.explain(wallMs, style)).join("\n\n"));
    });
}

/** `muster watch`: follows a run until it ends or pauses. */
export function addWatch(program: MusterCommand): void {
  program
    .command("watch")
    .summary("follow a run; Ctrl-C detaches")
    .description("Follows a run to its end or to a pause. Ctrl-C only stops watching; the run continues.")
    .argument("<run>", "CLUSTER.42, or the cluster for its open or last run; or a job such as order.7")
    .examples([["muster watch bi-prod", "the open run, else the last"]])
    .perform(async (context, run: string) => {
      const { watch } = await import("../client/watch.ts");
      return watch(context, await context.fleet(), { name: run, known: false, endsAtPause: true });
    });
}
