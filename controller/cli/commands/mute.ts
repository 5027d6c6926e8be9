/** `muster mute`: silences a known problem for a stated time, or lifts a mute. */

import { readDuration } from "../../../shared/duration-text.ts";
import { type CliContext, type MusterCommand, printResult } from "../context/cli-context.ts";
import { currentUser } from "../context/current-user.ts";
import { UsageError } from "../context/exit-codes.ts";

interface MuteFlags {
  readonly for?: string;
  readonly reason: string;
  readonly lift?: boolean;
}

export function addMute(program: MusterCommand): void {
  program
    .command("mute")
    .summary("silence a known problem for a while")
    .description(
      "A muted problem stays in the status, but fails no --check and notifies nobody. The mute ends early if the problem grows. Plans are refused as before.",
    )
    .argument("<cluster>", "or _fleet for the controllers and the UPS")
    .argument("[problem]", "its code, such as agent-silent; default: all present warnings of the cluster")
    .option("--for <duration>", "how long, such as 12h or 7d")
    .option("--reason <text>", "why; recorded with your name", "")
    .option("--lift", "end the mute now")
    .examples([
      ['muster mute wh-prod --for 7d --reason "waiting for a mainboard"', "a host is away for a week"],
      ["muster mute wh-prod --lift", "tell people again"],
    ])
    .perform(mute);
}

async function mute(
  context: CliContext,
  cluster: string,
  problem: string | undefined,
  flags: MuteFlags,
): Promise<number> {
  const [{ renderMuted, renderProblems }, { sanitizeMessage }] = await Promise.all([
    import("../output/render-health.ts"),
    import("../output/text/sanitize-message.ts"),
  ]);
  const request = { cluster, problem: problem ?? "", who: currentUser(context.terminal.env), reason: flags.reason };
  if (flags.lift) {
    if (flags.for !== undefined) throw new UsageError("--lift cannot be combined with --for", "leave one of them out");
    const answer = await (await context.fleet()).call("LiftMutes", request);
    const { problems } = sanitizeMessage(answer);
    return printResult(context, answer, (style) =>
      ["The mute is lifted.", ...(problems.length > 0 ? renderProblems(problems, style) : [])].join("\n"),
    );
  }
  const duration = readDuration(flags.for ?? "");
  if (!duration || flags.reason.trim() === "")
    throw new UsageError(
      "a mute needs a duration and a reason",
      `write: muster mute ${cluster} --for 7d --reason "..."`,
    );
  const answer = await (await context.fleet()).call("MuteProblems", { ...request, forMs: duration.ms });
  return printResult(context, answer, (style) =>
    renderMuted(sanitizeMessage(answer).problems, style).join("\n").trim(),
  );
}
