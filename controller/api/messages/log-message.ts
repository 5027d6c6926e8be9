/** A log entry as a wire message. Texts from hosts and people are sanitized. */
import { sanitize, sanitizeLines } from "../../../shared/parsers/sanitize.ts";
import type { LogEntryInput as EntryMessage } from "../../../shared/wire/generated/muster/controller/v1/LogEntry.ts";
import type { LoggedCommandInput as CommandMessage } from "../../../shared/wire/generated/muster/controller/v1/LoggedCommand.ts";
import type { LogEntry, LoggedCommand } from "../../run/log/log-entry.ts";
import { wireAge } from "./age.ts";

export function logEntryView({ command, held = [], accepted = [], says, ...entry }: LogEntry): EntryMessage {
  return {
    ...entry,
    reason: sanitize(entry.reason ?? ""),
    approvedBy: sanitize(entry.approvedBy ?? ""),
    says: sanitize(says),
    accepted: accepted.map(sanitize),
    held: held.map(({ id, says: told }) => ({ id, says: sanitize(told) })),
    ...(command ? { command: commandView(command) } : {}),
  };
}

const commandView = ({ argv, exit, tookMs, output, ...command }: LoggedCommand): CommandMessage => ({
  ...command,
  argv: [...argv],
  exit: exit ?? -1,
  tookMs: wireAge(tookMs),
  output: output.flatMap(sanitizeLines),
});
