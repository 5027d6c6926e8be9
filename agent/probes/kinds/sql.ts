/**
 * The sql probe: runs the definition's statements one after the other on one connection.
 */

import type { SqlQuestion } from "../../../shared/definition/schema/probe-schema.ts";
import { expandFields } from "../../../shared/definition/template.ts";
import { formatDuration } from "../../../shared/duration-text.ts";
import { LIMITS } from "../../../shared/limits.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import { shortenText } from "../../../shared/shorten-text.ts";
import { answerUnknown, cannotAsk, noAnswer, type ProbeAnswer, seen } from "../probe-answer.ts";
import { type Connect, describePlace, Refused, type SqlConnection, type SqlServer } from "./sql-connection.ts";
import { explainTlsFailure } from "./tls.ts";

/** A row by its column names in lower case, or a document. */
type SqlRow = Readonly<Record<string, unknown>>;
/** Rows by statement name. `failed` says why a statement has none; an expression that reads those rows is unknown. */
export type SqlValue = Readonly<Record<string, readonly SqlRow[] | Readonly<Record<string, string>>>>;

/** The probe with every template filled in for the node. */
export function sqlQuestion(question: SqlQuestion, expand: (template: string) => string): SqlQuestion {
  const { protocol, address, port, socket, user, passwordFile, servedBy, database, tls, session, ask } = question;
  return {
    protocol,
    address: expand(address),
    port: expand(port),
    user: expand(user),
    ...(session === undefined ? {} : { session }),
    ask,
    ...expandFields({ socket, passwordFile, servedBy, database }, expand),
    ...(tls === undefined ? {} : { tls: expandFields(tls, expand) }),
  };
}

/** Unknown without a connection or login, and also if the connection breaks or the deadline passes in between. */
export async function sqlProbe(server: SqlServer, withinMs: number, signal: AbortSignal): Promise<ProbeAnswer> {
  // Loading does not count against a probe's deadline.
  const connect = await CONNECT[server.question.protocol]();
  const deadline = AbortSignal.any([signal, AbortSignal.timeout(withinMs)]);
  const { question } = server;
  const where = describePlace(question);
  let connection: SqlConnection | null = null;
  const late = Promise.withResolvers<never>();
  // Prevents an unhandled rejection if nobody awaits it at that moment.
  late.promise.catch(() => {});
  const tooLate = () => late.reject(new TooLate());
  deadline.addEventListener("abort", tooLate, { once: true });
  if (deadline.aborted) tooLate();
  try {
    connection = await Promise.race([connect(server, deadline), late.promise]);
    limitBytes(connection, late.reject);
    return { yields: seen(await Promise.race([askStatements(connection, question), late.promise])) };
  } catch (error) {
    if (error instanceof TooLate)
      return answerUnknown(`${where} did not answer within ${formatDuration(withinMs)}`, "timeout");
    const cause = explainTlsFailure(error);
    if (cause !== null) return { yields: cannotAsk(`${where}: ${cause.reason}`, cause.code) };
    return { yields: noAnswer(error, `${where}: ${reasonOf(error)}`) };
  } finally {
    deadline.removeEventListener("abort", tooLate);
    connection?.destroy();
  }
}

/** Loaded once, and only on hosts whose definition has such a probe. */
export const CONNECT: Readonly<Record<SqlQuestion["protocol"], () => Promise<Connect>>> = {
  mysql: async () => {
    // Only compiled row parsers use this cache, which is allocated in advance.
    (await import("mysql2")).setMaxParserCache(1);
    return (await import("./mysql.ts")).connectMysql;
  },
  postgres: async () => {
    await import("pg/lib/client.js");
    return (await import("./postgres.ts")).connectPostgres;
  },
  "op-msg": async () => (await import("./op-msg.ts")).connectOpMsg,
};

type Statements = Pick<SqlConnection, "query" | "quoted" | "hasDocuments">;

class TooLate extends Error {}

/** The package keeps all that a server sends until the statement has ended. */
function limitBytes(connection: SqlConnection, tooMuch: (error: Error) => void): void {
  let bytes = 0;
  connection.socket.on("data", (chunk: Buffer) => {
    bytes += chunk.length;
    if (bytes <= LIMITS.sqlBytes) return;
    connection.destroy();
    tooMuch(new Error(`it sent more than ${LIMITS.sqlBytes / 1024 / 1024} MiB`));
  });
}

export async function askStatements(connection: Statements, { session = [], ask }: SqlQuestion): Promise<SqlValue> {
  const value: Record<string, readonly SqlRow[]> = {};
  const failed: Record<string, string> = {};
  try {
    for (const statement of session) await connection.query(statement);
  } catch (error) {
    if (!(error instanceof Refused)) throw error;
    failed.session = reasonOf(error);
  }
  for (const [name, asked] of Object.entries(ask)) {
    try {
      value[name] =
        typeof asked === "string" ? await rowsOf(connection, asked) : await forEach(connection, asked, value);
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
      failed[name] = reasonOf(error);
    }
  }
  return { ...value, failed };
}

/** The rows of each statement, with the value they belong to as `each`. Fails if the earlier statement lacks that value. */
async function forEach(
  connection: Statements,
  { each, statement }: Exclude<SqlQuestion["ask"][string], string>,
  known: Readonly<Record<string, readonly SqlRow[]>>,
): Promise<SqlRow[]> {
  const rows = known[each.of];
  if (!rows) throw new Refused(`${each.of} is missing`);
  const column = connection.hasDocuments ? each.column : each.column.toLowerCase();
  if (rows.some((row) => typeof row[column] !== "string"))
    throw new Refused(`${each.of} has no text in ${each.column}`);
  const found: SqlRow[] = [];
  for (const value of new Set(rows.map((row) => String(row[column])))) {
    const one = statement.replaceAll("{each}", connection.quoted(value));
    found.push(...(await rowsOf(connection, one)).map((row) => ({ ...row, each: value })));
  }
  return found;
}

async function rowsOf(connection: Statements, statement: string): Promise<SqlRow[]> {
  const rows = await connection.query(statement);
  if (rows === null) throw new Refused("it returned no rows");
  if (rows.length > LIMITS.sqlRows) throw new Refused(`it returned more than ${LIMITS.sqlRows} rows`);
  return connection.hasDocuments ? (rows as SqlRow[]) : rows.map(rowOf);
}

const rowOf = (row: unknown): SqlRow =>
  Object.fromEntries(
    Object.entries(row as Record<string, unknown>).map(([column, cell]) => [column.toLowerCase(), cellOf(cell)]),
  );

/** Converts a value to what JSON can represent: unsafe numbers become text. */
function cellOf(cell: unknown): string | number | boolean | null {
  if (cell === null || cell === undefined) return null;
  if (typeof cell === "boolean") return cell;
  if (typeof cell === "number") return Number.isFinite(cell) ? cell : String(cell);
  if (Buffer.isBuffer(cell)) return sanitize(cell.toString("utf8"));
  return sanitize(typeof cell === "object" ? JSON.stringify(cell) : String(cell));
}

/** The server's message or the system's error code; never the password. */
function reasonOf(error: unknown): string {
  const { message, code } = error as NodeJS.ErrnoException;
  return shortenText(sanitize(message || code || "it gave no reason"), 300);
}
