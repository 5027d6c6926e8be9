/** The notices that follow from the events of runs, approvals, clusters and UPSes. */
import { FLEET } from "../../shared/config/notifications.ts";
import { inTwoUnits } from "../../shared/duration-text.ts";
import { sanitize } from "../../shared/parsers/sanitize.ts";
import type { AttentionInput } from "../../shared/wire/generated/muster/controller/v1/Attention.ts";
import type { Ups } from "../../shared/wire/generated/muster/controller/v1/Ups.ts";
import { nameResult } from "../../shared/wire/shown-states.ts";
import { lifeNow } from "../approvals/approval.ts";
import { isLeftToAutostart } from "../autostart/decide-autostart.ts";
import { PROBLEMS, type ProblemCode } from "../health/problems.ts";
import type { OrchestratorApi } from "../orchestrator/orchestrator-api.ts";
import type { Order } from "../orders/order.ts";
import { switchesPower } from "../orders/plans/scope.ts";
import { judgeOrderResult, judgeRunResult } from "../orders/results.ts";
import type { RunOutline } from "../run/earlier/run-outline.ts";
import { isCausedBy } from "../run/model/pause-reasons.ts";
import type { Run } from "../run/model/run.ts";
import { listed } from "../run/model/truncate-evidence.ts";
import type { KnownCluster } from "../store/cluster-registry.ts";
import type { Notice } from "./notice.ts";

/** Nobody wants to hear of an end later than this: also the bound for repeated attempts, and what a new receiver learns of the past. */
export const TOLD_WITHIN_MS = 3_600_000;

export function pausedNotices({
  openRuns,
  orders,
  autostart,
}: Pick<OrchestratorApi, "openRuns" | "orders" | "autostart">): Notice[] {
  const runs = openRuns(null).filter(({ run }) => !isLeftToAutostart(run, autostart.describe(run.cluster.name)));
  return [...runs.flatMap(({ run }) => pausedRun(run)), ...orders.all().flatMap(pausedOrder)];
}

function pausedRun({ id, life, pauses, cluster, plan }: Run): Notice[] {
  if (life.is !== "paused") return [];
  const asked = isCausedBy(life, "person", "step");
  return [
    {
      ...{ id: `${id}/paused/${pauses}`, event: "paused", cluster: cluster.name, run: id, over: false },
      // Whoever pauses a run knows of it, and nobody else should be woken.
      severity: asked ? "info" : "critical",
      title: `${plan.verb} of ${cluster.name} paused${asked ? "" : " and needs a person"}`,
      text: sanitize(
        [life.reason, ...(life.excerpts ?? []).flatMap(({ source, lines }) => [`${source}:`, ...lines])].join("\n"),
      ),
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
      severity: isCausedBy(life, "person") ? "info" : "critical",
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
  runs: readonly Pick<RunOutline, "id" | "life" | "cluster" | "verb" | "startedAtMs" | "unverified" | "order">[],
  wallMs: number,
): Notice[] {
  return runs.flatMap(({ id, life, cluster, verb, startedAtMs, order, unverified = [] }): Notice[] => {
    if (life.is !== "ended" || wallMs - life.atMs > TOLD_WITHIN_MS) return [];
    return [
      {
        ...{ id: `${id}/ended`, event: "finished", cluster, run: id, over: false },
        ...judgeRunResult({ verb, life, order, unverified }),
        severity:
          life.how === "failed" ? "critical" : life.how === "done" && unverified.length > 0 ? "warning" : "info",
        title: `${verb} of ${cluster} ${nameResult({ state: life.how, unverified })} after ${inTwoUnits(life.atMs - startedAtMs)}`,
        text: sanitize(life.verdict),
        command: `muster log ${id}`,
        page: `/runs/${id}`,
        atMs: life.atMs,
      },
    ];
  });
}

/** Told with each of its clusters, because receivers choose by cluster. */
export function finishedPatchNotices(
  orders: readonly Order[],
  wallMs: number,
  clusters: readonly KnownCluster[] = [],
): Notice[] {
  return orders.flatMap((order) => {
    const { id, life, verb, options, startedAtMs } = order;
    if (life.is !== "ended" || (verb !== "patch" && verb !== "stop" && !switchesPower(options))) return [];
    const result = judgeOrderResult(order, clusters);
    const ended = order.clusters.map((cluster) => ({ id, verb, startedAtMs, life, cluster, order: null, ...result }));
    return finishedNotices(ended, wallMs).map((notice) => ({
      ...notice,
      ...result,
      id: `${notice.id}/${notice.cluster}`,
    }));
  });
}

/** Clusters that Muster is bringing back after a reboot. One that is blocked also needs a person. */
export function autostartNotices(
  { clusters, autostart }: Pick<OrchestratorApi, "clusters" | "autostart">,
  wallMs: number,
): Notice[] {
  return clusters().flatMap(({ cluster: { name } }): Notice[] => {
    const decision = autostart.describe(name);
    if (!decision || decision.state === "ready") return [];
    return [
      {
        ...{ id: `${name}/autostart`, event: "autostart", cluster: name, run: null, severity: "info", over: false },
        ...{ title: `${name}: autostart after a reboot`, text: sanitize(decision.sentence) },
        ...{ command: `muster why ${name}`, page: `/clusters/${name}`, atMs: wallMs },
      },
    ];
  });
}

/** Changes that wait for a second person's approval. Pure. */
export function approvalNotices({ approvals }: Pick<OrchestratorApi, "approvals">, wallMs: number): Notice[] {
  return approvals.all().flatMap((approval): Notice[] => {
    const { id, wants, askedAtMs } = approval;
    const [cluster] = wants.clusters;
    if (cluster === undefined || lifeNow(approval, wallMs).is !== "waiting") return [];
    const why = [wants.reason, wants.ticket].filter((part) => part !== "").join(", ");
    const hosts = wants.options.hosts?.length ? ` on ${listed(wants.options.hosts)}` : "";
    return [
      {
        // The same plan may be asked for again.
        ...{ id: `approval/${id}/${askedAtMs}`, event: "approval-wanted", cluster, run: null, over: false },
        severity: "warning",
        title: `${sanitize(wants.who)} asks for approval: ${wants.verb} ${wants.clusters.join(", ")}${hosts}`,
        text: sanitize(why) || "No reason was given.",
        command: `muster approve ${id}`,
        page: `/approvals/${id}`,
        atMs: askedAtMs,
      },
    ];
  });
}

// What `muster status` lists under "Needs a person", as notices. Most of it passes by itself, such as an agent that restarts: only what has
// lasted is told, and only what has been gone as long is over.

/** Longer than a restart of an agent, of NATS or of a controller, after which nothing is known for a while. */
export const LASTS_MS = 120_000;

/** These have notices of their own. */
const TOLD_ELSEWHERE: readonly ProblemCode[] = ["run-paused", "order-paused", "approval-waiting"];

interface Matter {
  /** As it was last seen. */
  notice: Notice;
  /** Since when it is there, or gone. */
  changedAt: number;
  here: boolean;
  told: boolean;
}

export class ClusterNotices {
  readonly #matters = new Map<string, Matter>();

  /** `now`: monotonic. Returns what has lasted, also if it has just gone. */
  update(attention: readonly AttentionInput[], now: number, wallMs: number): readonly Notice[] {
    const current = new Map(attention.flatMap((one) => noticeOf(one, wallMs)).map((notice) => [notice.id, notice]));
    for (const [id, notice] of current) {
      const known = this.#matters.get(id);
      if (!known) this.#matters.set(id, { notice, changedAt: now, here: true, told: false });
      else if (known.here) known.notice = { ...notice, atMs: known.notice.atMs };
      else Object.assign(known, { here: true, changedAt: now });
    }
    for (const [id, matter] of this.#matters) {
      if (matter.here && !current.has(id)) Object.assign(matter, { here: false, changedAt: now });
      const lasted = now - matter.changedAt >= LASTS_MS;
      if (lasted && !matter.here) this.#matters.delete(id);
      if (lasted && matter.here) matter.told = true;
    }
    return [...this.#matters.values()].filter(({ told }) => told).map(({ notice }) => notice);
  }
}

function noticeOf(
  { cluster = "", reason = "", message = "", command = "", next }: AttentionInput,
  wallMs: number,
): Notice[] {
  if (TOLD_ELSEWHERE.includes(reason as ProblemCode)) return [];
  const { severity } = PROBLEMS[reason as ProblemCode];
  return [
    {
      ...{
        id: `${cluster || FLEET}/${reason}`,
        event: "needs-person",
        cluster: cluster || FLEET,
        run: null,
        severity,
        over: false,
      },
      ...{
        title: `${cluster || "Muster"} needs a person`,
        text: [message, next?.says, next?.risk].filter(Boolean).join("\n"),
        command,
        page: cluster ? `/clusters/${cluster}` : "/",
        atMs: wallMs,
      },
    },
  ];
}

// Notices about the UPS. Unlike those of clusters they are sent at once: a battery lasts minutes.

export function upsNotices({ alarms, lastVerdict, lastAtMs }: Ups, wallMs: number): Notice[] {
  const about = { cluster: FLEET, run: null, page: "/", over: false };
  const notices = alarms.map(({ reason, message: text, command }): Notice => {
    const { severity, title } = PROBLEMS[reason as ProblemCode];
    const id = `${FLEET}/${reason}`;
    return { ...about, id, event: "needs-person", severity, title: `UPS: ${title}`, text, command, atMs: wallMs };
  });
  if (lastVerdict === "" || wallMs - lastAtMs > TOLD_WITHIN_MS) return notices;
  const report = { id: `${FLEET}/ups/${lastAtMs}`, title: "UPS: report of a power cut", text: lastVerdict };
  return [
    ...notices,
    { ...about, ...report, event: "finished", severity: "info", command: "muster ups", atMs: lastAtMs },
  ];
}
