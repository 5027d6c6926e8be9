/** Reads the answers of PgBouncer's console, from version 1.15 on. Pure. */

/** By column. NULL is "". */
export type Row = Readonly<Record<string, string>>;

export interface Answer {
  readonly rows: readonly Row[];
  /** PgBouncer's first error, or "". */
  readonly error: string;
  /** The console waits for the next command. */
  readonly isComplete: boolean;
}

export interface Database {
  readonly backend: string;
  /** Its host. */
  readonly name: string;
  readonly address: string;
  readonly health: "up";
  readonly paused: boolean;
  readonly cannotPause: string;
}

/** A message has a type of one byte, and a length that counts its own four bytes. */
const HEADER_BYTES = 5;
/** What follows the name of a column in a RowDescription. */
const COLUMN_BYTES = 18;

/** Reads the whole messages of PostgreSQL's protocol that have arrived. Throws on a damaged one. */
export function parseAnswer(bytes: Buffer, commands = 1): Answer {
  const rows: Row[] = [];
  let columns: readonly string[] = [];
  let error = "";
  let answered = 0;
  for (const [type, body] of splitMessages(bytes)) {
    if (type === "Z" && ++answered === commands) return { rows, error, isComplete: true };
    if (type === "T") columns = parseColumns(body);
    if (type === "D") rows.push(parseRow(body, columns));
    if (type === "E") error ||= /(?:^|\0)M([^\0]+)/.exec(body.toString())?.[1] ?? "it gave no reason";
    if (type === "R" && body.readInt32BE() !== 0)
      throw new Error(
        "PgBouncer asks for a password, which it does not do for the account that runs it: check the option user",
      );
  }
  return { rows, error, isComplete: false };
}

function* splitMessages(bytes: Buffer): Generator<[type: string, body: Buffer]> {
  for (let at = 0; at + HEADER_BYTES <= bytes.length; ) {
    const end = at + 1 + bytes.readInt32BE(at + 1);
    if (end < at + HEADER_BYTES) throw new Error("its answer is not in PostgreSQL's protocol");
    if (end > bytes.length) return;
    yield [bytes.toString("latin1", at, at + 1), bytes.subarray(at + HEADER_BYTES, end)];
    at = end;
  }
}

function parseColumns(body: Buffer): string[] {
  const columns: string[] = [];
  for (let at = 2, end = body.indexOf(0, at); end >= 0; at = end + 1 + COLUMN_BYTES, end = body.indexOf(0, at))
    columns.push(body.toString("utf8", at, end));
  return columns;
}

function parseRow(body: Buffer, columns: readonly string[]): Row {
  let at = 2;
  const cells = columns.map((column) => {
    const start = at + 4;
    at = start + Math.max(0, body.readInt32BE(at));
    return [column, body.toString("utf8", start, at)];
  });
  return Object.fromEntries(cells);
}

/** From `SHOW CONFIG`. */
export const toSettings = (rows: readonly Row[]): Row => Object.fromEntries(rows.map(({ key, value }) => [key, value]));

export const sharesPort = ({ so_reuseport = "0" }: Row): boolean => so_reuseport !== "0";

/** From `SHOW DATABASES` and `SHOW POOLS`. */
export function describeDatabases(databases: readonly Row[], pools: readonly Row[], settings: Row): Database[] {
  const sessions = pools.filter((pool) => pool.pool_mode === "session" && Number(pool.cl_active) > 0);
  const sessionUsers = new Map(sessions.map(({ database, user }) => [database, user]));
  const explainNoPause = ({ name, pool_mode }: Row): string => {
    if ((pool_mode || settings.pool_mode) === "session")
      return "it pools sessions, and a pause would wait for every client to disconnect";
    if (sessionUsers.has(name))
      return `it pools the sessions of the user ${sessionUsers.get(name)}, and a pause would wait for that user to disconnect`;
    return sharesPort(settings) ? "with so_reuseport its console reaches only one of its processes" : "";
  };
  return databases
    .filter(({ name }) => name !== "pgbouncer")
    .map((database) => ({
      backend: database.name ?? "",
      name: database.host || "localhost",
      address: `${database.host || "localhost"}:${database.port}`,
      health: "up",
      paused: database.paused === "1",
      cannotPause: explainNoPause(database),
    }));
}
