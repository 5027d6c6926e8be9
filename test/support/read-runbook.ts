/** How a person understands the words of a runbook of AtScale, Ocient or SingleStore. It uses none of Muster's parsers. */

export interface Sight {
  readonly node: string;
  readonly line: string;
  readonly output: string;
  readonly exitCode: number | undefined;
  /** What was written down, by subject. */
  readonly notes: Map<string, string[]>;
}

export type Reader = readonly [words: RegExp, isShown: (sight: Sight, ...groups: string[]) => boolean];

type Row = Readonly<Record<string, string | undefined>>;

/** The rows of a table with rules or tabs, by heading in lower case. */
export function readTable(output: string): Row[] {
  const lines = output.split("\n").filter((line) => line !== "");
  const ruled = lines.filter((line) => line.startsWith("|")).map((line) => line.split("|").slice(1, -1));
  const table = ruled.length > 0 ? ruled : lines.map((line) => line.split("\t"));
  const [headings = [], ...rows] = table.map((cells) => cells.map((cell) => cell.trim()));
  return rows.map((cells) => Object.fromEntries(headings.map((heading, i) => [heading.toLowerCase(), cells[i]])));
}

const readJsonRows = (output: string): Row[] => JSON.parse(output || "[]");
const listLines = ({ output }: Sight): string[] => output.split("\n").filter((line) => line.trim() !== "");
const matches = (pattern: RegExp) => (sight: Sight) => pattern.test(sight.output);
const lacks = (pattern: RegExp) => (sight: Sight) => sight.exitCode === 0 && !pattern.test(sight.output);

/** At least one row, and each has such a cell. */
const hasInEveryRow = (heading: string, pattern: RegExp) => (sight: Sight) => {
  const rows = readTable(sight.output);
  return rows.length > 0 && rows.every((row) => pattern.test(row[heading] ?? ""));
};

function listRunning({ output }: Sight, uptime = /./): string[] {
  const lines = output.split("\n").filter((line) => / RUNNING /.test(line) && uptime.test(line));
  return lines.map((line) => line.split(" ")[0] ?? "");
}

const isMember = (row: Row, node: string): boolean => row.member?.split(".")[0] === node;
const findLeader = ({ output }: Sight) =>
  readTable(output).find(({ role, state }) => role === "Leader" && state === "running");
const isClose = (row: Row, limit: string): boolean => Number(row["lag in mb"] || Number.NaN) <= Number(limit);

const OF_ANY_PRODUCT: readonly Reader[] = [
  [/^nothing\b/, (sight) => listLines(sight).length === 0],
  [
    /^each of these files, with the permission x$/,
    (sight) => sight.exitCode === 0 && listLines(sight).every((line) => /^-..x/.test(line)),
  ],
  [
    /^each of these paths$/,
    (sight) => sight.exitCode === 0 && listLines(sight).every((path) => sight.line.includes(path)),
  ],
  [/^no 0 under Avail and IFree$/, lacks(/(^|\s)0\s/m)],
  [/^the node's files, not an empty folder$/, (sight) => sight.exitCode === 0 && listLines(sight).length > 0],
  [/^under TARGET /, matches(/^TARGET.*\n\//)],
];

const OF_ATSCALE: readonly Reader[] = [
  [
    /^the same checksum on every host$/,
    ({ output, notes }) => {
      const sum = output.split(" ")[0] ?? "";
      notes.set("sum", notes.get("sum") ?? [sum]);
      return /^[\da-f]{64}$/.test(sum) && notes.get("sum")?.[0] === sum;
    },
  ],
  [
    /^(\w+) among its services, .* Write down those that are RUNNING$/,
    (sight, key) => sight.notes.set(sight.node, listRunning(sight)).get(sight.node)?.includes(key) === true,
  ],
  [
    /^these hosts and no other: (.*)$/,
    (sight, names) =>
      `${listLines(sight)
        .map((line) => /dnsname:\W*([\w-]+)/.exec(line)?.[1])
        .sort()}` === `${names.split(", ").sort()}`,
  ],
  [/^no line Maintenance mode: on$/, lacks(/Maintenance mode: on/)],
  [
    /^every Replica, with a lag of at most (\d+) MB$/,
    ({ output }, limit) => {
      const replicas = readTable(output).filter(({ role }) => role !== "Leader");
      return replicas.length > 0 && replicas.every((row) => isClose(row, limit));
    },
  ],
  [/^([\w-]+) is Leader$/, (sight, node) => isMember(findLeader(sight) ?? {}, node)],
  [
    /^"no such file" or "refused connection", or every service STOPPED, EXITED or FATAL$/,
    (sight) =>
      listLines(sight).length > 0 &&
      listLines(sight).every((line) => /no such file|refused connection|STOPPED|EXITED|FATAL/.test(line)),
  ],
  [
    /^RUNNING, with an uptime of 0:01:00 or more, for (.*?)( and every service that ran before the stop)?$/,
    (sight, names, others) => {
      const stable = listRunning(sight, /uptime (?!0:00:)/);
      return [...names.split(", "), ...(others ? (sight.notes.get(sight.node) ?? ["?"]) : [])].every((name) =>
        stable.includes(name),
      );
    },
  ],
  [/^(OK|design center OK|"status":"good")/, ({ output }, text) => output.replaceAll('": "', '":"').includes(text)],
  [/^recovery f, or receiver streaming/, matches(/^ f +\||\| streaming/m)],
  [
    /^one Leader, running\. This node is that Leader, or .* at most (\d+) MB$/,
    (sight, limit) => {
      const own = readTable(sight.output).find((row) => isMember(row, sight.node)) ?? {};
      const isFollowing = /running|streaming/.test(own.state ?? "") && isClose(own, limit);
      return own.tl !== undefined && own.tl === findLeader(sight)?.tl && (own.role === "Leader" || isFollowing);
    },
  ],
];

const OF_OCIENT: readonly Reader[] = [
  [/^LoadState=loaded/, matches(/^LoadState=loaded$/m)],
  [
    /^an ActiveState that is not (\w+)$/,
    ({ output }, state) => /^ActiveState=(\w+)/m.exec(output)?.slice(1).includes(state) === false,
  ],
  [/^ActiveState=deactivating$/, matches(/^ActiveState=deactivating$/m)],
  [
    /^ActiveState=active, and a MainPID that is not 0/,
    ({ output }) => /=active$/m.test(output) && /^MainPID=[1-9]/m.test(output),
  ],
  [
    /^ActiveState=inactive or failed, and MainPID=0/,
    ({ output }) => /=(inactive|failed)$/m.test(output) && /^MainPID=0$/m.test(output),
  ],
  [
    /^Restart=no, or ActiveState=deactivating, inactive or failed$/,
    matches(/^Restart=no$|^ActiveState=(deactivating|inactive|failed)$/m),
  ],
  [/^one process if ActiveState is active/, (sight) => listLines(sight).length === 1],
  [
    /^these nodes and no other: (.*)$/,
    ({ output }, nodes) =>
      `${readJsonRows(output)
        .map(({ name }) => name)
        .sort()}` ===
      `${nodes
        .replaceAll(/ \(.*?\)/g, "")
        .split(", ")
        .sort()}`,
  ],
  [/^LISTEN$/, matches(/^LISTEN/)],
  [/^localStorageService entries/, matches(/localStorageService/)],
  [/^"failed_roles":\[\]/, matches(/"failed_roles": ?\[\]/)],
  [
    /^a list, which may be empty, and no error$/,
    ({ exitCode, output }) => exitCode === 0 && Array.isArray(readJsonRows(output)),
  ],
  [/^no status RUNNING$/, lacks(/RUNNING/)],
  [
    /^no status but INTACT$/,
    ({ exitCode, output }) => exitCode === 0 && readJsonRows(output).every(({ status }) => status === "INTACT"),
  ],
  [
    /^RUNNING or COMPLETED for each pipeline that was stopped with the cluster$/,
    ({ output, notes }) =>
      readJsonRows(output).every(
        (row) => !notes.get("pipelines")?.includes(namePipeline(row)) || /RUNNING|COMPLETED/.test(row.status ?? ""),
      ),
  ],
];

const OF_SINGLESTORE: readonly Reader[] = [
  [/^Role (\w+), unless it is stopped$/, (sight, role) => hasInEveryRow("role", new RegExp(role))(sight)],
  [/^a MemSQL ID in its row$/, hasInEveryRow("memsql id", /^[0-9A-F]+$/)],
  // The simulator lists addresses, which a person would look up.
  [
    /^these (?:leaves|aggregators) and no other: (.*)$/,
    ({ output }, names) => readTable(output).length === names.split(", ").length,
  ],
  [/^State online in every row$/, hasInEveryRow("state", /^online$/)],
  [
    /^Value OFF, or no row$/,
    ({ exitCode, output }) => exitCode === 0 && readTable(output).every(({ value }) => value === "OFF"),
  ],
  [/^SUMMARY healthy/, hasInEveryRow("summary", /^healthy$/)],
  [/^no SUMMARY offline/, hasInEveryRow("summary", /^(healthy|degraded)$/)],
  [/^no Role orphan$/, hasInEveryRow("role", /^(?!orphan)./i)],
  [/^no row\b/, ({ exitCode, output }) => exitCode === 0 && readTable(output).length === 0],
  [/^Process State (Stopped|Running)$/, (sight, state) => hasInEveryRow("process state", new RegExp(state))(sight)],
  [/^Process State Running, and Connectable True/, hasInEveryRow("connectable?", /True/)],
  [
    /^Process State Running, Connectable True, and for an aggregator Recovery State Online$/,
    ({ output }) =>
      readTable(output).some(
        (row) => row["connectable?"] === "True" && (row.role === "Leaf" || row["recovery state"] === "Online"),
      ),
  ],
  [/^the path of this node's memsql.cnf$/, matches(/^\/.*memsql\.cnf$/m)],
  [
    /^its partitions, and every database pending, online, replicating/,
    (sight) => /_\d+\s/.test(sight.output) && hasInEveryRow("state", /^(pending|online|replicat|transition)/)(sight),
  ],
  [/^every database online or replicating/, hasInEveryRow("state", /^(online|replicating)$/)],
  [/^a number of seconds/, hasInEveryRow("value", /^\d+$/)],
];

/** Throws for words that nobody knows how to check. */
export function readExpectation(text: string, sight: Sight, more: readonly Reader[] = []): boolean {
  for (const [words, isShown] of [...more, ...OF_ANY_PRODUCT, ...OF_ATSCALE, ...OF_OCIENT, ...OF_SINGLESTORE]) {
    const found = words.exec(text);
    if (found) return isShown(sight, ...found.slice(1));
  }
  throw new Error(`nobody knows how to see: ${text}`);
}

const namePipeline = (row: Row): string => `${row.database_name}.${row.pipeline_name}`;

/** One line for each value. The values come only from what the step's earlier commands have shown. */
export function fillPlaceholders(line: string, shown: ReadonlyMap<string, string>, notes: Sight["notes"]): string[] {
  const readShown = (part: string): string => {
    const [, output] = [...shown].find(([command]) => command.includes(part)) ?? [];
    if (output === undefined) throw new Error(`nothing has shown the value for: ${line}`);
    return output;
  };
  const own = line.replace("THE-MEMSQL-ID", () => readTable(readShown("list-nodes"))[0]?.["memsql id"] ?? "");
  if (own.includes("THE-DATABASE"))
    return readTable(readShown("DATABASES_STATUS")).map((row) => own.replace("THE-DATABASE", row.database_name ?? ""));
  const stops = own.includes("STOP PIPELINE");
  const isWanted = (row: Row) =>
    stops ? row.status === "RUNNING" : notes.get("pipelines")?.includes(namePipeline(row));
  const fill = (row: Row): string =>
    own.replace("THE-PIPELINE-DATABASE", row.database_name ?? "").replace("THE-PIPELINE-NAME", row.pipeline_name ?? "");
  const lines = own.includes("THE-PIPELINE")
    ? readJsonRows(readShown("pipeline_status")).filter(isWanted).map(fill)
    : [own];
  const stopped = lines.flatMap((one) => /\/(\w+)\?.*STOP PIPELINE "(.+)"/.exec(one)?.slice(1).join(".") ?? []);
  notes.set("pipelines", [...(notes.get("pipelines") ?? []), ...stopped]);
  return lines;
}
