/** A run's log for the terminal: one line per event, in order. */
import { took } from "../../../../shared/duration-text.ts";
import { readVerb, takesHosts } from "../../../../shared/verbs.ts";
import { columns, type Row } from "../text/columns.ts";
import { sanitizeMessage } from "../text/sanitize-message.ts";
import type { TextStyle } from "../text/style.ts";
import { dateAndTime } from "../text/times.ts";
import { quotedReason, titleLines } from "../text/wrap.ts";
import { describeVersions, type Log, logRows } from "./log-rows.ts";

export function renderLog(message: Log, style: TextStyle): string {
  const log = sanitizeMessage(message);
  const { verb, cluster, title, run, who, reason, ticket, state, startedMs, endedMs } = log;
  const parts = [
    `${verb.toUpperCase()} ${cluster || (takesHosts(readVerb(verb)) ? "hosts" : "in order")}`,
    title,
    run,
    who,
    quotedReason(reason),
    ticket,
    endedMs > 0 ? `${state} after ${took(endedMs - startedMs)}` : state,
  ];
  let day = "";
  const rows = logRows(log.entries).flatMap(({ atMs, who: by, says, decision, output, packages }): Row[] => {
    const [date = "", time = ""] = dateAndTime(atMs).split(" ");
    const newDay = date === day ? [] : [{ cells: [], line: date, tone: "dim" as const }];
    day = date;
    return [
      ...newDay,
      { cells: [time, by, says], tone: decision ? "bold" : "plain" },
      ...output.map((line) => ({ cells: ["", "", `| ${line}`] })),
      ...packages.map((one) => ({ cells: ["", "", `  ${one.name} ${describeVersions(one)}`] })),
    ];
  });
  return [...titleLines(parts, style), ...columns(["TIME", "WHO OR WHERE", "WHAT HAPPENED"], rows, style)].join("\n");
}

/** A run's log as JSON. docs/reference.md documents every type of event. Keys may be added but never removed. */
export function logDocument({ entries, total: _, startedMs, endedMs, ...about }: Log) {
  return {
    ...about,
    started: iso(startedMs),
    ended: iso(endedMs),
    events: entries.map(({ atMs, type, command, ...entry }) => ({
      at: iso(atMs),
      type,
      ...entry,
      command: command && {
        ...command,
        exit: command.exit < 0 ? null : command.exit,
        tookMs: command.tookMs < 0 ? null : command.tookMs,
      },
    })),
  };
}

const iso = (ms: number) => (ms > 0 ? new Date(ms).toISOString() : null);
