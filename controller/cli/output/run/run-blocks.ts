/** The blocks that the screens of a run share: its header, gates, hindrances, the options of a pause, and debts. */

import { about, spelled, took } from "../../../../shared/duration-text.ts";
import { toSentence } from "../../../../shared/text.ts";
import type { Debt } from "../../../../shared/wire/generated/muster/controller/v1/Debt.ts";
import type { Pause } from "../../../../shared/wire/generated/muster/controller/v1/Pause.ts";
import type { Run } from "../../../../shared/wire/generated/muster/controller/v1/Run.ts";
import type { RunPhase as Phase } from "../../../../shared/wire/generated/muster/controller/v1/RunPhase.ts";
import { nameVerdictState } from "../../../../shared/wire/shown-states.ts";
import { shortList } from "../../../cluster/run/model/truncate-evidence.ts";
import { LABEL } from "../plan/binding-lines.ts";
import type { TextStyle } from "../text/style.ts";
import { toneOf } from "../text/style.ts";
import { textWidth } from "../text/text-width.ts";
import { dateAndTime } from "../text/times.ts";
import { padTo, quotedReason, titleLines, wrapInTone, wrapUnder } from "../text/wrap.ts";

export function runHeader(run: Run, sinceMs: number, style: TextStyle): string[] {
  const ended = run.endedMs > 0;
  const time = ended ? `${run.state} after ${took(run.elapsedMs)}` : soFar(run, sinceMs);
  const approved = run.approvedBy === "" ? "" : `approved by ${run.approvedBy}`;
  const named = [
    `${run.verb.toUpperCase()} ${run.cluster}`,
    run.title || run.product,
    `run ${run.id}`,
    run.who,
    approved,
  ];
  return titleLines([...named, quotedReason(run.reason), run.ticket, time], style);
}

function soFar(run: Run, sinceMs: number): string {
  const spent = `${took(run.elapsedMs + sinceMs)} so far`;
  return run.leftMs < 0 || run.state !== "running" ? spent : `${spent} · ~${about(run.leftMs - sinceMs)} left`;
}

/** A headline and its rows. The verdict of an older run is all headline. */
export function renderVerdict(run: Run, style: TextStyle): string[] {
  const [headline = { text: run.verdict || `The run ended: ${run.state}.` }, ...rows] = run.verdictRows ?? [];
  return [
    ...wrapInTone(style, toneOf(nameVerdictState(run)), "", headline.text),
    ...rows.flatMap(({ label, text }) => wrapUnder(label.padEnd(LABEL), text, style.width)),
  ];
}

// What a phase waits for, and after how long it asks a person.

/** `withReason`: says too why it must be seen. */
export function gateLines({ gate, within }: Phase, withReason: boolean, width: number): string[] {
  if (!gate?.condition) return [];
  const reason = withReason && gate.why ? `. Why: ${gate.why}` : "";
  const limit = within ? `. The run pauses after ${spelled(within)}` : "";
  return wrapUnder("    ", `waits for: ${gate.condition}${limit}${reason}${limit || reason ? "." : ""}`, width);
}

/** What blocks a run and needs a person. Shown before everything else about it. */
export const hindranceLines = ({ hindrances }: Run, style: TextStyle): string[] =>
  hindrances.flatMap((text) => wrapInTone(style, "bad", "!  ", text));

/** The options of a pause: numbered, each with its command and its consequences. `names`: of the nodes, hosts and clusters. */
export function pauseOptionLines(
  { choices, ongoingRisk }: Pause,
  names: readonly string[],
  style: TextStyle,
): string[] {
  const title = choices[0]?.recommended ? "Choose (the first is recommended)" : "Choose";
  const rows = choices.map(({ does, command }, i) => ({ lead: `  ${i + 1} ${does}   `, command }));
  const fits = (width: number, { command }: { readonly command: string }): boolean =>
    width + command.length <= style.width;
  const widest = Math.max(0, ...rows.map((row) => (fits(textWidth(row.lead), row) ? textWidth(row.lead) : 0)));
  const lines = choices.flatMap((choice, i) => {
    const lead = rows[i]?.lead ?? "";
    const column = [widest, textWidth(lead)].find((width) => width >= textWidth(lead) && fits(width, choice));
    return [
      ...(column
        ? [`${padTo(lead, column)}${choice.command}`]
        : [...wrapUnder(`  ${i + 1} `, choice.does, style.width), `      ${choice.command}`]),
      ...(choice.follows === "" ? [] : wrapInTone(style, "dim", "    ", toSentence(choice.follows, names))),
    ];
  });
  const leave = wrapUnder(`  ${choices.length + 1} `, "leave it paused", style.width);
  const always = ongoingRisk ? wrapInTone(style, "warn", "", `Whatever you choose, ${ongoingRisk}.`) : [];
  return [...always, title, ...lines, ...leave];
}

// Debts: what a run switched off and has not restored yet.

/** `cluster`: included if several are shown together. */
export function debtLines(debts: readonly Debt[], style: TextStyle, cluster = ""): string[] {
  return [...Map.groupBy(debts, ({ what, run }) => `${what}\n${run}`).values()].flatMap((alike) => {
    const { what = "", leftAs, run = "", sinceMs = 0 } = alike[0] ?? {};
    const of = `${cluster === "" ? "" : `${cluster} `}${shortList(alike.map(({ node }) => node))}`;
    const text = `${of}: ${leftAs || what} (run ${run}, ${dateAndTime(sinceMs)}). The next start or host return reverses that.`;
    return wrapInTone(style, "warn", "To restore ", text);
  });
}
