/** The final account of an order with a deadline: what reached its goal, what did not and why, and at what cost. Pure. */
import { inTwoUnits } from "../../../shared/duration-text.ts";
import { capitalize } from "../../../shared/text.ts";
import type { Order } from "../order.ts";
import { nameStep } from "../order-events.ts";
import type { StepNow, StepRun } from "../step-state.ts";
import type { Shortcut } from "./estimate.ts";

/** The order's steps and its log have the whole reason. */
const REASON_CHARACTERS = 300;

interface Account {
  readonly isComplete: boolean;
  /** The clusters that are stopped, or up, on every node. */
  readonly reached: readonly string[];
  readonly text: string;
}

export function accountFor(order: Order, steps: readonly StepNow[]): Account {
  const { deadline, verb, options } = order;
  const goal = verb === "stop" ? "stopped" : "up";
  const reached: string[] = [];
  const missed = deadline?.unread.map((name) => `${name} (its file or definition cannot be read)`) ?? [];
  const partly: string[] = [];
  const shortcuts: string[] = [];
  const undone: string[] = [];
  for (const [i, now] of steps.entries()) {
    const cluster = order.steps[i]?.cluster;
    if (!cluster) {
      if (now.is !== "done" && now.is !== "unneeded" && !order.steps[i]?.leftOn) undone.push(nameStep(order.steps[i]));
    } else if (now.is === "done") {
      const unverified = now.run.stop?.unverified ?? [];
      if (unverified.length > 0) partly.push(`${cluster} (${unverified.join(", ")})`);
      else reached.push(cluster);
      const taken = deadline?.clusters[cluster]?.shortcuts.filter((shortcut) => wasTaken(shortcut, now.run)) ?? [];
      shortcuts.push(...taken.map(({ name, cost }) => `${cluster} ${name} (${cost})`));
    } else missed.push(`${cluster} (${shorten(explainMiss(now))})`);
  }
  const isComplete = missed.length + partly.length + undone.length === 0;
  const ends = steps.map((now) => (now.is === "done" && now.run.life.is === "ended" ? now.run.life.atMs : 0));
  const spareMs = (deadline?.atMs ?? 0) - Math.max(order.startedAtMs, ...ends);
  const margin = `${inTwoUnits(Math.abs(spareMs))} ${spareMs < 0 ? "AFTER" : "before"} the deadline of ${inTwoUnits(options.withinMs ?? 0)}`;
  const list = (title: string, items: readonly string[]) => (items.length > 0 ? [`${title}: ${items.join(", ")}`] : []);
  const parts = [
    ...list(capitalize(goal), reached),
    ...list("Stopped except for nodes that are NOT VERIFIED", partly),
    ...list(`NOT ${goal.toUpperCase()}`, missed),
    ...list("NOT DONE", undone),
    ...list("Shortcuts taken", shortcuts),
    ...(verb === "stop" && (isComplete || spareMs < 0) ? [`Ended ${margin}`] : []),
  ];
  return { isComplete, reached, text: parts.join(". ") };
}

function wasTaken({ set, overrides }: Shortcut, { stop }: StepRun): boolean {
  if (overrides.length > 0) return overrides.some((rule) => stop?.overridden.includes(rule));
  return Object.entries(set).every(([flag, value]) => stop?.flags[flag] === value);
}

function explainMiss(now: StepNow): string {
  if (now.is === "given-up") return now.reason;
  if (now.is === "skipped") return `skipped: ${now.reason}`;
  if (!("run" in now)) return "its step has not begun";
  return now.run.life.is === "ended" ? now.run.life.verdict : `${now.run.id} is still ${now.run.life.is}`;
}

const shorten = (text: string): string =>
  text.length > REASON_CHARACTERS ? `${text.slice(0, REASON_CHARACTERS)}…` : text;
