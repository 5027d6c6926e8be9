/** Lists of runs, clusters, drained hosts and products. */
import { took } from "../../../shared/duration-text.ts";
import { omitState } from "../../../shared/text.ts";
import type { ClusterInfo } from "../../../shared/wire/generated/muster/controller/v1/ClusterInfo.ts";
import type { DrainedHost } from "../../../shared/wire/generated/muster/controller/v1/DrainedHost.ts";
import type { ProductInfo } from "../../../shared/wire/generated/muster/controller/v1/ProductInfo.ts";
import type { RunInfo } from "../../../shared/wire/generated/muster/controller/v1/RunInfo.ts";
import { nameResult } from "../../../shared/wire/shown-states.ts";
import { columns, renderList } from "./text/columns.ts";
import { sanitizeMessage } from "./text/sanitize-message.ts";
import { paint, type TextStyle, toneOf } from "./text/style.ts";
import { dateAndTime } from "./text/times.ts";
import { joinParts, wrap, wrapUnder } from "./text/wrap.ts";

export const NO_CLUSTERS =
  "No clusters yet. `muster discover PRODUCT > FILE` asks the agents for one, `muster apply -f FILE` adds it.";

export function renderRuns(message: readonly RunInfo[], style: TextStyle): string {
  if (message.length === 0) return "No runs yet.";
  const rows = sanitizeMessage(message).map((run) => ({
    cells: [
      run.id,
      run.verb,
      run.state === "paused" ? "PAUSED" : nameResult(run),
      dateAndTime(run.startedMs),
      run.endedMs > 0 ? took(run.endedMs - run.startedMs) : "",
      run.who,
      joinParts([run.reason, run.ticket, omitState(run.state, run.sentence)]),
    ],
    tone: toneOf(nameResult(run)),
  }));
  return renderList(["RUN", "VERB", "STATE", "STARTED", "TOOK", "WHO", "REASON AND RESULT"], rows, style).join("\n");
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
