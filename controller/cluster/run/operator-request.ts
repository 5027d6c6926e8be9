/** Validates an operator request against the state of the run, and returns the event to record. Pure. */

import { resolveNodeName } from "../../../shared/cluster/names.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { MusterError } from "../../../shared/errors.ts";
import { confirmCommand, isConfirmation } from "./attended/person-word.ts";
import type { UnstampedEvent } from "./base/decision.ts";
import { isOnDeadHost } from "./model/evolve-host-dead.ts";
import { findSoak, SOAK } from "./model/evolve-rollout.ts";
import { mayRepeatTurn } from "./model/evolve-trials.ts";
import { isOver, type Run } from "./model/run.ts";
import { listStartToRepeat } from "./model/unverified-start.ts";
import { explainIneffective } from "./resume-overrides.ts";
import { whyNotSkippable } from "./skippable.ts";

export type OperatorRequest =
  | { readonly do: "pause"; readonly who: string; readonly reason?: string }
  | { readonly do: "resume"; readonly who: string; readonly accept: readonly string[]; readonly reason?: string }
  | { readonly do: "abort"; readonly who: string; readonly reason: string }
  /** Makes a run that is being aborted end at once, while its commands go on. */
  | { readonly do: "leave-commands"; readonly who: string; readonly reason: string }
  | { readonly do: "retry"; readonly who: string; readonly node: string }
  | { readonly do: "skip"; readonly who: string; readonly node: string; readonly reason: string }
  | { readonly do: "host-dead"; readonly who: string; readonly host: string; readonly reason: string }
  | ({ readonly do: "overrule" } & Omit<Extract<UnstampedEvent, { type: "gate-overruled" }>, "type">);

/**
 * Returns the event that records the request, or null if there is nothing to change. Throws MusterError("wrong-run-state"), whose message
 * says what would make the request possible.
 */
export function validateRequest(run: Run, request: OperatorRequest, definition: Definition): UnstampedEvent | null {
  if (run.status.is === "ended") throw refused(run, `it ended ${run.status.how}`);
  switch (request.do) {
    case "pause":
      if (run.status.is !== "running") return null;
      return pausedBy(request.who, request.reason ?? "");
    case "overrule":
      return overrule(run, request);
    case "resume":
      return validateResume(run, request, definition);
    case "abort":
      return run.status.is === "aborting" ? null : { type: "abort-asked", who: request.who, reason: request.reason };
    case "leave-commands":
      if (run.status.is !== "aborting" || run.status.leavesCommands) return null;
      return { type: "abort-asked", who: request.who, reason: request.reason, leavesCommands: true };
    case "host-dead":
      return ofDeadHost(run, request);
    case "retry":
    case "skip":
      return onStep(run, { ...request, node: resolveNodeName(run.cluster, request.node) }, definition);
  }
}

function validateResume(
  run: Run,
  { who, accept, reason }: Extract<OperatorRequest, { do: "resume" }>,
  definition: Definition,
): UnstampedEvent | null {
  if (accept.some(isConfirmation)) return confirmCommand(run, who, accept);
  if (accept.includes(SOAK) && !findSoak(run)) throw refused(run, "it is not in a soak now");
  if (run.status.is === "aborting") throw refused(run, "it is being aborted");
  if (run.status.is === "paused" && run.status.rule === "roles-changed" && !accept.includes("roles-changed"))
    throw refused(run, "the roles changed: give --override roles-changed to continue with the current ones, or abort");
  const ineffective = explainIneffective(run, definition, accept);
  if (ineffective !== null) throw refused(run, ineffective);
  if (run.status.is === "running" && !accept.includes(SOAK)) return null;
  return { type: "resumed", who, accept, ...(reason && { reason }) };
}

/** Returns the event that overrules a gate, or null if the gate has opened while the probes' answers were collected. */
function overrule(run: Run, { do: _, ...gate }: Extract<OperatorRequest, { do: "overrule" }>): UnstampedEvent | null {
  if (run.status.is === "aborting") throw refused(run, "it is being aborted");
  const { state, steps } = run.phases[gate.phase] ?? {};
  const step = steps?.get(gate.node);
  return state === "begun" && step && !isOver(step) ? { type: "gate-overruled", ...gate } : null;
}

const pausedBy = (who: string, said: string): UnstampedEvent => ({
  type: "paused",
  rule: "asked",
  node: null,
  seen: null,
  who,
  said,
  reason: `${who} asked for the pause${said === "" ? "" : `: ${said}`}`,
});

/** Returns the event that declares a host dead, or null if the host was declared dead before. */
function ofDeadHost(
  run: Run,
  { who, host, reason }: Extract<OperatorRequest, { do: "host-dead" }>,
): UnstampedEvent | null {
  if (reason === "") throw refused(run, "declaring a host dead requires --reason");
  if (!run.cluster.nodes.some((node) => node.host === host)) throw refused(run, `it has no node on ${host}`);
  return run.deadHosts.has(host) ? null : { type: "host-dead", who, host, reason };
}

function onStep(
  run: Run,
  request: Extract<OperatorRequest, { do: "retry" | "skip" }>,
  definition: Definition,
): UnstampedEvent {
  if (run.status.is !== "paused") throw refused(run, "it is not paused; pause it first");
  if (request.do === "retry" && (mayRepeatTurn(run, request.node) || listStartToRepeat(run, request.node).length > 0))
    return { type: "retry-asked", who: request.who, node: request.node };
  const step = run.phases.find((phase) => phase.state === "begun")?.steps.get(request.node);
  const needing = request.do === "skip" ? whyNotSkippable(run, request.node, definition) : null;
  if (needing !== null) {
    throw refused(
      run,
      `without ${request.node} no node is left for "${needing}": abort, repair the node, and start again`,
    );
  }
  const known = run.achieved.has(request.node) || isOnDeadHost(run, request.node);
  if (!step && request.do === "skip" && known && request.reason !== "") {
    return { type: "skipped", who: request.who, node: request.node, reason: request.reason };
  }
  if (!step) throw refused(run, `${request.node} has no step in the phase it is in`);
  if (step.is === "open")
    throw refused(run, `the command on ${request.node} has no outcome yet; it must be settled first`);
  if (request.do === "skip") {
    if (request.reason === "") throw refused(run, "a skip needs --reason");
    return { type: "skipped", who: request.who, node: request.node, reason: request.reason };
  }
  if (step.is !== "ended")
    throw refused(
      run,
      `the current phase has run no command on ${request.node}, so there is nothing to run again; resume checks again`,
    );
  if (isOnDeadHost(run, request.node))
    throw refused(run, `its host was declared dead, so nothing is run on ${request.node}: skip it, or abort`);
  if (step.ended.outcome === "unknown") {
    throw refused(run, `the command on ${request.node} may still be running: resume asks its agent once more`);
  }
  return { type: "retry-asked", who: request.who, node: request.node };
}

const refused = (run: Run, why: string) => new MusterError("wrong-run-state", `run ${run.id}: ${why}`);
