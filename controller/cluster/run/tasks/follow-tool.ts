/** Follows a tool, which is a task that restarts the nodes itself: which nodes are down, which are back, and which it left behind. Pure. */

import { goalOf } from "../../plan/node-states.ts";
import type { Instance } from "../../plan/rollout/rollout-types.ts";
import { listUndoable } from "../../plan/unfinished/changes.ts";
import type { Decision, DecisionInput, Effect } from "../base/decision.ts";
import { pause } from "../base/pause-run.ts";
import { isOverridden } from "../model/is-overridden.ts";
import type { Run } from "../model/run.ts";
import { skippedIn } from "../model/skipped-nodes.ts";
import { shortList } from "../model/truncate-evidence.ts";
import { evaluateNode } from "../nodes/evaluate-node.ts";
import { listRestarts, readInstance } from "../nodes/read-instance.ts";

/** The rule of the pause when the tool has not reached every node, and the name of its override. */
export const LEFT_BEHIND = "left-behind";
const UNKNOWN = "Unknown whether restarted";

const listNodes = (run: Run): string[] =>
  run.plan.nodes.flatMap(({ node }) => (run.plan.without.includes(node) || skippedIn(run).includes(node) ? [] : node));

/** Finds the node on which the tool runs. Returns undefined if the run has no tool. */
export const findToolNode = ({ plan }: Run): string | undefined =>
  plan.tasks?.find(({ moment }) => moment === "byTask")?.commands[0]?.nodes[0];

/** Reads which server instance runs on each node. `awaited` has the probe requests for the nodes that have not answered yet. */
export function readServers(
  run: Run,
  input: DecisionInput,
): { instances: Record<string, Instance>; awaited: Effect[] } {
  const readings = listNodes(run).map((node) => ({ node, ...readInstance(run, input, node) }));
  return {
    instances: Object.fromEntries(readings.map(({ node, instance }) => [node, instance])),
    awaited: readings.flatMap(({ isAnswered, probeRequest }) => (isAnswered ? [] : probeRequest)),
  };
}

const readEarlierInstance = (run: Run, toolNode: string, node: string): Instance =>
  (run.marks.get(toolNode)?.servers as Record<string, Instance> | undefined)?.[node] ?? {};

function hasRestarted(run: Run, input: DecisionInput, toolNode: string, node: string): "yes" | "no" | "unknown" {
  const before = readEarlierInstance(run, toolNode, node);
  const { instance } = readInstance(run, input, node, 0);
  if (listRestarts(before, instance).length > 0) return "yes";
  return Object.keys(before).some((part) => part in instance) ? "no" : "unknown";
}

export function describeToolProgress(
  run: Run,
  input: DecisionInput,
  toolNode: string,
): { says: string; requests: Effect[] } {
  const nodes = listNodes(run).map((node) => ({
    node,
    ...evaluateNode(run, input, node, goalOf(input.definition, "start"), 0),
  }));
  const groups = Map.groupBy(nodes, ({ node, verdict }) => {
    if (verdict.holds !== "yes") return verdict.holds === "unknown" ? "Not seen" : "Down";
    return hasRestarted(run, input, toolNode, node) === "yes" ? "Back" : "Up";
  });
  return {
    says: [...groups].map(([state, same]) => ` ${state}: ${shortList(same.map(({ node }) => node))}.`).join(""),
    requests: nodes.flatMap(({ node, probeRequest }) => [probeRequest, readInstance(run, input, node).probeRequest]),
  };
}

/** Returns sentences for the verdict, or a pause if the tool has left a node behind. `found` has each node's present version. */
export function evaluateTool(
  run: Run,
  input: DecisionInput,
  found: readonly { readonly name: string; readonly version: string }[],
): string[] | Decision {
  const toolNode = findToolNode(run);
  if (toolNode === undefined) return [];
  const before = run.plan.versions ?? {};
  const newVersions = new Set(
    found.flatMap(({ name, version }) => (version && before[name] && version !== before[name] ? version : [])),
  );
  const groups = Map.groupBy(listNodes(run), (node) => {
    const version = found.find(({ name }) => name === node)?.version;
    if (version && newVersions.size > 0) return newVersions.has(version) ? "" : `LEFT BEHIND on ${version}`;
    return { yes: "", no: "LEFT BEHIND, not restarted", unknown: UNKNOWN }[hasRestarted(run, input, toolNode, node)];
  });
  groups.delete("");
  const says = [...groups].map(([title, nodes]) => `${title}: ${shortList(nodes)}`);
  // Nothing tells one start from the next if a node was down before, or its definition has no `instance`.
  const isTraced = (node: string): boolean => Object.keys(readEarlierInstance(run, toolNode, node)).length > 0;
  const behind = [...groups].flatMap(([title, nodes]) => (title === UNKNOWN ? nodes.filter(isTraced) : nodes));
  if (behind.length === 0 || isOverridden(run, LEFT_BEHIND, null)) return says;
  if (newVersions.size === 0 && isUndoOfFailedTool(run)) return says;
  return pause(
    input,
    LEFT_BEHIND,
    `the task has ended without an error, but has not reached every node. ${says.join(". ")}`,
    null,
    null,
    {
      passesWhen: `you have ${newVersions.size > 0 ? "upgraded" : "restarted"} ${shortList(behind)} with the vendor's tool`,
      override: LEFT_BEHIND,
      risk: "the run counts as done, although the change is not in force there",
    },
  );
}

/** Whether the run undoes a tool that did not succeed. That tool may have failed before it restarted anything. */
const isUndoOfFailedTool = ({ plan, options }: Run): boolean =>
  listUndoable(plan.changes, options?.undo).some(
    ({ change, attempt }) => change.moment === "byTask" && attempt.result !== "done",
  );
