/** A run as spans: the run, its phases, and their commands. Folded from its log, so it works long afterwards. Pure. */

import { createHash } from "node:crypto";
import type { LogEntry } from "../../../../shared/wire/generated/muster/controller/v1/LogEntry.ts";
import type { LogPage } from "../../../../shared/wire/generated/muster/controller/v1/LogPage.ts";
import type { EntryType } from "../../../cluster/run/log/log-entry.ts";
import { omitQuotes } from "../../../cluster/run/model/omit-quotes.ts";

export interface Span {
  /** 16 digits. The same whenever the run is folded again. */
  readonly id: string;
  readonly parent: string | null;
  readonly name: string;
  readonly startMs: number;
  readonly endMs: number;
  readonly failed: boolean;
  readonly attributes: Readonly<Record<string, string | number>>;
  readonly events: readonly { readonly atMs: number; readonly name: string; readonly says: string }[];
}

export interface Trace {
  /** 32 digits. */
  readonly id: string;
  readonly spans: readonly Span[];
}

/** What interrupts a run, or changes its course. */
const TOLD: ReadonlySet<string> = new Set<EntryType>([
  "takeover",
  "paused",
  "resumed",
  "retried",
  "skipped",
  "host-dead",
  "abort-requested",
]);

/** `log`: with all of its entries. What has not ended yet ends with the last entry. */
export function runTrace(
  log: Pick<LogPage, "run" | "cluster" | "verb" | "state" | "ticket" | "startedMs" | "endedMs" | "entries">,
): Trace {
  const { run, cluster, verb, state, ticket, entries } = log;
  const startMs = Number(log.startedMs);
  const endMs = Number(log.endedMs) || Math.max(startMs, ...entries.map((entry) => lastMs(entry)));
  // Two fleets may have runs of the same name.
  const hash = (what: string, digits: number) =>
    createHash("sha256").update(`${run}/${startMs}/${what}`).digest("hex").slice(0, digits);
  const root: Span = {
    ...{ id: hash("run", 16), parent: null, name: `${verb} ${cluster || run}`, startMs, endMs },
    failed: state === "failed" || state === "aborted",
    attributes: {
      "muster.run": run,
      "muster.cluster": cluster,
      "muster.verb": verb,
      "muster.state": state,
      ...(ticket ? { "muster.ticket": ticket } : {}),
    },
    events: entries
      .filter(({ type }) => TOLD.has(type))
      .map(({ atMs, type, says }) => ({ atMs: Number(atMs), name: type, says: omitQuotes(says) })),
  };
  const phases: Span[] = [];
  const commands: Span[] = [];
  // One phase at a time: what happens until the next one begins belongs to it.
  for (const entry of entries) {
    const current = phases.at(-1);
    if (entry.type === "phase-began") phases.push(phaseSpan(entry, hash(`phase/${phases.length}`, 16), root));
    else if (entry.type === "phase-ended" && current)
      phases[phases.length - 1] = { ...current, endMs: Number(entry.atMs) };
    else if (entry.command) commands.push(commandSpan(entry, hash(entry.command.id, 16), current ?? root, endMs));
  }
  return { id: hash("trace", 32), spans: [root, ...phases, ...commands] };
}

const lastMs = ({ atMs, command }: LogEntry) => Number(atMs) + Math.max(0, Number(command?.tookMs ?? 0));

function phaseSpan({ atMs, phase }: LogEntry, id: string, { id: parent, endMs }: Span): Span {
  const attributes = { "muster.phase": phase };
  return { id, parent, name: phase, startMs: Number(atMs), endMs, failed: false, attributes, events: [] };
}

function commandSpan({ atMs, node, command }: LogEntry, id: string, { id: parent }: Span, runEndMs: number): Span {
  const { action = "", outcome = "", exit = -1, tookMs = -1 } = command ?? {};
  const startMs = Number(atMs);
  return {
    ...{ id, parent, name: `${action} ${node}`, startMs, events: [] },
    endMs: Number(tookMs) < 0 ? Math.max(startMs, runEndMs) : startMs + Number(tookMs),
    failed: outcome !== "" && (outcome !== "exited" || exit !== 0),
    attributes: {
      ...{ "muster.node": node, "muster.action": action, "muster.outcome": outcome || "open" },
      ...(exit >= 0 ? { "process.exit.code": exit } : {}),
    },
  };
}
