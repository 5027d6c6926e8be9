/** One connection to NUT's upsd. Closing it ends the login, which may cut the power, so an error answer never closes it. */
import { once } from "node:events";
import { connect, isIP, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { parseUpsServer, type UpsConfig } from "../../../../shared/config/ups.ts";
import { readText } from "../../../../shared/document/read-text.ts";
import { LIMITS } from "../../../../shared/limits.ts";
import { describeError } from "../../../../shared/text.ts";
import type { UpsReading } from "../../../store/ups-state.ts";
import type { UpsAnswer, UpsPort } from "../../engine/services.ts";
import { parseError, parseReading, parseVariable, quoteWord } from "./nut-protocol.ts";

/** The deadline of one whole poll. upsd answers from memory, and NUT's own client upsmon waits equally long. */
const POLL_WITHIN_MS = 10_000;

const REMEDIES: Readonly<Record<string, string>> = {
  "ACCESS-DENIED":
    "check ups.user and ups.passwordFile, and that upsd.users gives this user `upsmon secondary` (before NUT 2.8: `upsmon slave`)",
  "UNKNOWN-UPS": "compare ups.name with ups.conf",
  "DATA-STALE": "the driver has lost the UPS: check its cable",
  "DRIVER-NOT-CONNECTED": "start NUT's driver",
  "FEATURE-NOT-CONFIGURED": "give upsd a certificate in upsd.conf",
  "FEATURE-NOT-SUPPORTED": "this upsd was built without TLS",
};

/** An error after which the connection is still usable. */
class Refusal extends Error {}

export class NutClient implements UpsPort {
  readonly #config: UpsConfig;
  readonly #withinMs: number;
  #socket: Socket | null = null;
  #loggedIn = false;
  #deadline = AbortSignal.abort();

  constructor(config: UpsConfig, withinMs = POLL_WITHIN_MS) {
    this.#config = config;
    this.#withinMs = withinMs;
  }

  async poll(logIn: boolean): Promise<UpsAnswer> {
    this.#deadline = AbortSignal.timeout(this.#withinMs);
    let reading: UpsReading | null = null;
    let problem = "";
    const noteRefusal = (error: unknown) => {
      if (!(error instanceof Refusal)) throw error;
      problem = error.message;
      return null;
    };
    try {
      const logsOut = this.#loggedIn && !logIn;
      if (logsOut) await this.#ask("LOGOUT").catch(() => undefined);
      if (logsOut || !this.#socket?.writable) await this.#connect();
      if (logIn && !this.#loggedIn) await this.#logIn().catch(noteRefusal);
      reading = await this.#read().catch(noteRefusal);
      // upsd accepts only one password per connection, so another attempt to log in needs a new one.
      if (logIn && !this.#loggedIn) this.close();
    } catch (error) {
      this.close();
      const { code = "no connection" } = error as NodeJS.ErrnoException;
      problem = this.#deadline.aborted ? "upsd does not answer in time" : describeError(error) || code;
    }
    return { reading, loggedIn: this.#loggedIn, problem };
  }

  close(): void {
    this.#socket?.destroy();
    this.#socket = null;
    this.#loggedIn = false;
  }

  async #connect(): Promise<void> {
    this.close();
    const { server, tls } = this.#config;
    const { host, port } = parseUpsServer(server);
    const socket = await this.#open(connect({ host, port, noDelay: true }), "connect");
    if (!tls) return;
    const trust = tls === true ? {} : { ca: readText(tls.ca) };
    await this.#command("STARTTLS");
    await this.#open(connectTls({ socket, host, ...(!isIP(host) && { servername: host }), ...trust }), "secureConnect");
  }

  async #open(socket: Socket, event: string): Promise<Socket> {
    // An error between two polls shows at the next one.
    this.#socket = socket.on("error", () => undefined);
    await once(socket, event, { signal: this.#deadline });
    return socket;
  }

  async #logIn(): Promise<void> {
    const { name, user, passwordFile } = this.#config;
    const password = readPassword(passwordFile);
    await this.#command(`USERNAME ${quoteWord(user)}`);
    await this.#command(`PASSWORD ${quoteWord(password)}`);
    await this.#command(`LOGIN ${name}`);
    this.#loggedIn = true;
  }

  async #read(): Promise<UpsReading> {
    const status = (await this.#get("ups.status")) ?? "";
    const reading = parseReading(status, await this.#get("battery.runtime"), await this.#get("battery.charge"));
    if (!reading) throw new Refusal("ups.status has neither OL nor OB; check it with upsc");
    return reading;
  }

  async #get(variable: string): Promise<string | null> {
    const line = await this.#ask(`GET VAR ${this.#config.name} ${variable}`);
    if (parseError(line) === "VAR-NOT-SUPPORTED") return null;
    return parseVariable(line, this.#config.name, variable) ?? rejectAnswer(line);
  }

  async #command(request: string): Promise<void> {
    const line = await this.#ask(request);
    if (!/^OK(?: |$)/.test(line)) rejectAnswer(line);
  }

  /** Sends a request and returns its answer, which is always exactly one line. */
  async #ask(request: string): Promise<string> {
    const socket = this.#socket;
    if (socket?.readableLength) rejectAnswer("");
    socket?.write(`${request}\n`);
    let text = "";
    while (!text.includes("\n") && text.length <= LIMITS.upsLineBytes) {
      if (!socket?.readable) throw new Error("upsd closed the connection");
      const chunk: Buffer | null = socket.read();
      if (chunk) text += chunk.toString("latin1");
      else await this.#awaitData(socket);
    }
    if (text.length > LIMITS.upsLineBytes || text.indexOf("\n") < text.length - 1) rejectAnswer("");
    return text.trimEnd();
  }

  async #awaitData(socket: Socket): Promise<void> {
    const done = new AbortController();
    try {
      await Promise.race([
        once(socket, "readable", { signal: this.#deadline }),
        once(socket, "close", { signal: done.signal }),
      ]);
    } finally {
      done.abort();
    }
  }
}

/** Throws for an unexpected answer. Never quotes the line: a server that echoes would put the password into the status. */
function rejectAnswer(line: string): never {
  const code = parseError(line);
  if (code === null) throw new Error("the answer is not NUT's protocol; check ups.server");
  throw new Refusal(`upsd answers ${code}; ${REMEDIES[code] ?? "see its log"}`);
}

function readPassword(file: string): string {
  try {
    const password = readText(file, LIMITS.upsLineBytes).trim();
    if (/^[^\r\n\0]+$/.test(password)) return password;
  } catch (error) {
    throw new Refusal(`ups.passwordFile: ${describeError(error)}`);
  }
  throw new Refusal(`${file} must contain only the password, on one line`);
}
