/**
 * Adds a run's proxies to its decision. A command that takes a node down or interrupts the leader waits for them, and so do the end of the
 * run and the request for a go-ahead, each for a limited time. A start never does. Pure.
 */
import type { Decision, DecisionInput, Effect } from "../base/decision.ts";
import { isCausedBy } from "../model/pause-reasons.ts";
import type { Run } from "../model/run.ts";
import { drainNodes, restoreNodes } from "./drain-nodes.ts";
import { findLeaderNode, followLeader, isPausing, pausePoolers } from "./follow-leader.ts";
import { NEEDED_WITHIN_MS, ProxyTurn } from "./proxy-turn.ts";
import { recheckProxies } from "./recheck-proxies.ts";

/** Combines the work on proxies with `own`, which is what the run would do without proxies. */
export function decideProxies(run: Run, input: DecisionInput, own: Decision): Decision {
  if (!input.proxies?.length || run.status.is === "ended") return own;
  const events = own.effects.flatMap((effect) => (effect.do === "append" ? [effect.event] : []));
  const issued = events.flatMap((event) => (event.type === "command-issued" && !event.remedy ? [event] : []));
  const phase = issued[0]?.phase ?? -1;
  const { proxies: duty, part } = run.phases[phase]?.plan ?? {};
  const nodes = issued.map(({ node }) => node);
  const interrupts = duty?.interrupts === true && nodes.includes(findLeaderNode(run) ?? "");
  const ends = events.some(({ type }) => type === "run-ended");
  const asks = events.some((event) => event.type === "paused" && isCausedBy(event, "step"));
  const mayWait = ends || asks || interrupts || duty?.drains === true;
  const turn = new ProxyTurn(run, input, input.proxies);

  const isRouting = followLeader(turn, ends || (mayWait && part === "roll"));
  // A paused run only frees the clients that wait.
  const isRestoring = run.status.is !== "paused" && restoreNodes(turn);
  const waits =
    mayWait &&
    (turn.hasEvents ||
      (isRouting && (ends || interrupts || part === "roll")) ||
      (isRestoring && !turn.hasWaited(`restore/${ends ? "end" : `${phase}/${nodes}`}`, NEEDED_WITHIN_MS)) ||
      (duty?.drains === true && !isPausing(turn) && drainNodes(turn, phase, nodes)) ||
      (interrupts && !isPausing(turn) && recheckProxies(turn, phase, issued[0]?.parameters)) ||
      (interrupts && pausePoolers(turn)));

  const isAppend = (effect: Effect): boolean => effect.do === "append";
  const timers = { ...own.timers, proxies: turn.waits };
  if (!waits && events.length > 0 && !hasPause(turn))
    return { ...own, timers, effects: [...own.effects, ...turn.effects.filter((effect) => !isAppend(effect))] };
  const effects = [...own.effects.filter((effect) => !isAppend(effect)), ...turn.effects];
  if (events.length === 0) return { sentence: [own.sentence, ...new Set(turn.says)].join(" "), timers, effects };
  // What the run had decided is dropped, so its waits go on as before.
  const sentence = [...new Set(turn.says)].join(" ") || "Checking the proxies.";
  return { sentence, timers: { ...input.timers, proxies: turn.waits }, effects };
}

const hasPause = ({ effects }: ProxyTurn): boolean =>
  effects.some((effect) => effect.do === "append" && effect.event.type === "paused");
