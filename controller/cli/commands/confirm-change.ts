/** Shows what would be done, and asks for confirmation. */
import type { CliContext } from "../context/cli-context.ts";
import { EXIT } from "../context/exit-codes.ts";
import type { ChangeFlags } from "./change-flags.ts";
import type { PlannedChange } from "./planned-change.ts";

/** The question and its hint take this many rows below a plan. */
const QUESTION_ROWS = 2;

/** The exit code if it must not start, otherwise null. `again`: another plan was shown before. */
export async function confirmChange(
  context: CliContext,
  plan: PlannedChange,
  flags: Pick<ChangeFlags, "yes" | "plan">,
  again: boolean,
): Promise<number | null> {
  const { terminal, settings } = context;
  const stream = settings.output === "json" ? "err" : "out";
  const say = (text: string) => (flags.yes ? terminal[stream](text) : terminal.show(text, stream));
  if (plan.refusal !== null) return refused(context, plan);
  if (again) say(`${plan.changed} This is what would be done now:\n`);
  const screen = plan.render("", terminal.style());
  say(screen);
  if (flags.plan !== undefined && flags.plan !== plan.id) {
    const now = `You pinned ${plan.called(flags.plan)}; what would be done now is ${plan.called(plan.id)}.`;
    return notStarted(context, plan, "plan-changed", `${now} Nothing was executed.`);
  }
  if (plan.isNeedless) {
    const verdict = "No command needed: no node needs a restart.";
    const result = { [plan.kind]: null, state: "not-needed", verdict, plan: plan.document };
    terminal.out(settings.output === "json" ? JSON.stringify(result, null, 2) : verdict);
    return EXIT.done;
  }
  if (flags.yes) return null;
  if (!terminal.interactive)
    return notStarted(
      context,
      plan,
      "not-confirmed",
      "Cannot ask for confirmation: there is no terminal. Nothing was executed; --yes skips the question.",
    );
  const style = terminal.style();
  const listClosingLines = (shown: string): string[] => [
    ...(shown.split("\n").length + QUESTION_ROWS > terminal.rows ? ["", ...plan.summary(style)] : []),
    ...(plan.request?.(style) ?? []),
  ];
  const closing = [
    ...listClosingLines(screen),
    ...(style.isWide ? [] : ["Type ? to see the reasons and the whole commands."]),
  ];
  if (closing.length > 0) say(closing.join("\n"));
  const wanted = plan.confirmation.includes(" ") ? `"${plan.confirmation}"` : plan.confirmation;
  const ask = async (): Promise<string> => (await terminal.ask(`Type ${wanted} to continue: `)).trim();
  let typed = await ask();
  for (; typed === "?"; typed = await ask()) {
    const wide = plan.render("", { ...style, isWide: true });
    say([wide, ...listClosingLines(wide)].join("\n"));
  }
  if (typed === plan.confirmation) return null;
  const verdict = `Not confirmed: "${typed}" is not ${wanted}. Nothing was executed.`;
  return notStarted(context, plan, "not-confirmed", verdict);
}

export function refused(context: CliContext, plan: PlannedChange): number {
  const { terminal, settings } = context;
  if (settings.output !== "json") terminal.out(plan.render("", terminal.style()));
  return notStarted(context, plan, "refused", `${plan.refusal}. Nothing was executed.`);
}

/** `state`: why, for programs. */
export function notStarted(
  { terminal, settings }: CliContext,
  { kind, document }: PlannedChange,
  state: string,
  verdict: string,
): number {
  if (settings.output === "json")
    terminal.out(JSON.stringify({ [kind]: null, state, verdict, plan: document }, null, 2));
  terminal.err(verdict);
  return EXIT.refused;
}
