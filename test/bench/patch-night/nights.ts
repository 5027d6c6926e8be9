/** What is measured of a patch night, what makes it invalid, and its table (pure). */
import { figures } from "../figures.ts";
import { markdownTable } from "../table/markdown.ts";

/** With their titles, in the order of the table. */
export const CONTENDERS = {
  floor: "the floor",
  muster: "Muster",
  parallel: "Muster, `--parallel 5`",
  usual: "the usual playbook",
  best: "the best playbook",
} as const;
export type Contender = keyof typeof CONTENDERS;

export interface Conditions {
  /** Of updates for each host. */
  readonly megabytes: number;
  /** With 0, the updates need no reboot. */
  readonly rebootSeconds: number;
  /** How long an AtScale node must have run before the next one starts. */
  readonly uptimeSeconds: number;
}

export interface Downtime {
  readonly host: string;
  readonly fromMs: number;
  readonly toMs: number;
}

/** What a host has recorded during the night. All hosts share this machine's clock. */
export interface HostRecord {
  readonly host: string;
  /** When dpkg configured each update. */
  readonly configuredMs: readonly number[];
  readonly boots: number;
}

/** In milliseconds, summed over the night. */
export type FloorParts = Readonly<Record<"stop" | "install" | "reboot" | "start", number>>;

export interface Night extends Conditions {
  readonly product: string;
  readonly contender: Contender;
  readonly beganMs: number;
  readonly totalMs: number;
  /** The time in which at least one node did not serve. */
  readonly downMs: number;
  /** The longest time between two acknowledged writes. */
  readonly gapMs: number;
  /** What the mirror has sent while a node was down. */
  readonly bytesWhileDown: number;
  /** The machine's load average over the last minute. */
  readonly load: number;
  readonly parts?: FloorParts;
  /** For profiles, as are `records` and `output`. */
  readonly downtimes: readonly Downtime[];
  readonly records: readonly HostRecord[];
  readonly output: string;
}

/** Time in which several nodes were down counts once. */
export function sumDowntimes(downtimes: readonly Downtime[]): number {
  let [sumMs, countedToMs] = [0, 0];
  for (const { fromMs, toMs } of downtimes.toSorted((a, b) => a.fromMs - b.fromMs)) {
    sumMs += Math.max(0, toMs - Math.max(fromMs, countedToMs));
    countedToMs = Math.max(countedToMs, toMs);
  }
  return sumMs;
}

export const listDownAt = (downtimes: readonly Downtime[], atMs: number): string[] =>
  downtimes.filter(({ fromMs, toMs }) => fromMs <= atMs && atMs < toMs).map(({ host }) => host);

export interface Rules {
  /** The hosts whose downtimes are known. */
  readonly watched: readonly string[];
  readonly hasOutage: boolean;
  /** Of each host. */
  readonly boots: number;
}

/** A contender could save time by each of these faults. */
export function findFaults(records: readonly HostRecord[], downtimes: readonly Downtime[], rules: Rules): string[] {
  return records.flatMap(({ host, configuredMs, boots }) => {
    const due = (rules.hasOutage ? rules.watched : [host]).toSorted().join(", ");
    const wrong = configuredMs.map((ms) => listDownAt(downtimes, ms).sort().join(", ")).find((down) => down !== due);
    const isLeftDown = downtimes.some((one) => one.host === host && !Number.isFinite(one.toMs));
    return [
      configuredMs.length === 0 && `${host} has installed nothing`,
      wrong !== undefined && `${host} was patched while these nodes were down: ${wrong || "none"}`,
      boots !== rules.boots && `${host} has booted ${boots} times`,
      isLeftDown && `${host} does not serve at the end`,
    ].filter((fault) => fault !== false);
  });
}

const HEAD = [
  "",
  "rounds",
  "a node is down, s",
  "times the floor",
  "times the usual playbook",
  "write gap, s",
  "total, s",
  "MB downloaded while down",
  "load",
];

/** One table of medians for each product and set of conditions. */
export function formatNights(nights: readonly Night[]): string {
  const tables = [...Map.groupBy(nights, formatTitle)].map(([title, alike]) => `${title}\n\n${formatTable(alike)}`);
  return tables.join("\n\n");
}

function formatTitle({ product, megabytes, rebootSeconds, uptimeSeconds }: Night): string {
  const reboots = rebootSeconds > 0 ? `reboots of ${rebootSeconds} s` : "no reboot";
  const uptime = product === "atscale" ? `, ${uptimeSeconds} s of uptime for each phase of the start` : "";
  return `${product}: ${megabytes} MB for each host, ${reboots}${uptime}`;
}

function formatTable(nights: readonly Night[]): string {
  const byContender = Object.groupBy(nights, ({ contender }) => contender);
  const median = (own: readonly Night[], read: (night: Night) => number): number => figures(own.map(read)).p50;
  const formatSeconds = (own: readonly Night[], read: (night: Night) => number): string =>
    (median(own, read) / 1000).toFixed(1);
  const readDown = ({ downMs }: Night): number => downMs;
  const { floor, usual } = byContender;
  const rows = Object.entries(CONTENDERS).flatMap(([contender, title]) => {
    const own = byContender[contender as Contender];
    if (!own) return [];
    const ratios = [floor, usual].map((to) => (to ? (median(own, readDown) / median(to, readDown)).toFixed(2) : ""));
    const times = [formatSeconds(own, ({ gapMs }) => gapMs), formatSeconds(own, ({ totalMs }) => totalMs)];
    const megabytes = (median(own, ({ bytesWhileDown }) => bytesWhileDown) / 1e6).toFixed(0);
    const load = median(own, (night) => night.load).toFixed(1);
    return [[title, `${own.length}`, formatSeconds(own, readDown), ...ratios, ...times, megabytes, load]];
  });
  const table = markdownTable(HEAD, rows);
  if (!floor) return table;
  const parts = (["stop", "install", "reboot", "start"] as const).map(
    (part) => `${part} ${formatSeconds(floor, (night) => night.parts?.[part] ?? 0)} s`,
  );
  return `${table}\n\nThe floor's steps: ${parts.join(", ")}.`;
}
