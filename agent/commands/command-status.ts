/**
 * Reports a command's status: from the ledger if it has ended, else from what the runner sees (pure, except for the size of its output).
 */

import type { Command } from "./command-outcome.ts";
import type { RunningCommand } from "./execution/monitor.ts";
import type { RecordRead } from "./ledger/record.ts";

export function commandStatus(id: string, record: RecordRead, open: RunningCommand | null): Command {
  const blank = { id, startedMs: 0, endedMs: 0, outputBytes: 0, outputCapped: false };
  switch (record.kind) {
    case "void":
      return { ...blank, is: { outcome: "void" }, endedMs: record.tombstone.atMs };
    case "corrupt":
      return {
        ...blank,
        is: { outcome: "unknown", code: "ledger-corrupt", reason: "its ledger record cannot be read" },
      };
    case "intent": {
      const { atMs: startedMs, boot } = record.intent;
      if (record.ending) {
        const { ended, atMs, outputBytes, outputCapped } = record.ending;
        return { id, is: ended, startedMs, endedMs: atMs, outputBytes, outputCapped, boot };
      }
      const seen = { outputBytes: open?.output.size() ?? 0, outputCapped: open?.output.capped ?? false };
      return { ...blank, ...seen, is: underway(open), startedMs, boot };
    }
  }
}

function underway(open: RunningCommand | null): Command["is"] {
  if (!open) return { outcome: "unknown", reason: "the agent does not follow it: restart the agent" };
  if (!open.unclear) return { outcome: "running" };
  const { reason, unwritten } = open.unclear;
  return { outcome: "unknown", reason, ...(unwritten ? { code: "ledger-failing" as const } : {}) };
}
