/**
 * Evaluates site checks, which are the operator's own checks, during a run. They must pass before a turn takes its node
 * down, and throughout a soak. Pure.
 */

import type { Definition } from "../../../../shared/definition/schema.ts";
import { inTwoUnits } from "../../../../shared/duration-text.ts";
import type { Decision, DecisionInput, Effect } from "../base/decision.ts";
import { pause } from "../base/pause-run.ts";
import { countWaitedMs, keepWaiting } from "../base/waits.ts";
import { listUnresolved } from "../model/evolve-trials.ts";
import { isOverridden } from "../model/is-overridden.ts";
import type { Run, RunPhase } from "../model/run.ts";
import { findTurn, hasIssued } from "../model/run-turns.ts";
import { listed } from "../model/truncate-evidence.ts";
import { pausesClients } from "../proxies/follow-leader.ts";
import { ProxyTurn } from "../proxies/proxy-turn.ts";
import { precedesChange } from "../turns/check-turn.ts";

export const SITE_CHECK_RULE = "site-check";
/**
 * An answer counts for this long, in real time. That is longer than the pause between two calls of a check, and longer
 * than the deadline of one call.
 */
const ANSWER_VALID_MS = 15_000;

interface FailedCheck {
  readonly name: string;
  readonly says: string;
  /** The run pauses once it has waited this long for the check to pass. */
  readonly waitsMs: number;
}

interface SiteVerdict {
  readonly failed: FailedCheck | undefined;
  readonly unanswered: readonly string[];
  readonly requests: readonly Effect[];
}

/**
 * Finds the first check that fails and the checks without a current answer, and requests every check again. Checks that
 * a person has overridden are ignored.
 */
export function evaluateSite(run: Run, { siteAnswers, now, speed }: DecisionInput): SiteVerdict {
  const names = (run.plan.rollout?.checks ?? []).filter((name) => !isOverridden(run, SITE_CHECK_RULE, name));
  const failed: FailedCheck[] = [];
  const unanswered: string[] = [];
  for (const name of names) {
    const answer = siteAnswers?.get(name);
    const isCurrent = answer && answer.watermark >= run.watermark && now - answer.atMs <= ANSWER_VALID_MS * speed;
    if (!isCurrent) unanswered.push(name);
    else if (answer.failure !== null)
      failed.push({ name, says: `the site check ${name} does not pass: ${answer.failure}`, waitsMs: answer.waitsMs });
  }
  return { failed: failed[0], unanswered, requests: names.map((check) => ({ do: "ask-site", check })) };
}

export const pauseForSite = (input: DecisionInput, { name, says }: FailedCheck): Decision =>
  pause(input, SITE_CHECK_RULE, says, null, null, {
    passesWhen: `${name} passes`,
    override: `${SITE_CHECK_RULE}:${name}`,
  });

/** Whether the phase is about to issue the first command of a turn, so that the site checks must pass first. */
export function beginsTurn(run: Run, definition: Definition, phase: RunPhase): boolean {
  if (!precedesChange(run, definition, phase)) return false;
  const turn = findTurn(run, phase);
  // Once a turn has begun, its own commands may make the checks fail.
  const hasBegun = (turn?.phases ?? [phase]).some((one) => one.plan.kind !== "task" && hasIssued(one));
  if (hasBegun) return false;
  // A new turn of a node whose trial has failed or is unfinished may be what makes the checks pass again.
  const repeatsTrial = turn?.nodes.every((node) => listUnresolved(run).includes(node));
  return !repeatsTrial;
}

/** Returns the decision to wait or pause for a site check, or null if the next command may be issued. */
export function checkSite(run: Run, input: DecisionInput, phase: RunPhase): Decision | null {
  const { failed, unanswered, requests: effects } = evaluateSite(run, input);
  if (effects.length === 0) return null;
  // While this run has paused a connection pooler, the pause itself may make the checks fail.
  if (input.proxies?.length && pausesClients(new ProxyTurn(run, input, input.proxies))) return null;
  if (!failed && unanswered.length === 0) return null;
  if (failed && countWaitedMs(input, "site") >= failed.waitsMs * input.speed) return pauseForSite(input, failed);
  const waitsFor = failed
    ? `${failed.says}. ${announcePause(failed.waitsMs)}`
    : `asking the site check ${listed(unanswered)}.`;
  const sentence = `Before ${phase.plan.name}: ${waitsFor}`;
  return { sentence, timers: keepWaiting(input, "site"), effects, objects: failed !== undefined };
}

export const announcePause = (limitMs: number): string => `The run pauses if that lasts ${inTwoUnits(limitMs)}.`;
