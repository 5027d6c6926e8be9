/** The console's only way to call the controller. Every failure is an ApiError that says what is known and what to do. */
import { signal } from "@preact/signals";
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
  /** The request got no answer, and may have changed something. */
  readonly mayHaveActed?: boolean;
  /** The request was a read that the page repeats by itself. */
  readonly isRetried?: boolean;
}

export class ApiError extends Error {
  readonly problem: Problem;
  constructor(problem: Problem) {
    super(problem.detail);
    this.problem = problem;
  }
}

/** A plan checks every node first; the controller answers within its own limits. */
const ANSWER_WITHIN_S = 90;
const SLOW_MS = 5_000;
const NO_ANSWER = "no-answer";

export const UNKNOWN_OUTCOME =
  "It is not known whether the controller carried out the request. Check the current state before you repeat it.";

/** What a person can do if a request of each kind gets no answer. */
const WITHOUT_ANSWER = {
  read: "This page keeps trying, and runs do not depend on it. To check from a terminal, run muster status.",
  lookup: "Nothing was changed. Try again.",
  plan: "Nothing was changed. Press “Plan again”.",
  login: "Try again.",
  logout: "You may still be logged in. Press “Log out” again.",
  change: UNKNOWN_OUTCOME,
  start:
    "It is not known whether the job has begun. Press the button again: if it has begun, the page opens it and does not start it twice.",
  approval:
    "It is not known whether your request for approval has arrived. Press the button again: if it is already waiting, the page opens it.",
} as const;
type RequestKind = keyof typeof WITHOUT_ANSWER;

/** Replaces the remedies that speak of the API's fields or of flags. */
const REMEDIES: Readonly<Record<string, string>> = {
  "plan-changed": "Nothing was started. Read the new plan, and confirm again.",
  "plan-refused": "Nothing was started.",
  "approval-needed": "Nothing was started. Ask for an approval instead.",
  "not-found": "Check the name in the address.",
};
const AFTER_SESSION = "Log in again in a new tab, then repeat the request here.";

/** How many requests have been waiting for some seconds. */
export const slowRequests = signal(0);
/** Whether the controller has refused this browser's cookie since the last login. */
export const isSessionRefused = signal(false);

export const read = <T>(path: string, signal?: AbortSignal): Promise<T> =>
  call<T>("read", path, { method: "GET", signal: signal ?? null });

/** Reads once, for a button. Unlike after `read`, the page does not promise to try again. */
export const lookUp = <T>(path: string): Promise<T> => call<T>("lookup", path, { method: "GET" });

export const send = <T>(kind: "plan" | "login" | "change", path: string, body: object): Promise<T> =>
  call<T>(kind, path, encodePost(body));

export const endSession = (): Promise<unknown> => call("logout", "/v1/session", { method: "DELETE" });

/** Starts a run or job, or asks for its approval. If the answer is lost, the same request is sent again, which finds what the first began. */
export async function start<T>(kind: "start" | "approval", path: string, body: object, key: string): Promise<T> {
  const init = encodePost(body, { "idempotency-key": key });
  try {
    return await call<T>(kind, path, init);
  } catch (error) {
    if (!isUnanswered(problemOf(error))) throw error;
    // A standby or an ended session refuses the second request without knowing about the first.
    return await call<T>(kind, path, init).catch((second: unknown) => {
      const refusal = problemOf(second);
      throw isTemporary(refusal) && !isUnanswered(refusal) ? error : second;
    });
  }
}

const encodePost = (body: object, headers: Record<string, string> = {}): RequestInit => ({
  method: "POST",
  headers: { "content-type": "application/json", ...headers },
  body: JSON.stringify(body),
});

async function call<T>(kind: RequestKind, path: string, init: RequestInit): Promise<T> {
  const deadline = new AbortController();
  let isSlow = false;
  const timers = [
    setTimeout(() => deadline.abort(), ANSWER_WITHIN_S * 1_000),
    setTimeout(() => {
      isSlow = true;
      slowRequests.value += 1;
    }, SLOW_MS),
  ];
  try {
    const response = await request(kind, path, {
      ...init,
      headers: { accept: "application/json", ...init.headers },
      signal: AbortSignal.any([deadline.signal, ...(init.signal ? [init.signal] : [])]),
    });
    return response.status === 204 ? (null as T) : await readJson<T>(kind, response);
  } catch (error) {
    if (deadline.signal.aborted) throw unanswered(kind, `The controller did not answer within ${ANSWER_WITHIN_S} s.`);
    throw error;
  } finally {
    for (const timer of timers) clearTimeout(timer);
    if (isSlow) slowRequests.value -= 1;
  }
}

/** Returns a good response, whose body is still to be read. It has no deadline, so that a stream can use it. */
export async function request(kind: RequestKind, path: string, init: RequestInit): Promise<Response> {
  const response = await fetch(path, init).catch(() => {
    throw unanswered(kind, "The connection to the controller failed.");
  });
  if (response.ok) return response;
  if (!response.headers.get("content-type")?.includes("problem+json"))
    throw unanswered(kind, `Something other than Muster, such as a proxy, answered with HTTP ${response.status}.`);
  const problem = await readJson<Problem>(kind, response);
  const hasSessionEnded = problem.status === 401 && kind !== "login";
  if (hasSessionEnded) isSessionRefused.value = true;
  throw new ApiError({
    ...problem,
    // The detail names the rules, and repeats the list that the page shows.
    ...(problem.refused?.length && { detail: "The last check before the start has refused the plan." }),
    remedy: hasSessionEnded ? AFTER_SESSION : (REMEDIES[problem.code] ?? problem.remedy),
    isRetried: kind === "read" && isTemporary(problem),
  });
}

async function readJson<T>(kind: RequestKind, response: Response): Promise<T> {
  try {
    return JSON.parse(await response.text(), escapeValue) as T;
  } catch {
    throw unanswered(kind, "The answer was cut off, or did not come from Muster.");
  }
}

export const unanswered = (kind: RequestKind, detail: string): ApiError =>
  new ApiError({
    status: 0,
    title: "No answer",
    detail,
    code: NO_ANSWER,
    remedy: WITHOUT_ANSWER[kind],
    mayHaveActed: kind === "change" || kind === "start" || kind === "approval",
    isRetried: kind === "read",
  });

export const isUnanswered = ({ code }: Problem): boolean => code === NO_ANSWER;

/** Whether the same read may succeed later without anybody changing it. */
export const isTemporary = (problem: Problem): boolean =>
  isUnanswered(problem) || [401, 421, 429, 503].includes(problem.status);

/** Any error that is not an ApiError is a bug in the page, and is shown as one. */
export function problemOf(error: unknown): Problem {
  if (error instanceof ApiError) return error.problem;
  return {
    status: 0,
    title: "Error in this page",
    detail: String(error),
    code: "internal",
    remedy: "Reload the page, and report this bug.",
  };
}

export const encoded = encodeURIComponent;
