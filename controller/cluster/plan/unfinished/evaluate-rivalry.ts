/**
 * Evaluates a plan for a cluster that has had two leaders: which nodes must not start, and whose copies a start does without. The rivals
 * are the nodes that took writes apart from the others. Pure.
 */

import { formatPreview, formatSteering } from "../../../../shared/advice/format-request.ts";
import { listNames } from "../../../../shared/document/nearest.ts";
import type { Copies } from "../../observations/most-advanced.ts";
import { TWO_LEADERS } from "../checks/two-leaders.ts";
import type { PlannedBinding, PlanRequest, Refusal } from "../plan-types.ts";
import { findRequestedTool } from "../tasks/requested-tasks.ts";
import { describeUnfinished } from "./describe-unfinished.ts";
import { findRivalry, listUnfinished, type RecordedCluster, type Unfinished } from "./unfinished.ts";

const formatClosing = (cluster: string): string =>
  formatSteering({ do: "accept-change", target: cluster, job: TWO_LEADERS });

/** What a person does once no two nodes take writes. Muster does not choose between sides that have gone down together. */
export function adviseOnRivalry(
  known: RecordedCluster,
  { rivals, kept }: Unfinished<"two-leaders">,
): { readonly command: string; readonly remedy: string } {
  const { name: cluster } = known.cluster;
  const names = listNames(rivals.flat());
  if (kept.length > 0)
    return {
      command: formatClosing(cluster),
      remedy: `Save the writes that only ${names} took, and remove or replace the data there. This command then closes the problem, and allows a start`,
    };
  // No host can return to a cluster that is down, so the start takes the drained nodes of its side, and leaves out the others.
  const drained = listUnfinished(known, { kind: "drain" }).flatMap(({ nodes }) => nodes);
  const starts = rivals.map((side) => {
    const without = [...new Set([...rivals.flat(), ...drained])].filter((node) => !side.includes(node));
    const overrides = side.flatMap((node) => [
      `${TWO_LEADERS}:${node}`,
      ...(drained.includes(node) ? [`host-drained:${node}`] : []),
    ]);
    return `${listNames(side)} (${formatPreview({ verb: "start", clusters: [cluster], options: { without, overrides } })})`;
  });
  return {
    command: `muster nodes ${cluster}`,
    remedy: `Save the data of ${names}, and choose the side to keep. Muster must see the other side stopped. If the cluster is down, plan the start of yours: ${starts.join(" or ")}. If a side is gone for good, close the problem (${formatClosing(cluster)})`,
  };
}

export function refuseRivalStart(cluster: string, one: Unfinished<"two-leaders">, node: string): Refusal {
  const others = one.rivals.flatMap((side) => (side.includes(node) ? [] : side));
  const leftOut = one.kept.length > 0 ? [node] : others;
  const choice = one.kept.length > 0 ? "it is left out" : `to keep its side, override this for ${node} alone, and add`;
  return {
    rule: TWO_LEADERS,
    message: `${node} would be started, but ${describeUnfinished(one)}`,
    passesWhen: `its writes are saved, it has a new copy, and the problem is closed (${formatClosing(cluster)}); or ${choice}: --without ${leftOut.join(",")}`,
    override: `${TWO_LEADERS}:${node}`,
    risk: `can give two leaders again, or discard the writes that only ${node} has`,
  };
}

/**
 * Refuses to start a rival, or to start first a node that may have followed one. `started` are the nodes that the plan starts. A vendor's
 * tool (`--by-task`) knows neither `--without` nor the cluster file, so it may start every rival.
 */
export function evaluateRivalry(
  request: PlanRequest,
  started: ReadonlySet<string>,
  bindings: Readonly<Record<string, PlannedBinding>>,
): Refusal[] {
  const one = findRivalry(request);
  if (!one) return [];
  const rivals = one.rivals.flat();
  const reached = findRequestedTool(request) ? rivals : rivals.filter((node) => started.has(node));
  const wanted = one.kept.length > 0 ? one.kept : one.nodes.filter((node) => !request.options.without.includes(node));
  // Such a node may have followed a rival, and all others would replace their data with its copy.
  const strangers = Object.values(bindings).filter(
    ({ node, standing }) =>
      standing !== "seen" && started.has(node) && !wanted.includes(node) && !rivals.includes(node),
  );
  return [
    ...reached.map((node) => refuseRivalStart(request.cluster.name, one, node)),
    ...strangers.map(
      ({ node }): Refusal => ({
        rule: TWO_LEADERS,
        message: `${node} would start first, and it is unknown which leader it has followed: ${describeUnfinished(one)}`,
        passesWhen: `you have checked that it followed the side that you keep, and override this. If it followed the other, leave it out too, and add --leader ${wanted[0] ?? "NODE"}`,
        override: `${TWO_LEADERS}:${node}`,
        risk: `can discard the writes of ${listNames(wanted.length > 0 ? wanted : rivals)}`,
      }),
    ),
  ];
}

/** The rivals that a start leaves out. Their copies stay on their disks and on record, so the start does not compare them. */
export function listRivalsLeftOut(known: RecordedCluster, without: readonly string[]): string[] {
  const one = findRivalry(known);
  return one?.rivals.flat().filter((node) => without.includes(node) || !one.nodes.includes(node)) ?? [];
}

export function omitCopies(copies: Copies, nodes: readonly string[]): Copies {
  if (nodes.length === 0) return copies;
  return { ...copies, unread: copies.unread.filter(({ node }) => !nodes.includes(node)) };
}
