/** Calls of the HTTP API. Every error is an ApiError that can be shown as it is. */
import { escapeValue } from "../../../shared/text.ts";
import type { Refusal } from "../messages.ts";

/** A problem document (RFC 9457) with Muster's additions. */
export interface Problem {
  readonly status: number;
  readonly title: string;
  readonly detail: string;
  readonly code: string;
  readonly remedy: string;
  readonly refused?: readonly Refusal[];
  /** Address of the leading controller, if another one answered. */
  readonly leader?: string;
}

export class ApiError extends Error {
  readonly problem: Problem;
  constructor(problem: Problem) {
    super(problem.detail);
    this.problem = problem;
  }
}

/** A plan checks every node first; the controller answers within its own limits. */
const ANSWER_WITHIN_MS = 90_000;

export const read = <T>(path: string, signal?: AbortSignal): Promise<T> => call<T>("GET", path, undefined, {}, signal);

export const send = <T>(path: string, body: object, headers: Record<string, string> = {}): Promise<T> =>
  call<T>("POST", path, body, headers);

async function call<T>(
  method: string,
  path: string,
  body: object | undefined,
  headers: Record<string, string>,
  signal?: AbortSignal,
): Promise<T> {
  const late = AbortSignal.timeout(ANSWER_WITHIN_MS);
  const response = await request(path, {
    method,
    headers: { accept: "application/json", ...(body ? { "content-type": "application/json" } : {}), ...headers },
    body: body ? JSON.stringify(body) : null,
    signal: signal ? AbortSignal.any([signal, late]) : late,
  });
  return JSON.parse(await response.text(), escapeValue) as T;
}

/** Rejects with an ApiError unless the answer is good. */
export async function request(path: string, init: RequestInit): Promise<Response> {
  let response: Response;
  try {
    response = await fetch(path, init);
  } catch (error) {
    if (init.signal?.aborted) throw error;
    throw new ApiError(unavailable("The controller does not answer."));
  }
  if (response.ok) return response;
  const type = response.headers.get("content-type") ?? "";
  if (!type.includes("json"))
    throw new ApiError({ ...unavailable("The response did not come from Muster."), status: response.status });
  throw new ApiError(JSON.parse(await response.text(), escapeValue) as Problem);
}

const unavailable = (detail: string): Problem => ({
  status: 0,
  title: "Not available now",
  detail,
  code: "controller-away",
  remedy: "Runs continue without this page. It reconnects automatically; in a terminal: muster status",
});

export const encoded = encodeURIComponent;
