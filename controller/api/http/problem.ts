/** An error as application/problem+json (RFC 9457), with Muster's own code and remedy. Pure. */
import { status } from "@grpc/grpc-js";
import { type ErrorCode, InputError, MusterError, type Problem } from "../../../shared/errors.ts";
import { LIMITS } from "../../../shared/limits.ts";
import type { RefusalInput } from "../../../shared/wire/generated/muster/controller/v1/Refusal.ts";

export interface ProblemDocument {
  readonly type: string;
  readonly title: string;
  readonly status: number;
  readonly detail: string;
  /** As in every other answer of Muster; stable. */
  readonly code: string;
  readonly remedy: string;
  readonly problems?: readonly Problem[];
  readonly refused?: readonly RefusalInput[];
  /** The leading controller, which takes the same request. */
  readonly leader?: string;
}

const HTTP_STATUS: Readonly<Record<number, number>> = {
  [status.INVALID_ARGUMENT]: 400,
  [status.UNAUTHENTICATED]: 401,
  [status.PERMISSION_DENIED]: 403,
  [status.NOT_FOUND]: 404,
  [status.FAILED_PRECONDITION]: 409,
  [status.ABORTED]: 409,
  [status.OUT_OF_RANGE]: 410,
  [status.RESOURCE_EXHAUSTED]: 429,
  [status.UNAVAILABLE]: 503,
};

const TITLES: Readonly<Record<number, string>> = {
  400: "Bad request",
  401: "Not logged in",
  403: "Not allowed",
  404: "Not found",
  405: "Method not allowed",
  408: "Too slow",
  409: "Not possible now",
  410: "Gone",
  412: "Changed meanwhile",
  413: "Too long",
  415: "Wrong content type",
  421: "Another controller leads",
  429: "Too many",
  431: "Too long",
  503: "Not available now",
};

/** Where the catalogue's remedy speaks of commands and flags. */
const REMEDIES: Partial<Record<ErrorCode, string>> = {
  "not-found": "Check the name: /v1/clusters, /v1/hosts, /v1/products, /v1/runs.",
  "plan-changed": "Make the plan again, review it, and pass its id as `plan`.",
  "plan-refused":
    "Each refusal says when it passes. To override one, add its RULE or RULE:NODE to `options.overrides`.",
  "approval-needed": "Ask for a second person's approval with POST /v1/approvals.",
};

/** `leader`: the address of the leader's HTTP API, if known. An error outside the catalogue keeps its message: it may name a file or a secret. */
export function problemOf(error: unknown, leader: string | null): ProblemDocument {
  const known = error instanceof MusterError ? error : new MusterError("internal", "the controller's log says more");
  const http = httpStatusOf(known);
  const problems = known instanceof InputError ? known.problems.slice(0, LIMITS.problems).map(cutProblem) : null;
  return {
    type: `urn:muster:${known.code}`,
    title: TITLES[http] ?? "Error",
    status: http,
    detail: cut(problems?.map(({ message }) => message).join("; ") ?? known.message),
    code: known.code,
    remedy: REMEDIES[known.code] ?? known.remedy,
    ...(problems && { problems }),
    ...(known instanceof PlanRefusedError ? { refused: known.refused } : {}),
    ...(http === 421 && leader !== null ? { leader } : {}),
  };
}

const cut = (text: string): string =>
  text.length > LIMITS.reasonCharacters ? `${text.slice(0, LIMITS.reasonCharacters).toWellFormed()}...` : text;

const cutProblem = (problem: Problem): Problem => ({
  ...problem,
  message: cut(problem.message),
  fix: cut(problem.fix),
});

function httpStatusOf(error: MusterError): number {
  if (error instanceof HttpError) return error.httpStatus;
  if (error.code === "version-differs") return 412;
  return error.code === "not-leader" ? 421 : (HTTP_STATUS[error.status] ?? 500);
}

/** What only HTTP can say: an error of the catalogue with a status of its own. */
export class HttpError extends MusterError {
  readonly httpStatus: number;
  readonly headers: Readonly<Record<string, string>>;
  constructor(httpStatus: number, code: ErrorCode, message: string, headers: Readonly<Record<string, string>> = {}) {
    super(code, message);
    this.name = "HttpError";
    this.httpStatus = httpStatus;
    this.headers = headers;
  }
}

/** Over HTTP a refused plan is an error of the request that should have run it. */
export class PlanRefusedError extends MusterError {
  readonly refused: readonly RefusalInput[];
  constructor(refused: readonly RefusalInput[]) {
    super("plan-refused", refused.map(({ rule, message }) => `${rule}: ${message}`).join("; "));
    this.name = "PlanRefusedError";
    this.refused = refused;
  }
}
