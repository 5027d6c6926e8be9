/**
 * The commands that continue an interrupted run or reverse it, with the options that it was given: a graceful stop must
 * never continue by force. Overrides are omitted, because their reason may be gone; the next plan refuses again if
 * needed. Pure.
 */

import { returnCommand } from "../plan/drain/drained-nodes.ts";
import { halfOf } from "../plan/drain/roll-halves.ts";
import type { PlanOptions } from "../plan/plan-types.ts";
import { typedCommand, typedHostCommand } from "../plan/typed-flags.ts";
import type { Run } from "./model/run.ts";

/** What remains to be done. For a roll, only the remaining nodes. */
export function goOnCommand(run: Run): string {
  const { verb, cluster } = run.plan;
  const given = optionsOf(run);
  if (halfOf(run)) return typedHostCommand(verb, hostsOfHalf(run), { ...given, overrides: [] });
  return typedCommand(verb, cluster, { ...given, overrides: [], nodes: remaining(run) ?? given.nodes ?? [] });
}

/** Null if nothing reverses it. Nodes that were left out stay left out. */
export function turnBackCommand(run: Run): string | null {
  if (halfOf(run) === "drain") return returnCommand({ host: hostsOfHalf(run).join(" "), job: run.options?.job ?? "" });
  const back = BACK[run.plan.verb];
  if (back === undefined) return null;
  return typedCommand(back, run.plan.cluster, { overrides: [], without: optionsOf(run).without, leader: null });
}

/** The hosts of a drain or a return. */
export const hostsOfHalf = ({ cluster, options }: Pick<Run, "cluster" | "options">): string[] => [
  ...new Set(cluster.nodes.flatMap(({ name, host }) => (options?.nodes?.includes(name) ? host : []))),
];

const BACK: Readonly<Record<string, string>> = { stop: "start", start: "stop" };

/** Older logs only say which nodes were left out. */
const optionsOf = ({ options, plan }: Run): PlanOptions =>
  options ?? { overrides: [], without: plan.without, leader: null };

/** Nodes of a roll that are not finished. Null for other procedures. */
function remaining({ phases }: Run): string[] | null {
  const own = phases.filter(({ plan }) => plan.part === "roll" && plan.kind === "act");
  const nodesOf = (some: typeof own) => new Set(some.flatMap(({ plan }) => [...plan.nodes, ...plan.already]));
  const left = nodesOf(own.filter(({ state }) => state !== "done"));
  return own.length === 0 || left.size === nodesOf(own).size ? null : [...left];
}
