/** Sends a request to the leading controller, and repeats it after a takeover only where that cannot do anything twice. */
import { setTimeout as sleep } from "node:timers/promises";
import { checkServerIdentity, type PeerCertificate } from "node:tls";
import { Agent, fetch } from "undici";
import type { Problem } from "../generated/api.js";

export interface ControllersOptions {
  /** The address of each controller, such as https://db-admin:7411. */
  readonly controllers: readonly string[];
  /** From `muster token add`, or a JWT of the provider. A function is asked before each request. */
  readonly token?: string | (() => string | Promise<string>) | undefined;
  /** PEM of the authority of the controllers' certificates. Default: the public authorities. */
  readonly ca?: string | undefined;
  /** PEM of a client certificate and its key, in place of a token. */
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  /** How long a request waits for a leader. Default: two minutes. */
  readonly leaderWithinMs?: number | undefined;
}

export class MusterApiError extends Error {
  /** The controller's code, or `no-leader`, or `answer-lost` if a request may or may not have been carried out. */
  readonly code: string;
  /** The controller's answer, with the remedy and the rules that have refused a plan. */
  readonly problem: Problem | undefined;

  constructor(code: string, message: string, problem?: Problem) {
    super(message);
    this.name = "MusterApiError";
    this.code = code;
    this.problem = problem;
  }
}

const LEADER_WITHIN_MS = 120_000;
const ASK_LEADER_MS = 3_000;
const AGAIN_MS = 500;
/** A plan probes every node, and a probe may take minutes. */
const CHANGE_WITHIN_MS = 30 * 60_000;
const READ_WITHIN_MS = 60_000;
/** Another controller leads. */
const MISDIRECTED = 421;
/** A controller that has lost NATS, or a proxy without one. */
const UNAVAILABLE = [502, 503, 504];

export class Controllers {
  readonly #options: ControllersOptions;
  readonly #dispatcher: Agent;

  constructor(options: ControllersOptions) {
    const { ca, cert, key } = options;
    // A controller's own certificate says what it is, under whichever name or address it is called.
    const checkController = (host: string, certificate: PeerCertificate): Error | undefined =>
      /(^|, )URI:muster:\/\/[^/,]+\/controller\//.test(certificate.subjectaltname ?? "")
        ? undefined
        : checkServerIdentity(host, certificate);
    const connect = { ...(ca && { ca, checkServerIdentity: checkController }), ...(cert && key && { cert, key }) };
    this.#options = options;
    this.#dispatcher = new Agent({ connect, headersTimeout: CHANGE_WITHIN_MS, allowH2: false });
  }

  async findLeader(untilMs: number = this.#findDeadline(), signal?: AbortSignal): Promise<string> {
    const ask = async (controller: string): Promise<string> => {
      const url = controller.replace(/\/$/, "");
      const options = { dispatcher: this.#dispatcher, signal: AbortSignal.timeout(ASK_LEADER_MS) };
      const answer = await fetch(`${url}/leader`, options).catch((error: unknown) => {
        throw new Error(`${url}: ${describeFailure(error)}`);
      });
      await answer.body?.cancel();
      if (!answer.ok) throw new Error(`${url} does not lead`);
      return url;
    };
    for (;;) {
      try {
        return await Promise.any(this.#options.controllers.map(ask));
      } catch (error) {
        const reasons = (error as AggregateError).errors.map(({ message }: Error) => message).join("; ");
        if (Date.now() >= untilMs) throw new MusterApiError("no-leader", `no controller leads: ${reasons}`);
      }
      await sleep(AGAIN_MS, undefined, { signal });
    }
  }

  async send(path: string, init: RequestInit = {}): Promise<Response> {
    const headers = new Headers(init.headers);
    const { method = "GET", signal: given } = init;
    const signal = given ?? undefined;
    const isRepeatable = method === "GET" || headers.has("idempotency-key") || path.endsWith("/plans");
    let untilMs: number | undefined;
    for (;;) {
      const leader = await this.findLeader(untilMs, signal);
      const { token } = this.#options;
      if (token) headers.set("authorization", `Bearer ${typeof token === "string" ? token : await token()}`);
      const answer = await this.#sendOnce(leader + path, { ...init, headers: [...headers] }).catch(describeFailure);
      signal?.throwIfAborted();
      if (typeof answer !== "string" && answer.ok) return answer;
      const status = typeof answer === "string" ? undefined : answer.status;
      const mayRepeat = status === MISDIRECTED || (isRepeatable && (!status || UNAVAILABLE.includes(status)));
      untilMs ??= this.#findDeadline();
      if (!mayRepeat || Date.now() >= untilMs) throw await explain(answer, `${method} ${leader}${path}`);
      await sleep(AGAIN_MS, undefined, { signal });
    }
  }

  #findDeadline(): number {
    return Date.now() + (this.#options.leaderWithinMs ?? LEADER_WITHIN_MS);
  }

  /** Reads all of the answer, so that a connection that breaks halfway counts as a lost answer. Only a stream of events stays open. */
  async #sendOnce(url: string, init: RequestInit): Promise<Response> {
    const isStream = new URL(url).pathname.endsWith("/events");
    const late = isStream ? [] : [AbortSignal.timeout(init.method === "GET" ? READ_WITHIN_MS : CHANGE_WITHIN_MS)];
    const signal = AbortSignal.any([...late, ...(init.signal ? [init.signal] : [])]);
    const answer = await fetch(url, { ...(init as object), signal, redirect: "manual", dispatcher: this.#dispatcher });
    const body = isStream ? (answer.body as ReadableStream) : await answer.arrayBuffer();
    return new Response(body, { status: answer.status, headers: [...answer.headers] });
  }
}

const describeFailure = (error: unknown): string =>
  error instanceof Error && error.cause ? describeFailure(error.cause) : String((error as Error).message ?? error);

async function explain(answer: Response | string, request: string): Promise<MusterApiError> {
  if (typeof answer === "string") return new MusterApiError("answer-lost", `${request} got no answer: ${answer}`);
  if (!answer.headers.get("content-type")?.includes("problem+json"))
    return new MusterApiError("answer-lost", `${request} got the status ${answer.status}, and not from Muster`);
  const problem = (await answer.json()) as Problem;
  return new MusterApiError(problem.code, `${problem.detail.replace(/\.$/, "")}. ${problem.remedy}`, problem);
}
