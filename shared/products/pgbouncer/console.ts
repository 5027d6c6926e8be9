/**
 * PgBouncer's console at its Unix socket, which lets its own user in without a password. Clients wait while these commands start, so they
 * load no driver.
 */
import type { Socket } from "node:net";
import { LIMITS } from "../../limits.ts";
import { parseAnswer, type Row } from "./answers.ts";

/** Rejects with `Refused` if PgBouncer answers with an error. `title` names the command in errors. A list is sent in one write. */
export type Query = (command: string | readonly string[], title?: string) => Promise<readonly Row[]>;

/** Opens the socket as PgBouncer's user, until the signal aborts. */
export type Connect = (signal: AbortSignal) => Promise<Socket>;

class Refused extends Error {}

/** Protocol 3.0, and who logs in where. */
const LOGIN = "\0\x03\0\0user\0pgbouncer\0database\0pgbouncer\0\0";
const ANSWER_WITHIN_MS = 5_000;
/** PgBouncer hides an unused database of `*` again three times a second. */
const LISTINGS = 3;

/** `withinMs`: for all commands together. */
export async function withConsole<Result>(
  connect: Connect,
  use: (query: Query) => Promise<Result>,
  withinMs = ANSWER_WITHIN_MS,
): Promise<Result> {
  const signal = AbortSignal.timeout(withinMs);
  const socket = await connect(signal).catch((cause: Error) => {
    throw new Error(`the login at the console failed: ${cause.message}`, { cause });
  });
  // An error reaches the caller through the next read.
  socket.on("error", () => {});
  const chunks: AsyncIterator<Buffer> = socket[Symbol.asyncIterator]();
  const send = async (title: string, messages: readonly Buffer[]): Promise<readonly Row[]> => {
    socket.write(Buffer.concat(messages));
    return await readAnswer(chunks, messages.length).catch((error: Error) => {
      if (error instanceof Refused) throw new Refused(`PgBouncer refused ${title}: ${error.message}`);
      throw new Error(
        `${title} ${signal.aborted ? `did not complete within ${withinMs} ms` : `failed: ${error.message}`}`,
      );
    });
  };
  try {
    await send("the login at the console", [encodeMessage("", LOGIN)]);
    return await use((command, title = String(command)) => send(title, [command].flat().map(encodeQuery)));
  } finally {
    if (socket.writable) socket.write(encodeMessage("X", ""));
    socket.destroy();
  }
}

const encodeQuery = (command: string): Buffer => encodeMessage("Q", `${command}\0`);

function encodeMessage(type: string, body: string): Buffer {
  const message = Buffer.from(`${type}\0\0\0\0${body}`);
  message.writeInt32BE(message.length - type.length, type.length);
  return message;
}

async function readAnswer(chunks: AsyncIterator<Buffer>, commands: number): Promise<readonly Row[]> {
  let bytes = Buffer.alloc(0);
  while (bytes.length <= LIMITS.outputBytes) {
    const { done, value } = await chunks.next();
    if (!done) bytes = Buffer.concat([bytes, value]);
    const { rows, error, isComplete } = parseAnswer(bytes, commands);
    if (error !== "" && (isComplete || done)) throw new Refused(error);
    if (isComplete) return rows;
    if (done) throw new Error("PgBouncer closed the connection");
  }
  throw new Error(`PgBouncer sent more than ${LIMITS.outputBytes / 1024 / 1024} MiB`);
}

export const quoteName = (name: string): string => `"${name.replaceAll('"', '""')}"`;

/** For `catch`: lets the refusals pass that match. */
export const ignoreRefusal =
  (expected: RegExp) =>
  (error: unknown): null => {
    if (error instanceof Refused && expected.test(error.message)) return null;
    throw error;
  };

/**
 * `SHOW DATABASES`, also with those of `wanted` that `*` serves. It lists such a database only while it is in use. `RECONNECT` looks one up
 * as a client would, and closes nothing, since an unlisted database has no connections.
 */
export async function listDatabases(query: Query, wanted: readonly string[]): Promise<Row[]> {
  const listed = new Map<string | undefined, Row>();
  const absent = new Set<string>();
  for (let round = 0; round <= LISTINGS; round++) {
    for (const row of await query("SHOW DATABASES")) listed.set(row.name, row);
    const missing = wanted.filter((name) => !listed.has(name) && !absent.has(name));
    if (missing.length === 0) break;
    for (const name of missing)
      if (!(await query(`RECONNECT ${quoteName(name)}`).catch(ignoreRefusal(/no such database/)))) absent.add(name);
  }
  return [...listed.values()];
}
