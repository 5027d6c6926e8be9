/**
 * Sends JSON to a service outside the fleet. A call has a deadline, follows no redirect, reads little of the answer, and never puts a URL
 * or another secret into an error.
 */
import { readFileSync } from "node:fs";
import type { Login } from "../../../shared/config/notifications.ts";
import { MusterError } from "../../../shared/errors.ts";
import { LIMITS } from "../../../shared/limits.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import { escapeValue } from "../../../shared/text.ts";

/** Services answer within a second, and are asked again later. */
const ANSWER_WITHIN_MS = 10_000;
/** How much of a service's answer an error quotes: enough to see what is wrong with the request. */
const SHOWN_CHARACTERS = 200;
/** A wrong Retry-After must not silence a pager for days. */
const LONGEST_RETRY_AFTER_MS = 3_600_000;

/** The service answered with an error. */
export class RefusedError extends MusterError {
  /** How long the service asks callers to wait; 0 if it does not say. */
  readonly retryAfterMs: number;
  /** Whether the service would refuse any other request too. */
  readonly isOverloaded: boolean;
  readonly httpStatus: number;

  constructor(message: string, { status, headers }: Response) {
    super("not-delivered", message);
    this.httpStatus = status;
    this.isOverloaded = status === 429 || status === 503;
    const after = headers.get("retry-after") ?? "";
    // Retry-After gives seconds or a date. A date is compared with the service's own clock.
    const ms = /^[\d.]+$/.test(after)
      ? Number(after) * 1000
      : Date.parse(after) - (Date.parse(headers.get("date") ?? "") || Date.now());
    this.retryAfterMs = ms > 0 ? Math.min(ms, LONGEST_RETRY_AFTER_MS) : 0;
  }
}

export interface OutsideRequest {
  readonly url: string;
  /** Default: POST. */
  readonly method?: "POST" | "GET" | "DELETE";
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: unknown;
  /** Values that are masked in an error if the service repeats them in its answer. */
  readonly secrets?: readonly string[];
  /** If set, the whole answer is needed, and may have up to this many bytes. By default only its beginning is read. */
  readonly answerBytes?: number;
  readonly signal?: AbortSignal | undefined;
}

/** Sends the request and returns the answer's text. Throws MusterError("not-delivered") unless the service took the request. */
export async function callOutside(request: OutsideRequest): Promise<string> {
  const { url, method = "POST", headers = {}, body, secrets = [], answerBytes, signal } = request;
  const { host, username, password } = new URL(url);
  if (username || password)
    throw new MusterError("not-delivered", `the URL of ${host} has a login, which is never sent: take it out`);
  const deadline = AbortSignal.timeout(ANSWER_WITHIN_MS);
  try {
    const answer = await fetch(url, {
      method,
      headers: { ...(body === undefined ? {} : { "content-type": "application/json" }), ...headers },
      ...(body === undefined ? {} : { body: JSON.stringify(body, escapeValue) }),
      redirect: "manual",
      signal: signal ? AbortSignal.any([signal, deadline]) : deadline,
    });
    const text = await readSome(answer, answerBytes ?? LIMITS.answerBytes);
    if (answerBytes !== undefined && Buffer.byteLength(text) > answerBytes)
      throw new MusterError("not-delivered", `${host} answers with more than ${answerBytes} bytes`);
    if (answer.ok) return text;
    const says = hidden(sanitize(text), [url, ...secrets]).slice(0, SHOWN_CHARACTERS);
    throw new RefusedError(`${host} answers ${answer.status}${says === "" ? "" : `: ${says}`}`, answer);
  } catch (error) {
    if (error instanceof MusterError) throw error;
    if (deadline.aborted)
      throw new MusterError("not-delivered", `${host} does not answer within ${ANSWER_WITHIN_MS / 1000} s`);
    throw new MusterError("not-delivered", `${host} cannot be reached: ${reasonOf(error)}`);
  }
}

/** Reads the body of an answer, and stops once it has more than `maxBytes`. */
async function readSome({ body }: Response, maxBytes: number): Promise<string> {
  const parts: Uint8Array[] = [];
  let bytes = 0;
  for await (const part of body ?? []) {
    parts.push(part);
    bytes += part.length;
    if (bytes > maxBytes) break;
  }
  return Buffer.concat(parts).toString("utf8");
}

/** Only the error's code is used, because Node's messages may contain the whole URL. */
function reasonOf(error: unknown): string {
  const { code, cause } = error as { readonly code?: unknown; readonly cause?: unknown };
  if (typeof code === "string") return code;
  return cause ? reasonOf(cause) : "no connection";
}

const hidden = (text: string, secrets: readonly string[]) =>
  secrets.reduce((shown, secret) => (secret === "" ? shown : shown.replaceAll(secret, "***")), text);

/** The part of a request that logs in, if a login is configured. Throws like `readSecret`. */
export function readLogin({ tokenFile, user, passwordFile }: Login): Pick<OutsideRequest, "headers" | "secrets"> {
  if (tokenFile !== undefined) {
    const token = readSecret(tokenFile);
    return { headers: { authorization: `Bearer ${token}` }, secrets: [token] };
  }
  if (passwordFile === undefined) return {};
  const password = readSecret(passwordFile);
  const encoded = Buffer.from(`${user}:${password}`).toString("base64");
  return { headers: { authorization: `Basic ${encoded}` }, secrets: [encoded, password] };
}

/**
 * Reads a secret from its file. Call it at each use, so that a new secret needs no restart. Throws MusterError("not-delivered") that names
 * the file.
 */
export function readSecret(file: string): string {
  try {
    const secret = readFileSync(file, "utf8").trim();
    if (secret !== "") return secret;
  } catch {
    throw new MusterError("not-delivered", `${file} cannot be read`);
  }
  throw new MusterError("not-delivered", `${file} is empty`);
}
