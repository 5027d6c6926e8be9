/**
 * The full history of a run in order, from its journal: operator requests, commands, and gates with their evidence.
 * Pure.
 */

import { formatChange, formatOptions } from "../../../../shared/advice/format-request.ts";
import { inTwoUnits } from "../../../../shared/duration-text.ts";
import { halfOf } from "../../plan/drain/roll-halves.ts";
import { issuesCommands } from "../../plan/phase-kinds.ts";
import type { Plan } from "../../plan/plan-types.ts";
import { repeatHostRequest, repeatRunRequest } from "../../plan/repeat-request.ts";
import { hostsOfHalf } from "../model/related-requests.ts";
import type { BlockingWork, ManualEvent, RunEvent } from "../model/run-events.ts";
import { describeNewPlan, readWholePlan } from "../model/run-turns.ts";
import { commandEntry, type Invoked } from "./command-entry.ts";
import { approvedEntry, because, type EntryType, type LogEntry } from "./log-entry.ts";

type EventOf<T extends RunEvent["type"]> = Extract<RunEvent, { type: T }>;

/**
 * Builds the entries of a run's log. `invoked` gives a command's literal line, if known. Only entries that cover an event numbered above
 * `after` are returned.
 */
export function runLog(
  events: readonly RunEvent[],
  invoked: (command: EventOf<"command-issued">) => Invoked | null,
  after = 0,
): LogEntry[] {
  const [first] = events;
  if (first?.type !== "run-created") return [];
  const past = {
    plan: readWholePlan(first.plan, events),
    ended: endings(events),
    held: blockingWork(events),
    events,
    invoked,
  };
  const ends = new Map(events.flatMap((event, index) => (isEnding(event) ? [[event.id, index]] : [])));
  return events.flatMap((event, index) => {
    const last = 1 + ("action" in event ? (ends.get(event.id) ?? index) : index);
    const entry =
      last > after && (!("ignorable" in event) || event.type === "change-checked") ? entryOf(event, index, past) : null;
    return entry === null ? [] : [{ atMs: event.atMs, ...entry, n: index + 1, last }];
  });
}

interface Past {
  readonly plan: Plan;
  readonly ended: ReadonlyMap<string, Ending>;
  readonly held: ReadonlyMap<string, BlockingWork>;
  readonly events: readonly RunEvent[];
  readonly invoked: (command: EventOf<"command-issued">) => Invoked | null;
}
type EntryContent = Omit<LogEntry, "atMs">;

function entryOf(event: RunEvent, index: number, past: Past): EntryContent | null {
  switch (event.type) {
    case "run-created":
      return requested(event);
    case "epoch-began": {
      const gapMs = event.atMs - (past.events[index - 1]?.atMs ?? event.atMs);
      const says = `took the run over, ${inTwoUnits(gapMs)} after the last event of the controller before`;
      return { type: "takeover", who: event.controller, says };
    }
    case "looked-anew":
      return { type: "rechecked", says: "every node was checked again: the steps done so far are still in effect" };
    case "phase-began": {
      const bound = event.bound ? `; ${event.bound.binding} is ${named(event.bound)}` : "";
      return at(past, event, "phase-began", `begins: ${event.nodes.join(", ") || "no node"}${bound}`);
    }
    case "change-checked":
      return { type: "rechecked", says: describeChangeCheck(event) };
    case "soak-noted":
      return event.setback ? { type: "soak", says: `the soak begins again: ${event.setback}` } : null;
    case "turns-replanned":
      return { type: "replanned", says: describeNewPlan(event) };
    case "held-listed":
      if (event.held.length === 0) return null;
      return { ...at(past, event, "held", `may be blocked by ${joinBlockingWork(event.held)}`), held: event.held };
    case "step-already":
      return at(
        past,
        event,
        "already",
        `skipped, already in the target state${event.evidence && `: ${event.evidence}`}`,
      );
    case "command-issued":
      return {
        ...at(past, event, event.remedy ? "remedy" : "command", ""),
        ...commandEntry(event, past.ended.get(event.id), past.invoked(event), past.held.get(event.remedy?.of ?? "")),
      };
    case "step-seen": {
      // A condition may hold without a text for what it found.
      const evidence = event.evidence || past.plan.phases[event.phase]?.gate.condition;
      return at(past, event, "seen", [`seen: ${evidence}`, ...remarksOf(event)].join("; "));
    }
    case "phase-ended":
      return at(past, event, "phase-ended", phaseEnded(event, past));
    case "remembered":
      return { type: "remembered", node: event.node, says: `remembered as ${event.binding}: ${named(event)}` };
    case "debt-owed": {
      const was = event.was === "" ? "" : ` (was ${event.was})`;
      return { type: "debt-owed", node: event.node, says: `to be restored later: ${event.what}${was}` };
    }
    case "debt-paid":
      return { type: "debt-paid", node: event.node, says: `seen restored: ${event.what}` };
    case "proxy-command-issued": {
      const { says, command } = commandEntry(event, past.ended.get(event.id), null, undefined);
      const about = Object.entries(event.parameters).flatMap(([name, value]) => (value ? [`${name} ${value}`] : []));
      const entry = at(past, { ...event, node: event.proxy }, "proxy", `${says} (${about.join("; ")})`);
      return { ...entry, ...(command && { command }) };
    }
    case "proxies-drained":
      return at(past, event, "proxy", `the wait for connections to ${event.nodes.join(", ")} is over`);
    case "proxies-routed":
      return at(past, event, "proxy", event.leader ? `${event.leader} takes writes` : "no leader was seen in time");
    case "proxy-command-ended":
      return null;
    case "command-shown":
    case "command-withdrawn":
    case "command-performed":
    case "gate-overruled":
      return describeManual(event, past);
    default:
      return decided(event);
  }
}

function describeManual(event: ManualEvent, past: Past): EntryContent {
  if (event.type === "command-shown")
    return at(past, event.command, "shown", `to be run by hand on ${event.typed.host}: ${event.typed.line}`);
  if (event.type === "gate-overruled") {
    const says = `continued although ${event.node} was not seen ${event.condition}: ${event.evidence}`;
    return { ...at(past, event, "disagreement", says), who: event.who };
  }
  const [, phase, node = "", action] = event.id.split("/");
  const place = { phase: Number(phase), node };
  if (event.type === "command-withdrawn")
    return at(past, place, "withdrawn", `${action} is withdrawn. ${event.reason}`);
  if (event.who !== null) return { ...at(past, place, "performed", `confirmed having run ${action}`), who: event.who };
  return at(past, place, "performed", `the effect of ${action} was seen${event.evidence && `: ${event.evidence}`}`);
}

/** The entries for the decisions of people, for the pauses that asked for them, and for the end of the run. */
function decided(
  event: EventOf<
    "paused" | "resumed" | "retry-asked" | "skipped" | "host-dead" | "abort-asked" | "run-ended" | "command-ended"
  >,
): EntryContent | null {
  switch (event.type) {
    case "command-ended":
      return null;
    case "paused": {
      const about = { type: "paused" as const, rule: event.rule, ...(event.node === null ? {} : { node: event.node }) };
      if (event.who === undefined) return { ...about, says: `the run paused: ${event.reason}` };
      const said = event.said ?? "";
      return { ...about, who: event.who, reason: said, says: `paused the run${because(said)}` };
    }
    case "resumed": {
      const accepted = event.accept.length === 0 ? "" : `, accepting ${event.accept.join(", ")}`;
      return {
        type: "resumed",
        who: event.who,
        accepted: event.accept,
        reason: event.reason ?? "",
        says: `resumed the run${accepted}${because(event.reason ?? "")}`,
      };
    }
    case "retry-asked":
      return { type: "retried", who: event.who, node: event.node, says: `had the command on ${event.node} run again` };
    case "skipped": {
      const { who, node, reason } = event;
      return { type: "skipped", who, node, reason, says: `continued without ${node}${because(reason)}` };
    }
    case "host-dead": {
      const { who, host, reason } = event;
      return { type: "host-dead", who, reason, says: `declared ${host} dead${because(reason)}` };
    }
    case "abort-asked":
      return {
        type: "abort-requested",
        who: event.who,
        reason: event.reason,
        says: `aborted the run${because(event.reason)}`,
      };
    case "run-ended":
      return { type: "ended", says: event.verdict };
  }
}

function requested({
  who,
  cluster,
  plan,
  reason,
  ticket,
  options,
  parentJob,
  approval,
  onPause,
}: EventOf<"run-created">): EntryContent {
  const given = options ?? { overrides: [], without: plan.without, leader: null };
  const request = halfOf({ plan, parentJob })
    ? repeatHostRequest(plan.verb, hostsOfHalf({ cluster, options: given }), given)
    : repeatRunRequest(plan.verb, plan.cluster, given);
  const command = `${formatChange(request)}${onPause === "abort" && !parentJob ? " --on-pause abort" : ""}`;
  const { text, ...approved } = approvedEntry(approval);
  const says = [
    `asked for ${command}${because(reason, ticket)}`,
    ...(parentJob ? [`step ${parentJob.step + 1} of ${parentJob.id}`] : []),
    // The command of a resume names none of the options that it continues with.
    ...(given.resumes ? [`with ${formatOptions(request.options)}`] : []),
    ...text,
    ...plan.overridden.map((rule) => `overrode ${rule}`),
  ];
  return { type: "requested", who, reason, accepted: plan.overridden, ...approved, says: says.join("; ") };
}

function phaseEnded({ phase, atMs }: EventOf<"phase-ended">, { plan, events }: Past): string {
  const gate = plan.phases[phase]?.gate;
  const began = events.find((event) => event.type === "phase-began" && event.phase === phase);
  const after = began ? ` after ${inTwoUnits(atMs - began.atMs)}` : "";
  const wasOverruled = events.some((event) => event.type === "gate-overruled" && event.phase === phase);
  if (!gate?.condition || wasOverruled) return `done${after}`;
  return `done${after}: verified on every node: ${gate.condition}`;
}

function at(
  { plan }: Past,
  event: { readonly phase: number; readonly node?: string },
  type: EntryType,
  says: string,
): EntryContent {
  const phase = phaseName(plan, event.phase);
  return { type, phase, says, ...(event.node === undefined ? {} : { node: event.node }) };
}

/** A phase's name for display. It includes the part (stop or start) where needed, because a restart has two phases with the same name. */
export function phaseName({ phases }: Plan, index: number): string {
  const own = phases[index];
  if (!own) return String(index);
  const { name, part } = own;
  const several = phases.some((phase) => phase.part !== part);
  return several && issuesCommands(own) ? `${part}: ${name}` : name;
}

const named = ({ node, detail }: { readonly node: string; readonly detail: string }) =>
  [node, detail].filter((part) => part !== "").join(", ");
const joinBlockingWork = (work: readonly BlockingWork[]) => work.map(({ says }) => says).join("; ");

const endings = (events: readonly RunEvent[]) =>
  new Map(events.flatMap((event) => (isEnding(event) ? [[event.id, event]] : [])));

type Ending = EventOf<"command-ended" | "proxy-command-ended">;
const isEnding = (event: RunEvent): event is Ending =>
  event.type === "command-ended" || event.type === "proxy-command-ended";

function describeChangeCheck({ moment, nodes, findings, unchecked }: EventOf<"change-checked">): string {
  const faults = Object.values(findings).map(({ message }) => message);
  return [
    `${nodes.join(", ")}, ${moment === "before-start" ? "after the change" : "back after the change"}: ${faults.join("; ") || "no fault was found"}`,
    ...unchecked.map(({ rule, node, why }) => `not checked: ${rule} on ${node}: ${why}`),
  ].join("; ");
}

const blockingWork = (events: readonly RunEvent[]) =>
  new Map(
    events.flatMap((event) => (event.type === "held-listed" ? event.held.map((one) => [one.id, one] as const) : [])),
  );

/** The remarks of a step that its evidence does not contain yet. What a host could not be asked is part of the evidence too. */
const remarksOf = ({ remarks = [], evidence }: Extract<RunEvent, { type: "step-seen" }>) =>
  remarks.filter((remark) => !evidence.includes(remark));
