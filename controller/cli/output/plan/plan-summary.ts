/**
 * A plan in one sentence, with its warnings. Shown right above the question if the plan has scrolled away.
 */

import { describeEstimate } from "../../../../shared/estimate-text.ts";
import { parseTaskAction } from "../../../../shared/tasks.ts";
import { formatCount } from "../../../../shared/text.ts";
import type { OrderPlan } from "../../../../shared/wire/generated/muster/controller/v1/OrderPlan.ts";
import type { Plan } from "../../../../shared/wire/generated/muster/controller/v1/Plan.ts";
import type { PlannedPhase as Phase } from "../../../../shared/wire/generated/muster/controller/v1/PlannedPhase.ts";
import { shortList } from "../../../cluster/run/model/truncate-evidence.ts";
import { sanitizeMessage } from "../text/sanitize-message.ts";
import type { TextStyle } from "../text/style.ts";
import { wrapInTone, wrapUnder } from "../text/wrap.ts";
import { isCheck } from "./phase-table.ts";
import { warningLines } from "./warning-lines.ts";

/** More nodes than this are counted instead of named. */
const MAX_NAMED = 6;

/** `isAlone`: false for a plan of a job, which has its own estimate. */
export function summaryLines(message: Plan, style: TextStyle, isAlone = true): string[] {
  const plan = sanitizeMessage(message);
  const acting = plan.phases.filter((phase) => !isCheck(phase) && !phase.isMinor && phase.nodes.length > 0);
  const nodes = [...new Set(listAffected(plan, acting))];
  const time = isAlone ? ` ${describeEstimate(plan.estimate)}` : "";
  const who = formatCount(nodes.length, "node");
  const text = nodes.length === 0 ? "nothing to do." : `${who}: ${orderOf(acting, nodes)}.${time}`;
  return [
    ...wrapInTone(style, "bold", "", `${plan.verb.toUpperCase()} ${plan.cluster}, ${text}`),
    ...warningLines([plan], style),
  ];
}

/** Shows nothing for a refused job, whose steps may change. */
export function renderJobEstimate(message: OrderPlan, style: TextStyle): string[] {
  if (!message.estimate || message.plans.some(({ refused }) => refused.length > 0)) return [];
  return wrapUnder("   ", describeEstimate(sanitizeMessage(message.estimate)), style.width);
}

/** A task that runs once says nothing about who goes down. If a plan has only tasks, they restart every node. */
function listAffected({ nodes }: Plan, acting: readonly Phase[]): string[] {
  const own = acting.filter(({ action }) => !parseTaskAction(action));
  return own.length === 0 && acting.length > 0 ? nodes.map(({ node }) => node) : own.flatMap((phase) => phase.nodes);
}

/** "Query engines (2 nodes), Engine replicas (bi-03), Leader (bi-02)". For a roll, its nodes. */
function orderOf(acting: readonly Phase[], nodes: readonly string[]): string {
  if (acting.every(({ part }) => part === "roll")) {
    const turns = [
      ...Map.groupBy(
        acting.filter(({ turn }) => turn),
        ({ turn }) => turn,
      ).values(),
    ].map((own) => [...new Set(own.flatMap((phase) => phase.nodes))]);
    if (turns.some((turn) => turn.length > 1))
      return turns.map((turn) => `${shortList(turn)}${turn.length > 1 ? " together" : ""}`).join(", then ");
    const named = nodes.length > MAX_NAMED ? [...nodes.slice(0, MAX_NAMED - 1), "..."] : nodes;
    return `${named.join(", ")}${nodes.length > 1 ? ", one after the other" : ""}`;
  }
  const parts = [...new Set(acting.map(({ part }) => part))];
  const steps = (part: string) =>
    acting.filter((phase) => phase.part === part).map((phase) => `${phase.name} (${nodesOf(phase)})`);
  if (parts.length === 1) return steps(parts[0] ?? "").join(", ");
  return parts
    .map((part) => (part === "roll" ? `the canary ${nodes[0]}` : `${part} ${steps(part).join(", ")}`))
    .join("; then ");
}

const nodesOf = ({ nodes }: Phase) => (nodes.length === 1 ? nodes[0] : `${nodes.length} nodes`);
