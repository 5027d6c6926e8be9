/**
 * The history of an order: operator requests, and when each run started and ended. Each run has a log of its own. Pure.
 */

import { formatDuration } from "../../shared/duration-text.ts";
import type { RunOutline } from "../run/earlier/run-outline.ts";
import { commandEntry } from "../run/log/command-entry.ts";
import { approvedEntry, because, type LogEntry } from "../run/log/log-entry.ts";
import { nameStep, type OrderEvent } from "./order-events.ts";

export function orderLog(events: readonly OrderEvent[], runs: readonly RunOutline[]): LogEntry[] {
  const [first] = events;
  const steps = first && "steps" in first ? first.steps : [];
  const step = (index: number) => nameStep(steps[index]);
  const ends = new Map(events.flatMap((event) => (event.type === "host-command-ended" ? [[event.id, event]] : [])));
  const entries = events.flatMap((event): LogEntry[] => {
    const { atMs } = event;
    if (event.type !== "host-command-issued") return [{ atMs, ...entryOf(event, step) }];
    if (event.action === "await-agent")
      return [{ atMs, type: "waiting", says: `${step(event.step)}: waiting for its agent; ${event.note}` }];
    const command = commandEntry(event, ends.get(event.id), { argv: event.argv, user: "" }, undefined);
    return [{ atMs, type: "command", node: event.host, ...command }];
  });
  return [...entries, ...runs.flatMap((run) => ofRun(run, steps[run.order?.step ?? -1]?.host))].toSorted(
    (a, b) => a.atMs - b.atMs,
  );
}

function entryOf(
  event: Exclude<OrderEvent, { type: "host-command-issued" }>,
  step: (index: number) => string,
): Omit<LogEntry, "atMs"> {
  switch (event.type) {
    case "power-order-created":
    case "host-order-created":
    case "window-order-created":
    case "deadline-order-created":
    case "order-created": {
      const { who, reason, ticket, steps } = event;
      const { text, ...approved } = approvedEntry(event.approval);
      const asked = steps
        .filter(({ verb }) => event.verb !== "patch" || verb === "patch")
        .map(nameStep)
        .join(", ");
      const { overrides, inWindow } = event.options;
      const given = [...(inWindow ? ["--in-window"] : []), ...overrides.map((rule) => `--override ${rule}`)];
      if (event.deadline) given.unshift(`--within ${formatDuration(event.options.withinMs ?? 0)}`);
      const says = [`asked for, in this order: ${asked}${because(reason, ticket)}`, ...given, ...text].join("; ");
      return { type: "requested", who, reason, ...approved, says };
    }
    case "order-paused": {
      if (event.who !== undefined) {
        const { who, said = "" } = event;
        return { type: "paused", rule: event.rule, who, reason: said, says: `paused the order${because(said)}` };
      }
      const about = event.step === null || event.reason.startsWith(step(event.step)) ? "" : `${step(event.step)}: `;
      return { type: "paused", rule: event.rule, says: `the order paused: ${about}${event.reason}` };
    }
    case "order-waiting":
      return { type: "waiting", says: `${step(event.step)}: ${event.reason || "the wait is over"}` };
    case "order-gave-up":
      return { type: "skipped", says: `gave up on ${step(event.step)}: ${event.reason}` };
    case "order-overtook":
      return {
        type: "waiting",
        says: `time is short, so no stop waits for ${step(event.step)} any longer: ${event.reason}`,
      };
    case "order-resumed":
      return { type: "resumed", who: event.who, says: `resumed the order${again(event.anew)}` };
    case "order-skipped": {
      const { who, reason } = event;
      return {
        type: "skipped",
        who,
        reason,
        says: `went on without: ${[event.step, ...(event.also ?? [])].map(step).join(", ")}${because(reason)}`,
      };
    }
    case "order-repeated":
      return { type: "rechecked", says: `before ${step(event.step)}: ${event.reason}${again(event.anew)}` };
    case "power-checked":
      return { type: "seen", says: `${step(event.step)}: ${event.verdict}` };
    case "hard-off-asked": {
      const { who, reason } = event;
      return { type: "resumed", who, reason, says: `${step(event.step)}: decided to cut the power${because(reason)}` };
    }
    case "host-command-ended": {
      const file = `; all its output is in commands/${event.id.replaceAll("/", ":")}.out in that agent's state folder`;
      return {
        type: "seen",
        says: `${step(event.step)}: ${event.verdict}${event.how === "failed" && event.tail.length > 0 ? file : ""}`,
      };
    }
    case "order-ended":
      return { type: "ended", says: event.verdict };
  }
}

const again = (runs: readonly string[]) => (runs.length === 0 ? "" : `; made again: ${runs.join(", ")}`);

function ofRun({ id, verb, cluster, life, startedAtMs }: RunOutline, host = ""): LogEntry[] {
  const began = {
    atMs: startedAtMs,
    type: "run-began" as const,
    says: `${id} began: ${nameStep({ verb, cluster, host })}`,
  };
  if (life.is !== "ended") return [began];
  const says = `${id} ended, ${life.how}: ${life.verdict}. Its own log: muster log ${id}`;
  return [began, { atMs: life.atMs, type: "run-ended", says }];
}
