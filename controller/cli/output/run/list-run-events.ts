/** What has happened in a run, as short lines for logs and pipes. Checks that find nothing new are no events. */
import { isCheckAction } from "../../../../shared/definition/procedures.ts";
import { took } from "../../../../shared/duration-text.ts";
import { sanitize } from "../../../../shared/parsers/sanitize.ts";
import { nameCommandPlace } from "../../../../shared/text.ts";
import type { Run } from "../../../../shared/wire/generated/muster/controller/v1/Run.ts";
import type { RunPhase as Phase } from "../../../../shared/wire/generated/muster/controller/v1/RunPhase.ts";
import type { RunStep as Step } from "../../../../shared/wire/generated/muster/controller/v1/RunStep.ts";
import { hasReachedGoal } from "../../../../shared/wire/step-states.ts";
import { listed } from "../../../cluster/run/model/truncate-evidence.ts";
import { MAX_ROWS } from "../text/alike.ts";
import { numbered } from "../text/phase-number.ts";
import { sanitizeMessage } from "../text/sanitize-message.ts";
import { timeOfDay } from "../text/times.ts";
import { renderCommand, renderOffer } from "./manual-lines.ts";
import { formatPhaseFields, renderRunLine } from "./run-line.ts";
import type { ProgressEvent } from "./run-or-job.ts";
import { isOver } from "./steps.ts";

export function listRunEvents(run: Run): ProgressEvent[] {
  const phases = numbered(run.phases);
  const last = phases.at(-1)?.number ?? 0;
  const isRunning = run.state === "running";
  const ofPhases = phases.flatMap(({ phase, number, name }): ProgressEvent[] => {
    const isDone = phase.state === "done";
    const key = isDone ? "done" : isRunning && phase.state === "begun" ? keyOf(phase) : null;
    if (key === null) return [];
    const render = (wallMs: number) => {
      const clean = sanitizeMessage(phase);
      const fields = formatPhaseFields(clean, number, last);
      return `${timeOfDay(wallMs)} ${sanitize(run.id)} ${fields} | ${sanitize(name)}: ${describePhase(clean)}.`;
    };
    return [{ subject: String(number), key, isPast: isDone, render }];
  });
  const ofRun: ProgressEvent = {
    subject: "run",
    key: `${run.state} ${run.pause?.rule ?? ""} ${run.hindrances.length}${run.overdue ? " overdue" : ""}`,
    isPast: isRunning && run.hindrances.length === 0 && !run.overdue,
    render: (wallMs) => renderRunLine(run, wallMs),
  };
  return [...ofPhases, ofRun, ...(run.mode === "manual" ? listManualEvents(sanitizeMessage(run)) : [])];
}

/** A command is printed once, and again only after it was withdrawn. */
function listManualEvents(run: Run): ProgressEvent[] {
  const describe = (subject: string, key: string, lines: readonly string[]): ProgressEvent => ({
    ...{ subject, key, isPast: false },
    render: (wallMs) => `${timeOfDay(wallMs)} ${run.id} | ${lines.join("\n")}`,
  });
  return [
    ...run.withdrawn.map((id) => describe(id, "withdrawn", [run.sentence])),
    ...run.commands.map((one) => describe(one.id, one.line, renderCommand(one, Number.POSITIVE_INFINITY))),
    ...run.choices.map((one) =>
      describe(one.command, "offered", [run.sentence, ...renderOffer(one, Number.POSITIVE_INFINITY)]),
    ),
  ];
}

const hasFailed = ({ state, outcome }: Step): boolean => state === "ended" && outcome !== "exited 0";
const isStarted = ({ state }: Step): boolean => state === "commanded" || state === "ended";

/** Changes when a command starts or fails, or a node is verified. Null until then, unless the phase only waits. */
function keyOf({ action, steps }: Phase): string | null {
  const [over, started, failed] = [steps.filter(isOver), steps.filter(isStarted), steps.filter(hasFailed)];
  // The end of the phase follows at once.
  if (over.length === steps.length) return null;
  if (!isCheckAction(action) && over.length + started.length === 0) return null;
  if (steps.length <= MAX_ROWS) return [over.length, failed.length, ...started.map(({ command }) => command)].join(" ");
  // In a phase of a thousand nodes, not every node is worth a line.
  const inTenths = (count: number) => Math.ceil((count * 10) / steps.length);
  return [over.length, failed.length, over.length + started.length].map(inTenths).join(" ");
}

function describePhase({ state, action, steps, elapsedMs }: Phase): string {
  const skipped = steps.filter((step) => step.state === "skipped");
  if (state === "done" && skipped.length > 0) return `ended after ${took(elapsedMs)} without ${nameNodes(skipped)}`;
  if (state === "done") return `done in ${took(elapsedMs)}`;
  const failed = steps.filter(hasFailed);
  if (failed.length > 0) return `the command did not succeed on ${nameNodes(failed, nameCommandPlace)}`;
  const running = steps.filter((step) => step.state === "commanded");
  if (running.length > 0) return `running the command on ${nameNodes(running, nameCommandPlace)}`;
  const awaited = steps.filter((step) => (isCheckAction(action) ? !isOver(step) : isStarted(step)));
  if (awaited.length > 0) return `waiting for ${nameNodes(awaited)}`;
  return `${steps.filter(hasReachedGoal).length} of ${steps.length} nodes done`;
}

/** The fields of the line name them already. */
const MAX_NAMED = 3;

const nameNodes = (steps: readonly Step[], name = ({ node }: Step): string => node): string =>
  steps.length > MAX_NAMED ? `${steps.length} nodes` : listed(steps.map(name));
