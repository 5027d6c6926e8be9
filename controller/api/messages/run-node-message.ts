/** One node in a run: its steps, and what the log says of it. */
import { MusterError } from "../../../shared/errors.ts";
import type { RunInput as RunMessage } from "../../../shared/wire/generated/muster/controller/v1/Run.ts";
import type { RunNodeInput } from "../../../shared/wire/generated/muster/controller/v1/RunNode.ts";
import type { LogEntry } from "../../run/log/log-entry.ts";
import type { Run } from "../../run/model/run.ts";
import { logEntryView } from "./log-message.ts";

/** `shown`: the run with all its steps. Throws MusterError("not-found"). */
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
