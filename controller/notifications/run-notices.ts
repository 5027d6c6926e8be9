/** What runs and orders have to tell: those that are paused now, and those that ended a short while ago. Pure. */

import { inTwoUnits } from "../../shared/duration-text.ts";
import { sanitize } from "../../shared/parsers/sanitize.ts";
import type { OrchestratorApi } from "../orchestrator/orchestrator-api.ts";
import type { Order } from "../orders/order.ts";
import { switchesPower } from "../orders/plans/scope.ts";
import type { RunOutline } from "../run/earlier/run-outline.ts";
import type { Run } from "../run/model/run.ts";
import type { Notice } from "./notice.ts";

/** Nobody wants to hear of an end later than this: also the bound for repeated attempts, and what a new receiver learns of the past. */
export const TOLD_WITHIN_MS = 3_600_000;

export function pausedNotices({ openRuns, orders }: Pick<OrchestratorApi, "openRuns" | "orders">): Notice[] {
  return [...openRuns(null).flatMap(({ run }) => pausedRun(run)), ...orders.all().flatMap(pausedOrder)];
}

function pausedRun({ id, life, pauses, cluster, plan }: Run): Notice[] {
  if (life.is !== "paused") return [];
  const asked = life.rule === "asked";
  return [
    {
      ...{ id: `${id}/paused/${pauses}`, event: "paused", cluster: cluster.name, run: id, over: false },
      // Whoever pauses a run knows of it, and nobody else should be woken.
      severity: asked ? "info" : "critical",
      title: `${plan.verb} of ${cluster.name} paused${asked ? "" : " and needs a person"}`,
      text: sanitize(life.reason),
      command: `muster why ${id}`,
      page: `/runs/${id}`,
      atMs: life.atMs,
    },
  ];
}

/** Told with the cluster of its first step. */
function pausedOrder(order: Order): Notice[] {
  const { id, life, verb, clusters } = order;
  if (life.is !== "paused") return [];
  const [first] = clusters;
  if (!first) return [];
  return [
    {
      ...{ id: `${id}/paused/${life.atMs}`, event: "paused", cluster: first, run: id, over: false },
      severity: life.rule === "asked" ? "info" : "critical",
      title: `${id}, ${verb} of ${clusters.length === 1 ? first : `${clusters.length} clusters`}, paused`,
      text: sanitize(life.reason),
      command: `muster why ${id}`,
      page: `/runs/${id}`,
      atMs: life.atMs,
    },
  ];
}

/** `runs`: of one cluster. */
export function finishedNotices(
  runs: readonly Pick<RunOutline, "id" | "life" | "cluster" | "verb" | "startedAtMs">[],
  wallMs: number,
): Notice[] {
  return runs.flatMap(({ id, life, cluster, verb, startedAtMs }): Notice[] => {
    if (life.is !== "ended" || wallMs - life.atMs > TOLD_WITHIN_MS) return [];
    return [
      {
        ...{ id: `${id}/ended`, event: "finished", cluster, run: id, over: false },
        severity: life.how === "failed" ? "critical" : "info",
        title: `${verb} of ${cluster} ${life.how} after ${inTwoUnits(life.atMs - startedAtMs)}`,
        text: sanitize(life.verdict),
        command: `muster log ${id}`,
        page: `/runs/${id}`,
        atMs: life.atMs,
      },
    ];
  });
}

/** Told with each of its clusters, because receivers choose by cluster. */
export function finishedPatchNotices(orders: readonly Order[], wallMs: number): Notice[] {
  const ended = orders.flatMap((order) => {
    const { id, life, verb, options, startedAtMs } = order;
    if (life.is !== "ended" || (verb !== "patch" && !switchesPower(options))) return [];
    return order.clusters.map((cluster) => ({ id, verb, startedAtMs, life, cluster }));
  });
  return finishedNotices(ended, wallMs).map((notice) => ({ ...notice, id: `${notice.id}/${notice.cluster}` }));
}
