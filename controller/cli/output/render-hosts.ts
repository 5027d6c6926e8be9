/** The table of `muster hosts`, and the lines below it that say why something is wrong or unknown. */
import { age, inOneUnit } from "../../../shared/duration-text.ts";
import type { HostFacts } from "../../../shared/wire/generated/muster/controller/v1/HostFacts.ts";
import type { HostInfo } from "../../../shared/wire/generated/muster/controller/v1/HostInfo.ts";
import { drainedLines, listedHosts } from "./render-lists.ts";
import { columns, renderList } from "./text/columns.ts";
import { sanitizeMessage } from "./text/sanitize-message.ts";
import { paint, type TextStyle, type Tone } from "./text/style.ts";
import { wrap } from "./text/wrap.ts";

/** With less free space than this a database soon stops writing. */
const LOW_DISK = 0.1;
const GIB = 1024 ** 3;
const UNKNOWN = "?";
/** Reasons may differ from host to host, and would then be as long as the table. */
const MAX_REASONS = 8;

const HOST_STATES: Readonly<Record<string, string>> = {
  PRESENT: "present",
  SILENT: "SILENT",
  REMOVED: "REMOVED",
  NEVER_SEEN: "NEVER SEEN",
  STATE_UNSPECIFIED: "awaited",
} satisfies Record<HostInfo["state"], string>;

type Cell = (host: HostInfo) => string;

const ofFacts =
  (describe: (facts: HostFacts) => string): Cell =>
  ({ facts }) =>
    facts ? describe(facts) : UNKNOWN;

const CELLS = {
  HOST: ({ host }) => host,
  AGENT: ({ state, observeOnly }) => `${HOST_STATES[state] ?? state}${observeOnly ? " (observes only)" : ""}`,
  HEARD: ({ ageMs }) => age(ageMs),
  VERSION: ({ version }) => version || "-",
  ADDRESS: ({ address }) => address || "-",
  RUNNER: ({ runner }) => runner || "-",
  UPDATES: ({ inventory }) =>
    formatCount(inventory?.updates) + (inventory && inventory.heldUpdates > 0 ? ` +${inventory.heldUpdates} held` : ""),
  SECURITY: ({ inventory }) => formatCount(inventory?.securityUpdates),
  REBOOT: ({ inventory }) => ({ yes: "needed", no: "no" })[inventory?.needsReboot ?? ""] ?? UNKNOWN,
  "LAST INSTALL": ({ inventory }) =>
    inventory?.lastInstallMs ? (new Date(inventory.lastInstallMs).toJSON()?.slice(0, 10) ?? UNKNOWN) : UNKNOWN,
  READ: ({ inventory }) => (inventory && inventory.ageMs >= 0 ? age(inventory.ageMs) : "-"),
  KERNEL: ({ inventory, facts }) => {
    const [running, newest] = [inventory?.runningKernel || facts?.kernel || UNKNOWN, inventory?.newestKernel];
    return newest === running ? running : `${running}, newest ${newest || UNKNOWN}`.replace(/^\?, newest \?$/, UNKNOWN);
  },
  SYSTEM: ofFacts(({ system }) => system),
  LOAD: ofFacts(({ load, cores }) => `${load.toFixed(1)} of ${cores}`),
  "FREE MEMORY": ofFacts(({ memoryFreeBytes, memoryBytes }) => ofBytes(memoryFreeBytes, memoryBytes)),
  "UP FOR": ofFacts(({ uptimeSeconds }) => inOneUnit(uptimeSeconds * 1000)),
  "FREE DISK": ofFacts(
    ({ disks }) =>
      disks.map(({ folder, freeBytes, sizeBytes }) => `${ofBytes(freeBytes, sizeBytes)} ${folder}`).join(", ") || "-",
  ),
  NODES: ({ nodes }) => nodes.join(", ") || "-",
} satisfies Record<string, Cell>;

type Heading = keyof typeof CELLS;

/** `inventory` is for a list that was filtered by it, and `wide` needs the hosts' facts. */
export type HostsLayout = "plain" | "inventory" | "wide";

const LAYOUTS: Readonly<Record<HostsLayout, readonly Heading[]>> = {
  plain: ["HOST", "AGENT", "HEARD", "VERSION", "UPDATES", "REBOOT", "READ", "NODES"],
  inventory: ["HOST", "UPDATES", "SECURITY", "REBOOT", "LAST INSTALL", "READ", "KERNEL"],
  wide: Object.keys(CELLS) as Heading[],
};

/** The wide table keeps one line for each host on any screen, for `less -S` and `grep`. */
const UNWRAPPED = 10_000;

/** `collecting`: more agents may still answer the presence request. */
export function renderHosts(
  message: readonly HostInfo[],
  style: TextStyle,
  collecting = false,
  layout: HostsLayout = "plain",
): string {
  const more = `Collecting: ${message.length} so far. The controller is still asking its agents; try again in a few seconds.`;
  if (message.length === 0 && collecting) return more;
  if (message.length === 0)
    return "No hosts yet: no cluster declares one, and none has joined. Let one join: muster host add HOST";
  const hosts = sanitizeMessage(message);
  const headings = LAYOUTS[layout];
  const rows = hosts.map((host) => ({ cells: headings.map((heading) => CELLS[heading](host)), tone: findTone(host) }));
  const warnings = hosts.flatMap(({ host, degraded }) => (degraded ? wrap(`! ${host}: ${degraded}`, style.width) : []));
  return [
    ...(layout === "plain" ? renderList : columns)(
      headings,
      rows,
      layout === "wide" ? { ...style, width: UNWRAPPED } : style,
    ),
    ...warnings.map((line) => paint(style, "warn", line)),
    ...explainUnknown(hosts, layout).flatMap((line) =>
      wrap(line, style.width).map((part) => paint(style, "dim", part)),
    ),
    ...drainedLines(
      hosts.flatMap((host) => host.drained ?? []),
      style,
    ),
    ...(collecting ? ["", ...wrap(more, style.width)] : []),
  ].join("\n");
}

function findTone({ state, degraded, facts }: HostInfo): Tone {
  if (state !== "PRESENT") return "bad";
  const isLow = facts?.disks.some(({ freeBytes, sizeBytes }) => freeBytes < LOW_DISK * sizeBytes);
  return degraded || isLow ? "warn" : "plain";
}

/** Returns one line for each reason, with its hosts. The table itself shows an agent that is not present. */
function explainUnknown(hosts: readonly HostInfo[], layout: HostsLayout): string[] {
  const present = hosts.filter(({ state }) => state === "PRESENT");
  const reasons = present.flatMap((one) => listReasons(one, layout).map((reason) => ({ host: one.host, reason })));
  const lines = [...Map.groupBy(reasons, ({ reason }) => reason)].map(
    ([reason, group]) => `? ${listedHosts(group.map(({ host }) => host))}: ${reason}`,
  );
  if (layout === "wide" || lines.length <= MAX_REASONS) return lines;
  return [...lines.slice(0, MAX_REASONS), `? ${lines.length - MAX_REASONS} more reasons: muster hosts -o wide`];
}

function listReasons({ inventory, facts }: HostInfo, layout: HostsLayout): string[] {
  const updates = inventory?.hasUpdates === "unknown" ? inventory.updatesReason : "";
  const reboot = inventory?.needsReboot === "unknown" ? inventory.rebootReason : "";
  const isUnmarked = layout !== "plain" && inventory && inventory.updates >= 0 && inventory.securityUpdates < 0;
  return [
    ...(updates === reboot ? [updates] : [updates && `updates: ${updates}`, reboot && `reboot: ${reboot}`]),
    isUnmarked ? "no repository marks its security updates" : "",
    layout === "wide" && !facts ? "its agent did not answer" : "",
  ].filter((reason) => reason !== "");
}

const formatCount = (count = -1): string => (count < 0 ? UNKNOWN : String(count));

/** "12 of 64 GB": whole ones, since nobody decides by less. */
const ofBytes = (part: number, whole: number): string => `${gib(part)} of ${gib(whole)} GB`;
const gib = (bytes: number): string => (bytes / GIB).toFixed(bytes < 10 * GIB ? 1 : 0);
