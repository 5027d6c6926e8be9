/**
 * Turns a log into table rows. Consecutive entries of nodes with the same evidence share a row; gates without news are
 * omitted.
 */

import { parseTaskAction } from "../../../../shared/tasks.ts";
import type { LogEntry as Entry } from "../../../../shared/wire/generated/muster/controller/v1/LogEntry.ts";
import type { LogPage } from "../../../../shared/wire/generated/muster/controller/v1/LogPage.ts";
import { hasCommandFailed } from "../../../../shared/wire/shown-states.ts";
import type { EntryType } from "../../../cluster/run/log/log-entry.ts";
import { isJobId } from "../../../store/jobs/job-events.ts";

/** All pages of the log. */
export type Log = LogPage;

export interface LogRow {
  readonly atMs: number;
  /** A person, a controller, nodes, or a phase. */
  readonly who: string;
  readonly says: string;
  /** The last lines of a failed patch or reboot. */
  readonly output: readonly string[];
  readonly packages: Entry["packages"];
  /** A person decided it or must decide: what readers look for first. */
  readonly decision: boolean;
}

const DECISIONS: ReadonlySet<string> = new Set([
  "requested",
  "paused",
  "resumed",
  "retried",
  "skipped",
  "host-dead",
  "abort-requested",
  "takeover",
  "remedy",
] satisfies EntryType[]);

export function logRows(entries: readonly Entry[]): LogRow[] {
  const rows: (LogRow & { readonly type: string })[] = [];
  for (const entry of entries) {
    const { type, says } = entry;
    const last = rows.at(-1);
    const alike = last?.type === type && last.says === says && (type === "seen" || type === "already");
    const who = alike ? `${last.who}, ${entry.node}` : whoOf(entry);
    if (alike) rows.pop();
    const [run = "", , , action = ""] = entry.command?.id.split("/") ?? [];
    const output = isJobId(run) || parseTaskAction(action) ? (entry.command?.output ?? []) : [];
    rows.push({ output, packages: entry.packages, atMs: entry.atMs, who, says, type, decision: DECISIONS.has(type) });
  }
  return rows;
}

export const describeVersions = ({ oldVersion, newVersion }: Entry["packages"][number]): string =>
  `${oldVersion || "(new)"} -> ${newVersion || "(removed)"}`;

const whoOf = ({ who, node, phase }: Entry) => who || node || phase || "Muster";

/** The numbers for a summary. */
export function tally(entries: readonly Entry[]) {
  const of = (type: string) => entries.filter((entry) => entry.type === type).length;
  const commands = entries.flatMap(({ command }) => command ?? []);
  const succeeded = commands.filter((command) => command.outcome !== "" && !hasCommandFailed(command));
  return { commands: commands.length, succeeded: succeeded.length, pauses: of("paused"), takeovers: of("takeover") };
}
