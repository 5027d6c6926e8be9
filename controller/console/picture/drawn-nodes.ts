/** What the picture shows of each node, and which nodes of a large tier stay in sight. Pure. */

import { nameNodeState } from "../../../shared/wire/shown-states.ts";
import type { BindingStatus, ClusterStatus, DrainedHost, NodeStatus, Picture, RunStep } from "../messages.ts";
import { findStepState } from "../run/step-state.ts";

export interface DrawnNode extends NodeStatus {
  /** A second state: what the open run does with it, or that its host is drained. Empty if there is none. */
  readonly mark: string;
  readonly step: RunStep | undefined;
  readonly holds: readonly BindingStatus[];
}

export function drawNodes(
  { name, nodes, runState, autostart }: ClusterStatus,
  { run, bindings }: Picture,
  drained: readonly DrainedHost[],
): Map<string, DrawnNode> {
  const steps = new Map(run?.steps.map((step) => [step.node, step]));
  const drains = new Map(drained.filter(({ clusters }) => clusters.includes(name)).map((one) => [one.host, one.state]));
  const finished = new Set(run?.finished);
  const rebooted = new Set(autostart?.nodes);
  const findMark = ({ node, host }: NodeStatus, state: string): string => {
    const step = steps.get(node);
    if (run?.pausedAt === node && !step?.failure) return "needs a person";
    if (step) return findStepState(step, runState);
    if (run?.skipped.includes(node)) return "skipped";
    if (run?.without.includes(node)) return "without";
    return drains.get(host) ?? (finished.has(node) && state === "up" ? "done" : "");
  };
  return new Map(
    nodes.map((one) => {
      // Autostart knows of the reboot: that it was up is from before.
      const state = rebooted.has(one.node) && one.state === "up" ? "unknown" : nameNodeState(one);
      const ownBindings = bindings.filter(({ node }) => node === one.node);
      const mark = findMark(one, state);
      return [
        one.node,
        { ...one, state, mark: mark === state ? "" : mark, step: steps.get(one.node), holds: ownBindings },
      ];
    }),
  );
}

/** What is left of a status when the controller has gone silent: the layout, and no state. */
export function forgetStates(cluster: ClusterStatus, picture: Picture): [ClusterStatus, Picture] {
  const nodes = cluster.nodes.map((node) => ({
    ...node,
    state: "unknown",
    failed: false,
    evidence: `It was last reported as ${node.state}.`,
  }));
  const bindings = picture.bindings.map((one) => (one.standing === "seen" ? { ...one, standing: "remembered" } : one));
  const quorums = picture.quorums.map((one) => ({
    ...one,
    healthy: 0,
    unknown: one.members,
    needed: Math.min(one.needed, one.members),
  }));
  return [
    { ...cluster, nodes },
    { ...picture, bindings, quorums, notes: [], run: null },
  ];
}

const URGENT = ["failed", "result unknown", "needs a person", "shown"];

/** The one of its two states that matters more. A running command never makes an unknown node look well. */
export function findLeadingState({ state, mark }: DrawnNode): string {
  if (URGENT.includes(mark)) return mark;
  return state === "unknown" || mark === "" || mark === "done" ? state : mark;
}

/** A tier with more nodes is folded, and shows at most so many. */
export const MAX_DRAWN = 8;

/** The nodes to keep in sight, most urgent first. Up and stopped stand out only where they are the exception. */
export function listNotable(nodes: readonly DrawnNode[], hasRun: boolean): DrawnNode[] {
  const count = (wanted: string): number => nodes.filter(({ state }) => state === wanted).length;
  const exception = count("stopped") <= count("up") ? "stopped" : "up";
  // A run leaves many of both behind.
  const isRare = !hasRun || count(exception) <= MAX_DRAWN;
  const concerns: readonly ((node: DrawnNode) => boolean)[] = [
    ({ mark }) => URGENT.includes(mark),
    ({ state, step }) => !step && (state === "unknown" || state === "partial"),
    ({ holds }) => holds.length > 0,
    ({ state }) => state !== "up" && state !== "stopped",
    ({ mark }) => mark !== "" && mark !== "done",
    ({ state }) => state === exception && isRare,
  ];
  return [...new Set(concerns.flatMap((applies) => nodes.filter(applies)))];
}
