/**
 * Makes a run wait until the nodes of a turn have been healthy for the time of the soak. Only observed time counts, and the journal keeps
 * it for the next controller. A crash pauses the run at once. A short failure begins the soak again. Pure.
 */

import { inTwoUnits } from "../../../../shared/duration-text.ts";
import { isSeenFalse } from "../../plan/node-states.ts";
import type { SoakPhase } from "../../plan/plan-types.ts";
import { REVERIFY_WITHIN_MS, scaledDeadline } from "../base/deadlines.ts";
import type { Decision, DecisionInput, UnstampedEvent } from "../base/decision.ts";
import { pause } from "../base/pause-run.ts";
import type { Timers } from "../base/timers.ts";
import { watching } from "../base/timers.ts";
import { copyAlways } from "../model/edit-maps.ts";
import { SOAK_FAILED } from "../model/evolve-rollout.ts";
import type { Run, RunPhase } from "../model/run.ts";
import { isOver } from "../model/run.ts";
import { listed, shortList, truncateEvidence } from "../model/truncate-evidence.ts";
import { evaluateNode } from "../nodes/evaluate-node.ts";
import { pauseWithError } from "../nodes/last-error.ts";
import { readInstance } from "../nodes/read-instance.ts";
import { checkDoneNodes, describeCrash } from "./done-nodes.ts";
import { announcePause, evaluateSite, pauseForSite } from "./site-checks.ts";

const UNHEALTHY_FOR_MS = 15_000;
const MAX_SETBACKS = 2;
/** The journal notes a soak's progress this often, or each twentieth of a long soak. A new controller repeats at most that much. */
const NOTED_EVERY_MS = 30_000;
/** A longer gap between two decisions, in real time, is a stall of the controller. */
const LONGEST_TICK_MS = 5_000;

/** Something that keeps the soak's time from counting. */
interface Trouble {
  /** The node or check that the trouble is about. Each concern is timed separately. */
  readonly concern: string;
  readonly says: string;
  /** True if something was seen to fail, and false if it is only unknown. */
  readonly isFailure: boolean;
  readonly limitMs: number;
  readonly pause: (reason: string) => Decision;
}

export function decideSoak(
  run: Run,
  given: DecisionInput,
  phase: RunPhase,
  index: number,
  { soakMs }: SoakPhase,
): Decision {
  const input = { ...given, timers: watching(given.timers, `soak/${index}`, given.now) };
  const nodes = [...phase.steps].flatMap(([node, step]) => (isOver(step) ? [] : node));
  const fail = (node: string, reason: string): Decision =>
    pauseWithError(
      { run, view: input, phase, index, node, edit: copyAlways },
      { rule: SOAK_FAILED, reason: `during its soak, ${reason}`, sinceMs: input.now },
    );
  for (const node of nodes) {
    const crash = input.timers.errorsAwaited.get(node)?.reason ?? describeCrash(run, input, node, run.watermark);
    if (crash !== null) return fail(node, crash);
  }
  return (
    checkDoneNodes(run, input, phase) ??
    countTime(run, input, { phase, index, nodes, soakMs }, listTroubles(run, input, phase, nodes, fail))
  );
}

interface Soak {
  readonly phase: RunPhase;
  readonly index: number;
  readonly nodes: readonly string[];
  readonly soakMs: number;
}

function countTime(
  run: Run,
  input: DecisionInput,
  { phase, index, nodes, soakMs }: Soak,
  troubles: readonly Trouble[],
): Decision {
  const trouble = troubles.find(({ isFailure }) => isFailure) ?? troubles[0];
  const { now, speed } = input;
  const { until } = phase.plan;
  const noted = phase.soak;
  const soak = advanceClock(input, noted?.healthyMs ?? 0, troubles);
  const progress = `healthy for ${inTwoUnits(Math.floor(Math.min(soak.healthyMs, soakMs) / 1000) * 1000)} of ${inTwoUnits(soakMs)}`;
  const sentence = `Soaking ${shortList(nodes)}: ${progress}${trouble?.isFailure ? `; ${trouble.says}. ${announcePause(trouble.limitMs)}` : "."}`;
  const timers = { ...input.timers, soak };
  const append = (...events: UnstampedEvent[]): Decision => ({
    sentence,
    timers,
    effects: events.map((event) => ({ do: "append", event })),
  });
  const requests = nodes.flatMap((node) => [
    evaluateNode(run, input, node, until).probeRequest,
    readInstance(run, input, node).probeRequest,
  ]);
  const waiting = { sentence, timers, effects: [...requests, ...evaluateSite(run, input).requests] };

  if (trouble) {
    const countMs = ({ concern }: Trouble): number => now - (soak.troubledSinceMs.get(concern) ?? now);
    const overdue = troubles.find((one) => countMs(one) >= scaledDeadline(one.limitMs, speed));
    if (overdue) return overdue.pause(overdue.says);
    if (!trouble.isFailure)
      return countMs(trouble) > LONGEST_TICK_MS * speed
        ? { ...waiting, sentence: `${sentence} The time does not count: ${trouble.says}.` }
        : waiting;
    if (!noted || (input.timers.soak?.healthyMs ?? noted.healthyMs) === 0) return waiting;
    if (noted.setbacks >= MAX_SETBACKS)
      return trouble.pause(`${trouble.says}, after ${noted.setbacks} earlier failures`);
    return append({ type: "soak-noted", phase: index, healthyMs: 0, setback: trouble.says });
  }
  // Each `soak-noted` event asks for new observations, so the soak ends on observations made after its time was up.
  const instances = Object.fromEntries(nodes.map((node) => [node, readInstance(run, input, node).instance]));
  if (noted && (noted.cutBy !== undefined || noted.healthyMs >= soakMs))
    return append(...nodes.map((node) => passNode(phase, index, node)));
  const isDue = !noted || soak.healthyMs >= Math.min(soakMs, noted.healthyMs + Math.max(NOTED_EVERY_MS, soakMs / 20));
  return isDue
    ? append({ type: "soak-noted", phase: index, healthyMs: Math.floor(soak.healthyMs), instances })
    : waiting;
}

function passNode({ plan, soak }: RunPhase, phase: number, node: string): UnstampedEvent {
  if (soak?.cutBy === undefined) return { type: "step-seen", phase, node, evidence: plan.gate.condition };
  return {
    type: "step-seen",
    phase,
    node,
    evidence: `up; ${soak.cutBy} cut the soak short`,
    remarks: [`had its soak cut short by ${soak.cutBy}`],
  };
}

function advanceClock(
  { timers, now, speed }: DecisionInput,
  notedMs: number,
  troubles: readonly Trouble[],
): NonNullable<Timers["soak"]> {
  const { healthyMs = notedMs, atMs = now, troubledSinceMs: before } = timers.soak ?? {};
  const troubledSinceMs = new Map(troubles.map(({ concern }) => [concern, before?.get(concern) ?? now]));
  const passedMs = troubles.length > 0 || before?.size ? 0 : Math.min(now - atMs, LONGEST_TICK_MS * speed);
  return {
    healthyMs: troubles.some(({ isFailure }) => isFailure) ? 0 : healthyMs + passedMs,
    atMs: now,
    troubledSinceMs,
  };
}

function listTroubles(
  run: Run,
  input: DecisionInput,
  { plan, soak }: RunPhase,
  nodes: readonly string[],
  fail: (node: string, reason: string) => Decision,
): Trouble[] {
  const describeUnknown = (node: string | null, says: string): Trouble => ({
    concern: node ?? "the site",
    says,
    isFailure: false,
    limitMs: REVERIFY_WITHIN_MS,
    pause: (reason) => pause(input, "unseen", `the soak cannot go on: ${reason}`, node),
  });
  const troubles = nodes.flatMap((node): Trouble[] => {
    const evaluation = evaluateNode(run, input, node, plan.until);
    const evidence = truncateEvidence(evaluation.verdict.evidence);
    if (isSeenFalse(evaluation))
      return [
        {
          concern: node,
          says: `${node} is not healthy (${evidence})`,
          isFailure: true,
          limitMs: UNHEALTHY_FOR_MS,
          pause: (reason) => fail(node, reason),
        },
      ];
    const isSeen = evaluation.verdict.holds === "yes" && readInstance(run, input, node).isAnswered;
    return isSeen ? [] : [describeUnknown(node, `${node} is not seen (${evidence})`)];
  });
  const { failed, unanswered } = evaluateSite(run, input);
  if (soak?.cutBy === undefined) {
    if (failed)
      troubles.push({
        concern: `the check ${failed.name}`,
        says: failed.says,
        isFailure: true,
        limitMs: failed.waitsMs,
        pause: (says) => pauseForSite(input, { ...failed, says }),
      });
    if (unanswered.length > 0)
      troubles.push(describeUnknown(null, `the site check ${listed(unanswered)} has not answered`));
  }
  return troubles;
}
