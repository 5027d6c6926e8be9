/** A log entry as a wire message. Texts from hosts and people are sanitized. */

import { MusterError } from "../../../shared/errors.ts";
import { sanitize, sanitizeLines } from "../../../shared/parsers/sanitize.ts";
import type { LogEntryInput as EntryMessage } from "../../../shared/wire/generated/muster/controller/v1/LogEntry.ts";
import type { LoggedCommandInput as CommandMessage } from "../../../shared/wire/generated/muster/controller/v1/LoggedCommand.ts";
import type { RunInput as RunMessage } from "../../../shared/wire/generated/muster/controller/v1/Run.ts";
import type { RunNodeInput } from "../../../shared/wire/generated/muster/controller/v1/RunNode.ts";
import type { LogEntry, LoggedCommand } from "../../cluster/run/log/log-entry.ts";
import type { Run } from "../../cluster/run/model/run.ts";
import { wireAge } from "./age.ts";

export function logEntryView({
  command,
  held = [],
  accepted = [],
  packages = [],
  says,
  ...entry
}: LogEntry): EntryMessage {
  return {
    ...entry,
    reason: sanitize(entry.reason ?? ""),
    approvedBy: sanitize(entry.approvedBy ?? ""),
    says: sanitize(says),
    accepted: accepted.map(sanitize),
    held: held.map(({ id, says: told }) => ({ id, says: sanitize(told) })),
    packages: packages.map(({ name, from, to }) => ({ name, oldVersion: from ?? "", newVersion: to ?? "" })),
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

/**
 * One node in a run: its steps, and what the log says of it. `shown`: the run with all its steps. Throws
 * MusterError("not-found").
 */
export function runNodeView(run: Run, shown: RunMessage, entries: readonly LogEntry[], name: string): RunNodeInput {
  const node = run.cluster.nodes.find((one) => one.name === name);
  if (!node) throw new MusterError("not-found", `${run.id} has no node "${name}"`);
  const phases = (shown.phases ?? []).map((phase) => ({
    ...phase,
    steps: (phase.steps ?? []).filter((step) => step.node === name),
  }));
  return {
    run: run.id,
    cluster: run.cluster.name,
    node: name,
    host: node.host,
    roles: [...node.roles],
    phases: phases.filter(({ steps }) => steps.length > 0),
    entries: entries.filter((entry) => entry.node === name).map(logEntryView),
  };
}
