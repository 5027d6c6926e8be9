/**
 * The http probe: one GET. A refused connection is a result (nothing listens); a timeout is unknown.
 */

import type { IncomingMessage } from "node:http";
import type { RequestOptions } from "node:https";
import type { ConnectionOptions, TLSSocket } from "node:tls";
import type { HttpRequest } from "../../../shared/definition/schema/probe-schema.ts";
import { formatDuration } from "../../../shared/duration-text.ts";
import { LIMITS } from "../../../shared/limits.ts";
import type { httpResult } from "../../../shared/results/kind-results.ts";
import type { Result } from "../../../shared/results/result.ts";
import type { Failure } from "../../../shared/state/failure-code.ts";
import { beginsLikeJson, type HttpBody, httpBody } from "../../../shared/state/http-body.ts";
import { describeError } from "../../../shared/text.ts";
import { CannotAsk, cannotAsk, noAnswer, type ProbeAnswer, seen, unknown } from "../probe-answer.ts";
import { readSecret } from "./secret.ts";
import { explainTlsFailure, NEEDS_CERTIFICATE, readTlsOptions } from "./tls.ts";

type HttpValue = Result<typeof httpResult>;

/** `expectsAccess`: a status that refuses the request is unknown instead of a value. */
export async function httpProbe(
  request: HttpRequest,
  withinMs: number,
  signal: AbortSignal,
  expectsAccess = false,
): Promise<ProbeAnswer> {
  const { url } = request;
  // AbortSignal.timeout would keep each request of a watch in memory until its deadline.
  const late = new AbortController();
  using _timer = setTimeout(() => late.abort(), withinMs);
  const deadline = AbortSignal.any([signal, late.signal]);
  try {
    const response = await ask(request, deadline);
    const answer = httpBody(await beginning(response));
    const refusal = explainRefusal(response.statusCode, answer.body ?? "", expectsAccess);
    if (refusal !== null) return { yields: cannotAsk(`${url}: ${refusal.reason}`, refusal.code) };
    return {
      yields: seen({
        status: response.statusCode ?? null,
        ...selectKeys(answer, request.keys),
        reachable: "yes",
      } satisfies HttpValue),
    };
  } catch (error) {
    if (deadline.aborted)
      return { yields: unknown(`no answer from ${url} within ${formatDuration(withinMs)}`, "timeout") };
    const code = (error as NodeJS.ErrnoException).code;
    if (code === "ECONNREFUSED")
      return { yields: seen({ status: null, ...httpBody(""), reachable: "refused" } satisfies HttpValue) };
    const cause = explainTlsFailure(error);
    if (cause !== null) return { yields: cannotAsk(`${url}: ${cause.reason}`, cause.code) };
    // A server that is starting or stopping does this too.
    if (code === "ECONNRESET" || code === "EPIPE" || code === "HPE_INVALID_CONSTANT") {
      const remedy = isHttps(url)
        ? `check that it speaks TLS, and ${NEEDS_CERTIFICATE}`
        : `it may require TLS: ${NEEDS_HTTPS}`;
      return { yields: unknown(`${url}: no HTTP answer (${code}). If that lasts, ${remedy}`, "connection-closed") };
    }
    return { yields: noAnswer(error, `${url}: ${code ?? describeError(error)}`) };
  }
}

function selectKeys(answer: HttpBody, keys: HttpRequest["keys"]): HttpBody {
  if (keys === undefined) return answer;
  const { json } = answer;
  if (typeof json !== "object" || json === null || Array.isArray(json)) return { json: null };
  return { json: pickKeys(json, keys) };
}

function pickKeys(json: object, keys: readonly string[]): object {
  const picked = Object.entries(json).flatMap(([key, value]) => {
    if (keys.includes(key)) return [[key, value]];
    const inner = keys.filter((path) => path.startsWith(`${key}.`)).map((path) => path.slice(key.length + 1));
    return inner.length > 0 && typeof value === "object" && value !== null ? [[key, pickKeys(value, inner)]] : [];
  });
  return Object.fromEntries(picked);
}

const NEEDS_HTTPS = "use https (scheme) with the CA of its certificate (tlsCa)";
const isHttps = (url: string): boolean => url.startsWith("https:");
const hostOf = (url: URL): string => url.hostname.replace(/^\[(.*)\]$/, "$1");

/** The bodies are those of Go, nginx, Apache and Tomcat. */
function explainRefusal(status: number | undefined, body: string, expectsAccess: boolean): Failure | null {
  if (status === 400 && /to (an )?HTTPS (server|port)|SSL-enabled server|requires TLS/i.test(body))
    return { code: "tls-required", reason: `it requires TLS: ${NEEDS_HTTPS}` };
  if (status === 400 && /SSL certificate/i.test(body))
    return { code: "tls-client", reason: `it requires a valid client certificate: ${NEEDS_CERTIFICATE}` };
  if (!expectsAccess) return null;
  if (status === 401)
    return {
      code: "login-refused",
      reason: "it requires a valid login (HTTP 401): check the user and the file of its password or token",
    };
  if (status === 403)
    return {
      code: "access-denied",
      reason: `it denies access (HTTP 403): allow this user and address there, or ${NEEDS_CERTIFICATE}`,
    };
  return null;
}

async function ask(request: HttpRequest, signal: AbortSignal): Promise<IncomingMessage> {
  const { url, passwordFile, tokenFile } = request;
  const tls = isHttps(url) ? await readTlsOptions(request, hostOf(new URL(url))) : {};
  if ((passwordFile ?? tokenFile) === undefined) return await get(url, { ...tls, agent: false }, signal);
  if (!isHttps(url)) throw new CannotAsk(`a secret is never sent in clear text: ${NEEDS_HTTPS}`, "tls-required");
  const authorization = await authorizationOf(request);
  const socket = await provenServer(new URL(url), tls, signal);
  return await get(url, { createConnection: () => socket, headers: { authorization } }, signal);
}

/** Resolves once the server has shown a certificate that is trusted. Nothing has been sent to it before. */
async function provenServer(url: URL, options: ConnectionOptions, signal: AbortSignal): Promise<TLSSocket> {
  const { connect } = process.getBuiltinModule("node:tls");
  const socket = connect({ host: hostOf(url), port: Number(url.port || 443), ...options });
  const abandon = () => socket.destroy(new Error("no answer in time"));
  signal.addEventListener("abort", abandon, { once: true });
  if (signal.aborted) abandon();
  await new Promise<void>((resolve, reject) => {
    socket.once("secureConnect", resolve).once("error", reject);
  });
  return socket;
}

async function authorizationOf({ user, passwordFile, tokenFile }: HttpRequest): Promise<string> {
  if (tokenFile !== undefined) return `Bearer ${await readSecret(tokenFile, "token")}`;
  if (user === undefined) throw new CannotAsk("a password file is set, and no user: set both");
  const password = await readSecret(passwordFile ?? "", "password");
  return `Basic ${Buffer.from(`${user}:${password}`).toString("base64")}`;
}

function get(url: string, options: RequestOptions, signal: AbortSignal): Promise<IncomingMessage> {
  const headers = { "user-agent": "muster-agent", connection: "close", ...options.headers };
  return new Promise((resolve, reject) => {
    // An import of these modules would also load the browser-like client behind `fetch`, with 5 MB.
    const { get: request } = process.getBuiltinModule(isHttps(url) ? "node:https" : "node:http");
    // Each request has a connection of its own, which is closed. Redirects are reported, not followed.
    request(url, { ...options, signal, headers }, resolve).on("error", reject);
  });
}

/** One byte over the limit shows that the body is longer. */
async function beginning(response: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  let size = 0;
  let max = LIMITS.bodyBytes + 1;
  // Leaving the loop destroys the response and with it the connection.
  for await (const chunk of response as AsyncIterable<Buffer>) {
    chunks.push(chunk);
    size += chunk.length;
    if (max === LIMITS.bodyBytes + 1 && size >= max && beginsLikeJson(text(chunks, max))) max = LIMITS.jsonBytes + 1;
    if (size >= max) break;
  }
  return text(chunks, max);
}

const text = (chunks: readonly Buffer[], max: number) => Buffer.concat(chunks).subarray(0, max).toString("utf8");
