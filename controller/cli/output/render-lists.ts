/** Lists of runs, clusters, drained hosts and products. */
import { took } from "../../../shared/duration-text.ts";
import { omitState, toSentence } from "../../../shared/text.ts";
import type { ClusterInfo } from "../../../shared/wire/generated/muster/controller/v1/ClusterInfo.ts";
import type { DrainedHost } from "../../../shared/wire/generated/muster/controller/v1/DrainedHost.ts";
import type { ProductInfo } from "../../../shared/wire/generated/muster/controller/v1/ProductInfo.ts";
import type { RunInfo } from "../../../shared/wire/generated/muster/controller/v1/RunInfo.ts";
import { nameResult } from "../../../shared/wire/shown-states.ts";
import { columns, type Row, renderList } from "./text/columns.ts";
import { sanitizeMessage } from "./text/sanitize-message.ts";
import { paint, type TextStyle, toneOf } from "./text/style.ts";
import { dateAndTime } from "./text/times.ts";
import { joinParts, wrap, wrapUnder } from "./text/wrap.ts";

export const NO_CLUSTERS =
  "No clusters yet. `muster discover PRODUCT > FILE` asks the agents for one, `muster apply -f FILE` adds it.";

/** A run or a job. */
export type ListedWork = Omit<RunInfo, "steps" | "stepsFinished" | "cluster">;

/** Newest first. The runs of a job stand under it, in their order, and have a result only if they are not done. */
export function renderRuns(message: readonly ListedWork[], style: TextStyle): string {
  if (message.length === 0) return "No runs yet.";
  const all = sanitizeMessage(message);
  const ids = new Set(all.map(({ id }) => id));
  const byJob = Map.groupBy(all, ({ order }) => (ids.has(order) ? order : ""));
  const listRows = (work: ListedWork, isPart: boolean): Row[] => {
    const state = nameResult(work);
    const cells = [
      `${isPart ? "- " : ""}${work.id}`,
      work.verb,
      work.state === "paused" ? "PAUSED" : state,
      dateAndTime(work.startedMs),
      work.endedMs > 0 ? took(work.endedMs - work.startedMs) : "",
      ...(isPart ? ["", ""] : [work.who, joinParts([work.reason, work.ticket])]),
    ];
    const result =
      isPart && state === "done" && !style.isWide ? "" : toSentence(omitState(work.state, work.sentence), []);
    return [
      { cells, tone: toneOf(state) },
      ...(result ? [{ cells: [], line: `    ${result}`, tone: "dim" as const }] : []),
    ];
  };
  const rows = (byJob.get("") ?? [])
    .toSorted((a, b) => b.startedMs - a.startedMs)
    .flatMap((work) => [
      ...listRows(work, false),
      ...(byJob.get(work.id) ?? []).toReversed().flatMap((run) => listRows(run, true)),
    ]);
  return columns(["RUN", "VERB", "STATE", "STARTED", "TOOK", "WHO", "REASON"], rows, style).join("\n");
}

export function renderClusters(message: readonly ClusterInfo[], style: TextStyle): string {
  if (message.length === 0) return NO_CLUSTERS;
  const clusters = sanitizeMessage(message);
  const rows = clusters.map(({ name, product, nodes, hosts, version, needs }) => ({
    cells: [name, product, String(nodes), String(hosts), String(version), needs.join(", ") || "-"],
  }));
  const warnings = clusters
    .filter(({ warning }) => warning !== "")
    .flatMap(({ name, warning }) => wrap(`! ${name}: ${warning}`, style.width));
  return [
    ...renderList(["CLUSTER", "PRODUCT", "NODES", "HOSTS", "VERSION", "NEEDS"], rows, style),
    ...warnings.map((line) => paint(style, "warn", line)),
  ].join("\n");
}

/** `alarmed`: the clusters whose alarms name the next step. A return may have to wait for that. */
export function drainedLines(
  hosts: readonly DrainedHost[],
  style: TextStyle,
  alarmed: readonly string[] = [],
): string[] {
  if (hosts.length === 0) return [];
  const lines = hosts.flatMap(({ host, state, sinceMs, who, reason, order: jobId, clusters, command }) => [
    ...wrapUnder(
      `  ${host}  `,
      joinParts([state, clusters.join(", "), `since ${dateAndTime(sinceMs)}`, who, jobId, reason]),
      style.width,
    ),
    ...(clusters.some((name) => alarmed.includes(name))
      ? []
      : [`    ${state === "draining" || state === "returning" ? `muster watch ${jobId}` : command}`]),
  ]);
  return ["", paint(style, "warn", "Drained hosts, counted as down"), ...lines];
}

export function renderProducts(message: readonly ProductInfo[], style: TextStyle): string {
  if (message.length === 0) return "The controller has no product definition.";
  const rows = sanitizeMessage(message).flatMap(({ name, title, verbs, definitions }) =>
    definitions.map(({ digest, controller, hosts, clusters }) => ({
      cells: [
        ...(controller ? [name, title, verbs.join(" ")] : ["", "", ""]),
        `${name}@${digest}`,
        controller ? "yes" : "",
        listedHosts(hosts),
        clusters.join(" "),
      ],
      tone: controller ? ("plain" as const) : ("warn" as const),
    })),
  );
  return columns(["PRODUCT", "TITLE", "VERBS", "DEFINITION", "CONTROLLER", "HOSTS", "USED BY"], rows, style).join("\n");
}

const HOSTS_SHOWN = 6;

export function listedHosts(hosts: readonly string[]): string {
  const more = hosts.length - HOSTS_SHOWN;
  return hosts.length === 0 ? "-" : `${hosts.slice(0, HOSTS_SHOWN).join(" ")}${more > 0 ? ` and ${more} more` : ""}`;
}
