/** A run as a wire message: its folded log, and the current observations of each step. */

import { formatDuration } from "../../../shared/duration-text.ts";
import { sanitize, sanitizeLines } from "../../../shared/parsers/sanitize.ts";
import type { DebtInput as DebtMessage } from "../../../shared/wire/generated/muster/controller/v1/Debt.ts";
import type { PauseInput } from "../../../shared/wire/generated/muster/controller/v1/Pause.ts";
import type { RunInput as RunMessage } from "../../../shared/wire/generated/muster/controller/v1/Run.ts";
import type { RunInfoInput } from "../../../shared/wire/generated/muster/controller/v1/RunInfo.ts";
import type { RunPhaseInput as PhaseMessage } from "../../../shared/wire/generated/muster/controller/v1/RunPhase.ts";
import type { ObservationStore } from "../../observations/observation-store.ts";
import type { RunRecord } from "../../orchestrator/orchestrator-api.ts";
import type { Debt } from "../../plan/plan-types.ts";
import { turnBackCommand } from "../../run/advice.ts";
import type { OngoingWork } from "../../run/decide/ongoing-work.ts";
import type { RunOutline } from "../../run/earlier/run-outline.ts";
import { leftMs, typicalDuration, typicalPhaseMs } from "../../run/earlier/typical-duration.ts";
import type { Run, RunPhase } from "../../run/model/run.ts";
import { choicesOf } from "../../run/pause-options.ts";
import { wireAge } from "./age.ts";
import { runBindings } from "./bindings-message.ts";
import { usualView } from "./duration-message.ts";
import { meanwhile, ongoingWorkNow } from "./ongoing-work-message.ts";
import { gateView, withinView } from "./plan-message.ts";
import { rolesChanged } from "./role-changes.ts";
import { type StepViewInput, stepViews } from "./step-message.ts";

/** How many lines of a failed command's output a pause shows. */
const OUTPUT_LINES = 20;

export interface Moment {
  /** Monotonic milliseconds, the clock of the fleet. */
  readonly now: number;
  /** Milliseconds since 1970, the clock of the log. */
  readonly wallMs: number;
}

/** `earlier`: runs of the cluster, for the typical duration. */
export function runView(
  { run, sentence, definition, speed = 1 }: RunRecord,
  observations: ObservationStore,
  { now, wallMs }: Moment,
  earlier: readonly RunOutline[] = [],
): RunMessage {
  const seeing: StepViewInput = { run, definition, observations, now };
  const { life } = run;
  const going = ongoingWorkNow({ run, definition, observations, speed }, { now, wallMs });
  return {
    id: run.id,
    cluster: run.cluster.name,
    order: run.order?.id ?? "",
    product: run.cluster.product,
    verb: run.plan.verb,
    state: stateOf(run),
    who: run.who,
    reason: run.reason,
    startedMs: run.startedAtMs,
    endedMs: endedAt(run) ?? 0,
    phases: run.phases.map((phase, index) => phaseView(seeing, phase, index, wallMs, earlier)),
    sentence:
      life.is === "ended" ? life.verdict : sanitize(`${sentence}${overUsual(run, earlier, wallMs)}${meanwhile(going)}`),
    ...(life.is === "paused" ? { pause: pauseView(seeing, life, going) } : {}),
    verdict: life.is === "ended" ? life.verdict : "",
    bindings: runBindings(run, definition),
    debts: debtsOf(run.debts),
    events: run.events,
    elapsedMs: wireAge((endedAt(run) ?? wallMs) - run.startedAtMs),
    ticket: run.ticket,
    title: definition.title,
    usual: usualView(
      typicalDuration(
        run.plan,
        earlier.filter(({ id }) => id !== run.id),
      ),
    ),
    leftMs: wireAge(leftMs(run, earlier, wallMs)),
    hindrances: [],
    turnBack: turnBackCommand(run) ?? "",
    approvedBy: run.approval?.is === "given" ? run.approval.who : "",
  };
}

/** Report a phase that takes more than this many times its typical duration. */
const MUCH_LONGER = 2;

function overUsual(run: Run, earlier: readonly RunOutline[], wallMs: number): string {
  const index = run.phases.findIndex((phase) => phase.state === "begun");
  const beganAtMs = run.phases[index]?.beganAtMs ?? null;
  const usualMs = index < 0 ? null : typicalPhaseMs(run, index, earlier);
  if (run.life.is !== "running" || beganAtMs === null || usualMs === null || usualMs <= 0) return "";
  if (wallMs - beganAtMs <= MUCH_LONGER * usualMs) return "";
  return ` This phase has taken more than twice as long as it usually does here (${formatDuration(Math.max(1_000, Math.round(usualMs / 1_000) * 1_000))}).`;
}

/** `sentence`: of an open run, what it does or waits for. */
export function runInfo(run: RunOutline, sentence: string): RunInfoInput {
  return {
    id: run.id,
    verb: run.verb,
    state: stateOf(run),
    who: run.who,
    reason: run.reason,
    startedMs: run.startedAtMs,
    endedMs: endedAt(run) ?? 0,
    sentence: run.life.is === "ended" ? run.life.verdict : sanitize(sentence),
    ticket: run.ticket,
  };
}

/** running, paused, aborting, done, failed or aborted. */
export const stateOf = ({ life }: Pick<Run, "life">): string => (life.is === "ended" ? life.how : life.is);

export const debtsOf = (debts: readonly Debt[]): DebtMessage[] =>
  debts.map(({ what, was, node, run, atMs }) => ({
    what: was === "" ? what : `${what}, was ${was}`,
    node,
    run,
    sinceMs: atMs,
  }));

const endedAt = ({ life }: Pick<Run, "life">): number | null => (life.is === "ended" ? life.atMs : null);

function phaseView(
  seeing: StepViewInput,
  phase: RunPhase,
  index: number,
  wallMs: number,
  earlier: readonly RunOutline[],
): PhaseMessage {
  const until = phase.endedAtMs ?? endedAt(seeing.run) ?? wallMs;
  return {
    index,
    name: phase.plan.name,
    part: phase.plan.part,
    action: phase.plan.action,
    state: phase.state,
    steps: stepViews(seeing, phase, index),
    gate: gateView(phase.plan.gate),
    elapsedMs: phase.beganAtMs === null ? 0 : wireAge(until - phase.beganAtMs),
    within: withinView(phase.plan.withinMs),
    usualMs: wireAge(typicalPhaseMs(seeing.run, index, earlier)),
    endedMs: phase.endedAtMs ?? 0,
  };
}

function pauseView(
  { run, definition, observations, now }: StepViewInput,
  life: Run["life"] & { is: "paused" },
  going: readonly OngoingWork[],
): PauseInput {
  return {
    rule: life.rule,
    reason: sanitize(life.reason),
    sinceMs: life.atMs,
    choices: choicesOf(run, definition),
    node: life.node ?? "",
    output: outputOf(run, life.node),
    roles: rolesChanged(run, definition, observations, now),
    goingOn: going.map(({ node, says, leftMs: endsMs }) => ({
      node,
      says: sanitize(says),
      leftMs: wireAge(endsMs),
    })),
  };
}

/** The last output of the command on the node that caused the pause. */
function outputOf(run: Run, node: string | null): string[] {
  const step = node === null ? undefined : run.phases.find((phase) => phase.state === "begun")?.steps.get(node);
  return step?.is === "ended" ? step.tail.flatMap(sanitizeLines).slice(-OUTPUT_LINES) : [];
}
