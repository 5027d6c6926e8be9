/** Pauses a run and quotes what the node says about the cause, for the person who must decide. Pure. */

import { findNode } from "../../../../shared/cluster/cluster.ts";
import type { ErrorsValue, Excerpt } from "../../../../shared/parsers/error-lines.ts";
import { hasEnded } from "../../observations/observation-reader.ts";
import { listErrorProbes } from "../../plan/required-probes.ts";
import { currentObservations } from "../base/current-observations.ts";
import { scaledDeadline } from "../base/deadlines.ts";
import type { Decision, DecisionInput, Effect } from "../base/decision.ts";
import type { Context } from "../base/step-context.ts";
import type { AwaitedPause } from "../base/timers.ts";
import { findPrintedError, quoteCommand, quoteLog } from "../model/quoted-error.ts";
import { getActingNode, type Run, type Step } from "../model/run.ts";
import { readExpression } from "./evaluate-node.ts";
import { listSources, quoteSources, requestLogs } from "./logged-errors.ts";
import { describeDelay, describeProcesses } from "./stalled-wait.ts";

/**
 * How long the node's log is waited for. Reading it takes well under a second, and a dead agent must not delay the question to a person.
 */
const AWAITED_MS = 10_000;
const SOURCES_AWAITED_MS = 3_000;

/** Reads the node's logs, and then pauses the run with the error that they show. A log that does not answer does not prevent the pause. */
export function pauseWithError({ run, view: input, phase, node, edit }: Context, wanted: AwaitedPause): Decision {
  const due = input.timers.errorsAwaited.get(node) ?? wanted;
  const last = lastError(run, input, node, phase.steps.get(node), due);
  if (last.is === "awaited") {
    const timers = { ...input.timers, errorsAwaited: edit(input.timers.errorsAwaited).set(node, due) };
    return { sentence: `${due.reason}. Reading its last error.`, timers, effects: last.probeRequests };
  }
  const reason = [due.reason, ...last.says].map((part) => part.replace(/\.$/, "")).join(". ");
  const quoted = last.excerpts.length > 0 ? { excerpts: last.excerpts } : {};
  const event = { type: "paused", rule: due.rule, reason, node, seen: null, ...quoted } as const;
  return { sentence: `Pausing: ${reason}.`, timers: input.timers, effects: [{ do: "append", event }] };
}

type LastError =
  | { readonly is: "awaited"; readonly probeRequests: readonly Effect[] }
  /** `says` has the node's own words first, and then the definition's advice. */
  | { readonly is: "known"; readonly says: readonly string[]; readonly excerpts: readonly Excerpt[] };

/**
 * Returns the node's last error, or the probes that are still awaited for it. `sinceMs` is when the failure was seen: a log that was read
 * earlier may lack its last lines.
 */
function lastError(
  run: Run,
  input: DecisionInput,
  name: string,
  step: Step | undefined,
  { rule, advice, sinceMs }: AwaitedPause,
): LastError {
  const node = findNode(run.cluster, name);
  const command = step && "command" in step ? step.command : null;
  // The agent of a node does not know when another node ran the command for it, so its log is not read then.
  const probes = node && (!command || getActingNode(command) === name) ? listErrorProbes(input.definition, node) : [];
  const readings = probes.map((probe) => currentObservations(run, input)(name, probe));
  const waitedMs = input.now - sinceMs;
  const isRead = readings.every((one) => (one.seen ? (one.ageMs ?? 0) < waitedMs : hasEnded(one)));
  const advised = advice === undefined ? null : readExpression(run, input, name, advice);
  const probeRequests: Effect[] = [
    ...(isRead ? [] : [{ do: "probe", node: name, probes, watermark: run.watermark } as const]),
    ...(advised?.known === false && advised.probeRequest ? [advised.probeRequest] : []),
  ];
  if (waitedMs < SOURCES_AWAITED_MS * input.speed)
    probeRequests.push(...requestLogs(run, input, listSources(run, input, name), waitedMs));
  if (probeRequests.length > 0 && waitedMs < scaledDeadline(AWAITED_MS, input.speed))
    return { is: "awaited", probeRequests };
  const logs = readings
    .flatMap((one) => (one.seen ? [one.value as ErrorsValue] : []))
    .filter((log) => (command ? log.command === command : (log.command?.startsWith(`${run.id}/`) ?? true)));
  const logged = logs.find(({ first }) => first !== "")?.first;
  const unread = [
    ...logs.flatMap((log) => log.unread),
    ...readings.flatMap((one) => (!one.seen && hasEnded(one) ? [`its log was not read: ${one.reason}`] : [])),
  ];
  const printed = findPrintedError(step);
  const says = [
    logged ? quoteLog(logged) : printed && quoteCommand(printed),
    !logged && unread[0] ? `Note: ${unread[0]}` : "",
    rule === "deadline" || rule === "stalled" ? describeProcesses(run, input, name) : "",
    describeDelay(run, input, name) || (advised?.known ? String(advised.value ?? "").trim() : ""),
  ];
  return {
    is: "known",
    says: says.filter(Boolean),
    excerpts: [...logs.flatMap(({ excerpts }) => excerpts), ...quoteSources(run, input, name)],
  };
}
