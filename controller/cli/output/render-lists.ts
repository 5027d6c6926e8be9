/** Lists of runs, clusters, hosts and products. */
import { age, inOneUnit, took } from "../../../shared/duration-text.ts";
import { omitState } from "../../../shared/text.ts";
import type { ClusterInfo } from "../../../shared/wire/generated/muster/controller/v1/ClusterInfo.ts";
import type { DrainedHost } from "../../../shared/wire/generated/muster/controller/v1/DrainedHost.ts";
import type { HostInfo } from "../../../shared/wire/generated/muster/controller/v1/HostInfo.ts";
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

/** `collecting`: more agents may still answer the presence request. */
export function renderHosts(message: readonly HostInfo[], style: TextStyle, collecting = false): string {
  const more = `Collecting: ${message.length} so far. The controller is still asking its agents; try again in a few seconds.`;
  if (message.length === 0 && collecting) return more;
  if (message.length === 0)
    return "No hosts yet: no cluster declares one, and none has joined. Let one join: muster host add HOST";
  const rows = sanitizeMessage(message).map(
    ({ host, state, version, nodes, ageMs, address, runner, degraded, observeOnly }) => ({
      cells: [
        host,
        HOST_STATES[state] ?? state,
        age(ageMs),
        version || "-",
        address || "-",
        observeOnly ? "observes only" : runner || "-",
        nodes.join(", ") || "-",
      ],
      tone: state === "PRESENT" ? (degraded === "" ? ("plain" as const) : ("warn" as const)) : ("bad" as const),
    }),
  );
  const table = renderList(["HOST", "AGENT", "HEARD", "VERSION", "ADDRESS", "RUNNER", "NODES"], rows, style);
  const warnings = sanitizeMessage(message)
    .flatMap(({ host, degraded }) => (degraded === "" ? [] : wrap(`! ${host}: ${degraded}`, style.width)))
    .map((line) => paint(style, "warn", line));
  const drained = drainedLines(sanitizeMessage(message.flatMap((host) => host.drained ?? [])), style);
  return [...table, ...warnings, ...drained, ...(collecting ? ["", ...wrap(more, style.width)] : [])].join("\n");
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

function listedHosts(hosts: readonly string[]): string {
  const more = hosts.length - HOSTS_SHOWN;
  return hosts.length === 0 ? "-" : `${hosts.slice(0, HOSTS_SHOWN).join(" ")}${more > 0 ? ` and ${more} more` : ""}`;
}

const HOST_STATES: Readonly<Record<string, string>> = {
  PRESENT: "present",
  SILENT: "SILENT",
  REMOVED: "REMOVED",
  NEVER_SEEN: "NEVER SEEN",
  STATE_UNSPECIFIED: "awaited",
} satisfies Record<HostInfo["state"], string>;

// `muster hosts -o wide`: what each host is and how it is doing.

/** With less free space than this a database soon stops writing. */
const LOW_DISK = 0.1;
const GIB = 1024 ** 3;

export function renderHostFacts(message: readonly HostInfo[], style: TextStyle): string {
  const rows = sanitizeMessage(message).map(({ host, state, facts }) => {
    if (!facts) {
      const why = state === "PRESENT" ? "its agent did not answer" : "its agent is not reporting";
      return { cells: [host, "?", "?", "?", "?", why], tone: "bad" as const };
    }
    const { system, cores, memoryBytes, memoryFreeBytes, load, uptimeSeconds, disks } = facts;
    const low = disks.some(({ freeBytes, sizeBytes }) => freeBytes < LOW_DISK * sizeBytes);
    return {
      cells: [
        host,
        system,
        `${load.toFixed(1)} of ${cores}`,
        ofBytes(memoryFreeBytes, memoryBytes),
        inOneUnit(uptimeSeconds * 1000),
        disks.map(({ folder, freeBytes, sizeBytes }) => `${ofBytes(freeBytes, sizeBytes)} ${folder}`).join(", ") || "-",
      ],
      tone: low ? ("warn" as const) : ("plain" as const),
    };
  });
  return columns(["HOST", "SYSTEM", "LOAD", "FREE MEMORY", "UP FOR", "FREE DISK"], rows, style).join("\n");
}

/** "12 of 64 GB": whole ones, since nobody decides by less. */
const ofBytes = (part: number, whole: number) => `${gib(part)} of ${gib(whole)} GB`;
const gib = (bytes: number) => (bytes < 10 * GIB ? (bytes / GIB).toFixed(1) : Math.round(bytes / GIB));
