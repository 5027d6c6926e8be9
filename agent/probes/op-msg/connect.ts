/**
 * Connects to a document database with the OP_MSG protocol. A statement is a command in Extended JSON, and its reply is the only row.
 * The vendor's driver would take the agent far past its limit of memory.
 */
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { type Document, EJSON } from "bson";
import { checkServer, readSecret } from "../kinds/secret.ts";
import { portOf, Refused, type SqlConnection, type SqlServer } from "../kinds/sql-connection.ts";
import { NEEDS_CERTIFICATE, readTlsOptions } from "../kinds/tls.ts";
import { CannotAsk } from "../probe-answer.ts";
import { convertToJson, encodeCommand, readReply } from "./messages.ts";
import { proveWithScram } from "./scram.ts";

type Send = (command: Document) => Promise<Document>;

/** By the server's error code: Unauthorized, AuthenticationFailed, MechanismUnavailable. */
const REMEDIES: ReadonlyMap<unknown, string> = new Map([
  [13, "set a login that may run this command (login, passwordFile)"],
  [18, "check the user, its database and the password"],
  [334, "allow SCRAM-SHA-256 for this user"],
]);
/** The database of users who log in with their client certificate. */
const EXTERNAL = "$external";

export async function connectOpMsg(server: SqlServer, signal: AbortSignal): Promise<SqlConnection> {
  const { address: host, tls } = server.question;
  const port = portOf(server.question);
  const secure = tls?.authority === undefined ? null : await readTlsOptions(tls, host);
  signal.throwIfAborted();
  const target = { host, port, signal };
  const socket: Socket = secure ? connectTls({ ...target, ...secure }) : connect(target);
  // The caller gets this error as well; without a listener it would end the agent.
  socket.setNoDelay().on("error", () => {});
  try {
    await once(socket, secure ? "secureConnect" : "connect");
    const remedy = secure
      ? `if it requires a client certificate, ${NEEDS_CERTIFICATE}`
      : "if it requires TLS, set the CA of its certificate (tlsCa)";
    const send = createSender(socket, remedy);
    await logIn(send, socket, server);
    return {
      socket,
      hasDocuments: true,
      query: async (statement) => [convertToJson(await send(parseCommand(statement)))],
      quoted: (name) => JSON.stringify(name),
      destroy: () => socket.destroy(),
    };
  } catch (error) {
    socket.destroy();
    throw error;
  }
}

/** `remedy`: a server that lacks TLS or a certificate from its client closes the connection without an error. */
function createSender(socket: Socket, remedy: string): Send {
  const chunks = socket[Symbol.asyncIterator]();
  let id = 0;
  return async (command) => {
    id += 1;
    socket.write(encodeCommand(id, { ...command, $db: command.$db ?? "admin" }));
    const reply = await readReply(id, chunks).catch((error: NodeJS.ErrnoException) => {
      const closed = id === 1 && (error.code === "ECONNRESET" || error.code === "EPIPE");
      throw closed ? new Error(`it closed the connection; ${remedy}`) : error;
    });
    // A write that has failed is still `ok`.
    const failure = reply.ok ? (reply.writeErrors?.[0] ?? reply.writeConcernError) : reply;
    if (!failure) return reply;
    const message = String(failure.errmsg ?? "it gave no reason");
    const fix = REMEDIES.get(failure.code);
    throw fix ? new CannotAsk(`${message.slice(0, 150).replace(/\.$/, "")}: ${fix}`) : new Refused(message);
  };
}

function parseCommand(statement: string): Document {
  try {
    return { ...EJSON.parse(statement) };
  } catch (error) {
    throw new Refused(`the command is not JSON: ${(error as Error).message}`);
  }
}

async function logIn(send: Send, socket: Socket, { question, mayServe }: SqlServer): Promise<void> {
  const { user, passwordFile, servedBy, database: $db } = question;
  if ($db === EXTERNAL) return void (await send({ authenticate: 1, mechanism: "MONGODB-X509", $db }));
  if (passwordFile === undefined) return;
  let step: Document = { saslStart: 1, mechanism: "SCRAM-SHA-256", options: { skipEmptyExchange: true } };
  await proveWithScram(user, await readSecret(passwordFile, "password"), async (message) => {
    // Only the second message depends on the password.
    if (step.saslContinue) await checkServer(socket, servedBy, mayServe, "password");
    const { conversationId, payload } = await send({ ...step, payload: Buffer.from(message), $db });
    step = { saslContinue: 1, conversationId };
    return String(payload);
  });
}
