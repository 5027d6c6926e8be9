/** Reads the answers of HAProxy's stats socket, from version 1.8 on. Pure. */

/** Version 1.8 cannot show a socket's level. `set server` without a server changes nothing, and is denied below level admin. */
export const STATE_REQUEST = "show info;show servers state;show stat -1 4 -1;set server";

export interface Server {
  readonly backend: string;
  readonly name: string;
  /** Its number in the backend, by which stick tables name it. */
  readonly number: string;
  readonly address: string;
  /** The name that was resolved to the address, or "". */
  readonly hostName: string;
  readonly health: "up" | "down" | "changing";
  readonly drained: boolean;
  readonly partlyDrained?: boolean;
  readonly connections: number;
  /** Why it gets no connections even if it passes its check, or "". */
  readonly excluded: string;
  /** BACKEND/NAME of the server whose health it has, or "". */
  readonly tracks: string;
  readonly isChecked: boolean;
}

export interface ProcessState {
  readonly pid: number;
  /** Up to version 2.4 `nbproc` starts several processes, each with a state of its own. */
  readonly processes: number;
  readonly servers: readonly Server[];
}

type Row = (column: string) => string;

/** Bits of srv_admin_state. 0x04 stays set after a disabled server was enabled, and 0x40 only says that its name has changed. */
const MAINTENANCE = 0x23;
const OWN_DRAIN = 0x08;
const INHERITED_DRAIN = 0x10;
const CHECK_ENABLED = 0x04;
/** Values of srv_op_state. */
const STOPPED = "0";
const STOPPING = "3";

/** Throws unless this is the whole answer to `STATE_REQUEST`. */
export function parseState(socket: string, answer: string): ProcessState {
  const lines = answer.split("\n");
  if (lines.some((line) => line.startsWith("Permission denied")))
    throw new Error(
      `the socket ${socket} needs level admin: add "level admin" to its "stats socket" line, and reload HAProxy`,
    );
  const states = parseTable(lines, "# be_id ", " ");
  const statistics = parseTable(lines, "# pxname,", ",");
  if (!states || !statistics)
    throw new Error(`${socket} did not list HAProxy's servers; its answer began with "${lines[0]?.slice(0, 100)}"`);
  const byId = new Map(statistics.map((row) => [`${row("pxname")}/${row("svname")}`, row]));
  const servers = states.flatMap((state) => {
    const counters = byId.get(`${state("be_name")}/${state("srv_name")}`);
    return counters ? [toServer(state, counters)] : [];
  });
  const readInfo = (key: string): number => Number(lines.find((line) => line.startsWith(key))?.slice(key.length));
  return { pid: readInfo("Pid:"), processes: readInfo("Nbproc:") || 1, servers };
}

/** Null if it is missing or cut off. An empty line ends it. */
function parseTable(lines: readonly string[], header: string, separator: string): Row[] | null {
  const start = lines.findIndex((line) => line.startsWith(header));
  const end = lines.indexOf("", start);
  if (start < 0 || end < 0 || end === lines.length - 1) return null;
  const names = (lines[start] ?? "").slice(2).split(separator);
  const columns = new Map(names.map((name, index) => [name, index]));
  return lines.slice(start + 1, end).map((line): Row => {
    const cells = line.split(separator);
    return (column) => cells[columns.get(column) ?? -1] ?? "";
  });
}

/** The status in the statistics hides a drain while a server is down, so that comes from the administrative state. */
function toServer(state: Row, counters: Row): Server {
  const admin = Number(state("srv_admin_state"));
  const isInMaintenance = (admin & MAINTENANCE) !== 0;
  const host = state("srv_addr").includes(":") ? `[${state("srv_addr")}]` : state("srv_addr");
  const settled = isInMaintenance || state("srv_op_state") === STOPPED ? "down" : "up";
  return {
    backend: state("be_name"),
    name: state("srv_name"),
    number: state("srv_id"),
    address: Number(state("srv_port")) > 0 ? `${host}:${state("srv_port")}` : host,
    hostName: state("srv_fqdn").replace(/^-$|\.$/, ""),
    health: /^(UP|DOWN|NOLB|DRAIN) \d+\/\d/.test(counters("status")) ? "changing" : settled,
    drained: !isInMaintenance && (admin & OWN_DRAIN) !== 0,
    connections: Number(counters("qcur")) + Number(counters("scur")),
    excluded: explainExclusion(state, admin),
    tracks: counters("tracked"),
    isChecked: ((Number(state("srv_check_state")) | Number(state("srv_agent_state"))) & CHECK_ENABLED) !== 0,
  };
}

function explainExclusion(state: Row, admin: number): string {
  if (admin & MAINTENANCE) return "it is in maintenance";
  if (admin & INHERITED_DRAIN) return "it tracks a drained server";
  if (state("srv_uweight") === "0") return "its weight is 0";
  return state("srv_op_state") === STOPPING ? "its check reports that it is stopping" : "";
}

/** From `show cli sockets`: the Unix sockets of level admin that are bound to one process. */
export const parseProcessSockets = (answer: string): string[] =>
  answer.split("\n").flatMap((line) => /^(?:unix@)?(\/\S+) admin \d+$/.exec(line.trim())?.[1] ?? []);

/** From `show table`. */
export const parseTableNames = (answer: string): string[] =>
  answer.split("\n").flatMap((line) => /^# table: ([^,]+),/.exec(line)?.[1] ?? []);

export const formatId = ({ backend, name }: Server): string => `${backend}/${name}`;

/** The servers as all processes together treat them. */
export function mergeServers(states: readonly ProcessState[]): Server[] {
  const all = states.flatMap(({ servers }) => servers);
  return [...Map.groupBy(all, formatId).values()].map((copies) => copies.reduce(mergeCopies));
}

const mergeCopies = (merged: Server, next: Server): Server => ({
  ...merged,
  health: merged.health === next.health ? merged.health : "changing",
  drained: merged.drained || next.drained,
  partlyDrained: merged.partlyDrained || merged.drained !== next.drained,
  connections: merged.connections + next.connections,
  excluded: merged.excluded || next.excluded,
});

/** The server at the end of a chain of `track`: only its health can be set. */
export function findTracked(servers: readonly Server[], id: string): string {
  const tracked = new Map(servers.map((server) => [formatId(server), server.tracks]));
  let last = id;
  for (let steps = 0; steps < servers.length && tracked.get(last); steps++) last = tracked.get(last) ?? last;
  return last;
}
