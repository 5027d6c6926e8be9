/** `muster ups`: shows, arms and disarms the automatic stop on battery. */
import { type CliContext, type MusterCommand, printResult } from "../context/cli-context.ts";
import { currentUser } from "../context/current-user.ts";

const CHANGES = [
  ["arm", "ArmUps", "let the UPS stop and start clusters, without windows or further approval"],
  ["disarm", "DisarmUps", "only report; during an outage, abort its jobs and start nothing again"],
] as const;

export function addUps(program: MusterCommand): void {
  const group = program.command("ups").summary("the battery, and the automatic stop in a power cut");
  group.examples([
    ["muster ups", "whether the battery lasts for the stop"],
    ["muster ups arm --reason CHG-7", "act in the next power cut"],
  ]);
  group
    .command("status", { isDefault: true })
    .description("show the UPS and what Muster does next")
    .perform((context) => callUps(context, "GetUps", ""));
  for (const [name, method, description] of CHANGES)
    group
      .command(name)
      .description(description)
      .option("--reason <text>", "why, for the journal", "")
      .perform((context, { reason }: { readonly reason: string }) => callUps(context, method, reason));
}

async function callUps(
  context: CliContext,
  method: "GetUps" | "ArmUps" | "DisarmUps",
  reason: string,
): Promise<number> {
  const { renderUps } = await import("../output/render-ups.ts");
  const request = method === "GetUps" ? {} : { who: currentUser(context.terminal.env), reason };
  const ups = await (await context.fleet()).call(method, request);
  return printResult(context, ups, (style) => renderUps(ups, style));
}
