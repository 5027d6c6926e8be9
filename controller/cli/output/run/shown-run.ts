/** What `muster` prints about a run. */
import { capitalize } from "../../../../shared/text.ts";
import type { Run } from "../../../../shared/wire/generated/muster/controller/v1/Run.ts";
import { nameVerdictState } from "../../../../shared/wire/shown-states.ts";
import { GO_AHEAD } from "../../../run/model/run.ts";
import { sanitizeMessage } from "../text/sanitize-message.ts";
import { paint, type TextStyle, toneOf } from "../text/style.ts";
import { wrap } from "../text/wrap.ts";
import { listRunEvents } from "./list-run-events.ts";
import { renderExplain } from "./render-explain.ts";
import { renderRunLine } from "./run-line.ts";
import type { Question, RunOrOrder } from "./run-or-order.ts";
import { renderRunTree } from "./run-tree.ts";

export function shownRun(run: Run): RunOrOrder {
  return {
    id: run.id,
    state: run.state,
    commands: run.commands,
    question: findQuestion(run),
    document: runDocument(run),
    live: (moment, style) => renderRunTree(run, { ...moment, away: sentence(moment.away) }, style),
    events: () => listRunEvents(run),
    waits: (wallMs) => [renderRunLine(run, wallMs)],
    outcome: (_, wallMs, style) =>
      run.state === "paused"
        ? renderExplain(run, wallMs, style)
        : paint(style, toneOf(nameVerdictState(run)), verdictOf(run)),
    answer: (_, style) => renderAnswer(run, style),
    explain: (wallMs, style) => renderExplain(run, wallMs, style),
  };
}

function findQuestion({ pause, commands }: Run): Question | undefined {
  if (pause?.rule === GO_AHEAD) return { key: String(pause.sinceMs), text: "Go ahead?", accept: [] };
  const command = sanitizeMessage(commands.find(({ needsConfirmation }) => needsConfirmation));
  if (!command?.confirmation) return undefined;
  const text = `Has ${command.action} ${command.mayFail ? "ended" : "succeeded"} on ${command.host}?`;
  return { key: `${command.id} ${command.line}`, text, accept: command.confirmation.accept };
}

const verdictOf = (run: Run) => sanitizeMessage(run).verdict || `The run ended: ${run.state}.`;

function renderAnswer(message: Run, style: TextStyle): string {
  const { id, state, endedMs, verdict, sentence: now } = sanitizeMessage(message);
  const next = state === "paused" ? `What to choose: muster why ${id}` : `Watch it: muster watch ${id}`;
  return [`${id} ${state}`, verdict || now, ...(endedMs > 0 ? [] : [next])]
    .flatMap((text) => wrap(text, style.width))
    .join("\n");
}

const sentence = (text: string) => (text === "" ? "" : `${capitalize(text)}.`);

// A run as JSON: id, state and verdict first, then everything else.

export interface RunDocument extends Omit<Run, "id"> {
  readonly run: string;
}

export function runDocument({ id, state, verdict, ...rest }: Run): RunDocument {
  return { run: id, state, verdict, ...rest };
}
