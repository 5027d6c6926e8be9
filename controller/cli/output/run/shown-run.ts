/** What `muster` prints about a run. */

import { capitalize } from "../../../../shared/text.ts";
import type { Run } from "../../../../shared/wire/generated/muster/controller/v1/Run.ts";
import { GO_AHEAD } from "../../../cluster/run/model/run.ts";
import { renderNextSteps } from "../next-lines.ts";
import { sanitizeMessage } from "../text/sanitize-message.ts";
import type { TextStyle } from "../text/style.ts";
import { wrap } from "../text/wrap.ts";
import { listRunEvents } from "./list-run-events.ts";
import { renderExplain } from "./render-explain.ts";
import { renderVerdict } from "./run-blocks.ts";
import { renderRunLine } from "./run-line.ts";
import type { Question, RunOrJob } from "./run-or-job.ts";
import { renderRunTree } from "./run-tree.ts";

export function shownRun(run: Run): RunOrJob {
  return {
    id: run.id,
    state: run.state,
    commands: run.commands,
    pausedJob: (!run.pause && run.pausedOrder) || undefined,
    question: findQuestion(run),
    document: runDocument(run),
    live: (frame, style) => renderRunTree(run, { ...frame, away: sentence(frame.away) }, style),
    events: () => listRunEvents(run),
    waits: (wallMs) => [renderRunLine(run, wallMs)],
    outcome: (_, wallMs, style) =>
      run.state === "paused" ? renderExplain(run, wallMs, style) : renderOutcome(run, style),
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

const renderOutcome = (run: Run, style: TextStyle): string =>
  [...renderVerdict(sanitizeMessage(run), style), ...renderNextSteps(run.next, style)].join("\n");

function renderAnswer(message: Run, style: TextStyle): string {
  const { id, state, endedMs, sentence: now } = sanitizeMessage(message);
  if (endedMs > 0) return `${id} ${state}\n${renderOutcome(message, style)}`;
  const watch = `${state === "aborting" ? "Its result and the next step" : "Watch it"}: muster watch ${id}`;
  const next = state === "paused" ? `What to choose: muster why ${id}` : watch;
  return [`${id} ${state}`, now, next].flatMap((text) => wrap(text, style.width)).join("\n");
}

const sentence = (text: string) => (text === "" ? "" : `${capitalize(text)}.`);

// A run as JSON: id, state and verdict first, then everything else.

export interface RunDocument extends Omit<Run, "id"> {
  readonly run: string;
}

export function runDocument({ id, state, verdict, ...rest }: Run): RunDocument {
  return { run: id, state, verdict, ...rest };
}
