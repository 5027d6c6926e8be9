/** The site's own checks in a run. They must pass before a turn takes its node down, and throughout a soak. Pure. */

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
/** In real time. Longer than the pause between two calls, and than the deadline of one. */
const ANSWER_GOOD_MS = 15_000;

interface FailedCheck {
  readonly name: string;
  readonly says: string;
  readonly waitsMs: number;
}

interface SiteVerdict {
  readonly failed: FailedCheck | undefined;
  readonly unanswered: readonly string[];
  readonly requests: readonly Effect[];
}

export function evaluateSite(run: Run, { siteAnswers, now, speed }: DecisionInput): SiteVerdict {
  const names = (run.plan.rollout?.checks ?? []).filter((name) => !isOverridden(run, SITE_CHECK_RULE, name));
  const failed: FailedCheck[] = [];
  const unanswered: string[] = [];
  for (const name of names) {
    const answer = siteAnswers?.get(name);
    if (!answer || answer.watermark < run.watermark || now - answer.atMs > ANSWER_GOOD_MS * speed)
      unanswered.push(name);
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

/** Once a turn has begun, it may fail the checks itself. A pooler that makes its clients wait would, too. */
export const beginsTurn = (run: Run, definition: Definition, phase: RunPhase): boolean =>
  precedesChange(run, definition, phase) &&
  !(findTurn(run, phase)?.phases ?? [phase]).some((one) => one.plan.kind !== "task" && hasIssued(one)) &&
  // The new turn of a node that has failed may be what repairs the site.
  !findTurn(run, phase)?.nodes.every((node) => listUnresolved(run).includes(node));

export function checkSite(run: Run, input: DecisionInput, phase: RunPhase): Decision | null {
  const { failed, unanswered, requests: effects } = evaluateSite(run, input);
  if (effects.length === 0 || (input.proxies?.length && pausesClients(new ProxyTurn(run, input, input.proxies))))
    return null;
  if (!failed && unanswered.length === 0) return null;
  if (failed && countWaitedMs(input, "site") >= failed.waitsMs * input.speed) return pauseForSite(input, failed);
  const sentence = `Before ${phase.plan.name}: ${failed ? `${failed.says}. ${announcePause(failed.waitsMs)}` : `asking the site check ${listed(unanswered)}.`}`;
  return { sentence, timers: keepWaiting(input, "site"), effects, objects: failed !== undefined };
}

export const announcePause = (limitMs: number): string => `The run pauses if that lasts ${inTwoUnits(limitMs)}.`;
