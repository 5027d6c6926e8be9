/**
 * Keeps a stop from taking down the leader before its replicas, if the lead moves during the run. A binding is a role that one node has at
 * a time, such as the leader. A listing is a node's report of the cluster's members and their roles.
 *
 * If a phase of a stop selects its nodes by a binding, the binding is checked again before each command. What was read when the phase began
 * is enough for its first command, as long as it is recent and no result or takeover came in between.
 */

import type { Definition } from "../../../../shared/definition/schema.ts";
import { candidates, resolveBinding } from "../../observations/bindings.ts";
import { isLedFromOutside } from "../../plan/bindings/resolve-bindings.ts";
import { bindingOf } from "../../plan/phases/select.ts";
import { currentObservations } from "../base/current-observations.ts";
import { ROLES_WITHIN_MS, scaledDeadline } from "../base/deadlines.ts";
import type { Decision, DecisionInput, Effect } from "../base/decision.ts";
import { pause } from "../base/pause-run.ts";
import { countWaitedMs, keepWaiting } from "../base/waits.ts";
import { differs } from "../model/bound-node.ts";
import { readPauseRule } from "../model/pause-reasons.ts";
import type { Run, RunPhase } from "../model/run.ts";
import { shortList } from "../model/truncate-evidence.ts";
import { KEY_NODE_MAX_AGE_MS } from "./achieved-precondition.ts";

export function stopsByRole(_run: Run, _definition: Definition, { plan }: RunPhase): boolean {
  return plan.part === "stop" && bindingOf(plan.on) !== null;
}

/**
 * Checks that the binding has not moved, and returns null if the next step may run. Near the end of a stop it is normal that no listing
 * answers: then the last known binding stands.
 */
export function checkRoles(run: Run, input: DecisionInput, phase: RunPhase): Decision | null {
  const binding = bindingOf(phase.plan.on);
  const declared = binding === null ? undefined : input.definition.bindings[binding];
  const expected = binding === null ? undefined : run.bound[binding];
  if (binding === null || !declared || !expected) return null;
  // Before the first stop of the phase, a listing without a bound node says nothing new: after a stop that failed
  // halfway there may be none.
  const isBeforeFirstStop = [...phase.steps.values()].every((step) => step.is === "ahead");
  const readObservation = currentObservations(run, input);
  const seen = resolveBinding(run.cluster, input.definition, binding, readObservation);
  if (seen.is === "seen" && differs(expected, seen)) {
    const { node, identity, detail } = seen;
    const reason = `the ${binding} moved from ${expected.node} to ${node} during ${phase.plan.name}`;
    return pause(input, "roles-changed", reason, node, { binding, node, identity, detail });
  }
  const reporters = candidates(run.cluster, declared).filter(
    ({ name }) => !run.plan.without.includes(name) && run.achieved.get(name)?.part !== "stop",
  );
  const staleReporters = reporters.filter(({ name }) => {
    const reading = readObservation(name, declared.probe);
    return !reading.seen && reading.why === "stale";
  });
  // Either the listings confirm the expected node, or no listing could be read.
  const isUncontradicted = seen.is === "seen" || seen.is === "unknown";
  const mayProceed = isBeforeFirstStop || isUncontradicted || isLedFromOutside(run.plan.verb, run.options, seen);
  if (staleReporters.length === 0 && mayProceed) return null;
  const timers = keepWaiting(input, "roles");
  if (countWaitedMs(input, "roles") > scaledDeadline(ROLES_WITHIN_MS, input.speed)) {
    if (mayProceed) return null;
    return pause(
      { ...input, timers },
      readPauseRule(`${binding}-${seen.is}`),
      `the ${binding} is unknown: ${seen.reason}`,
      null,
    );
  }
  const probed = staleReporters.length > 0 ? staleReporters : reporters;
  return {
    sentence: `Checking again who is ${binding}, before the next command of ${phase.plan.name}: waiting for ${shortList(probed.map((n) => n.name))}.`,
    timers,
    effects: probed.map(
      ({ name }): Effect => ({ do: "probe", node: name, probes: [declared.probe], watermark: run.watermark }),
    ),
  };
}

/**
 * Waits until at least one listing of the leader is new, because the lead may have moved while the command waited. If no node answers, the
 * old listings expire, which ends this wait.
 */
export function renewListings(run: Run, input: DecisionInput, { plan }: RunPhase): Decision | null {
  const binding = bindingOf(plan.on) ?? Object.keys(run.bound)[0] ?? "";
  const probe = input.definition.bindings[binding]?.probe;
  if (probe === undefined) return null;
  const read = currentObservations(run, input);
  const seen = resolveBinding(run.cluster, input.definition, binding, read);
  if (seen.is !== "seen") return null;
  const reporters = seen.by;
  const isNew = (node: string): boolean => {
    const reading = read(node, probe);
    return reading.seen && (reading.ageMs ?? 0) <= KEY_NODE_MAX_AGE_MS * input.speed;
  };
  if (reporters.some(isNew)) return null;
  return {
    sentence: `Checking again who is ${binding}, because the next command has had to wait.`,
    timers: keepWaiting(input, "leader", []),
    effects: reporters.map((node): Effect => ({ do: "probe", node, probes: [probe], watermark: run.watermark })),
  };
}
