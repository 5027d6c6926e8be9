/** A command in the log: its literal command line if known, its duration and its result. Pure. */

import { inTwoUnits } from "../../../../shared/duration-text.ts";
import { parseTaskAction } from "../../../../shared/tasks.ts";
import { formatArgv } from "../../../../shared/text.ts";
import { getActingNode } from "../model/run.ts";
import type { BlockingWork, RunEvent } from "../model/run-events.ts";
import type { LogEntry } from "./log-entry.ts";

type Issued = Extract<RunEvent, { type: "command-issued" }>;
type CommandEnded = Extract<RunEvent, { type: "command-ended" }>;

export interface Invoked {
  readonly argv: readonly string[];
  readonly user: string;
}

/** How many lines of output are kept of a task, and of a command that did not exit with 0. */
const OUTPUT_LINES = 20;

export function commandEntry(
  issued: Pick<Issued, "id" | "action" | "remedy" | "atMs"> & { readonly node?: string },
  end: Pick<CommandEnded, "ended" | "tail" | "atMs"> | undefined,
  invoked: Invoked | null,
  listed: BlockingWork | undefined,
): Pick<LogEntry, "says" | "command" | "held"> {
  const { id, node, action, remedy } = issued;
  const acting = getActingNode(id);
  const where = node === undefined || acting === node ? "" : ` on ${acting}`;
  const { argv = [], user = "" } = invoked ?? {};
  const line = `${formatArgv(argv) || action}${user === "" ? "" : ` (as ${user})`}${where}`;
  const tookMs = end ? Math.max(0, end.atMs - issued.atMs) : null;
  const ended = end?.ended;
  const wentWell = ended?.outcome === "exited" && ended.code === 0;
  const endedWork = remedy && { id: remedy.of, says: remedy.says ?? listed?.says ?? remedy.of };
  const about = endedWork ? `${action}: ${endedWork.says} blocked ${remedy?.node}; ` : "";
  return {
    says: `${about}${line}: ${end ? `${outcomeOf(end)} after ${inTwoUnits(tookMs ?? 0)}` : "no result yet"}`,
    command: {
      id,
      action,
      argv,
      user,
      tookMs,
      outcome: ended?.outcome ?? "",
      exit: ended?.outcome === "exited" ? ended.code : null,
      output: wentWell && !parseTaskAction(action) ? [] : (end?.tail ?? []).slice(-OUTPUT_LINES),
    },
    ...(endedWork ? { held: [endedWork] } : {}),
  };
}

export function outcomeOf({ ended }: Pick<CommandEnded, "ended">): string {
  switch (ended.outcome) {
    case "exited":
      return `exited ${ended.code}`;
    case "signalled":
      return `ended by ${ended.signal}`;
    case "void":
      return "never started";
    case "refused":
    case "interrupted":
    case "unknown":
      return `${ended.outcome} (${ended.reason})`;
  }
}
