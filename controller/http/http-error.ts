/** What only HTTP can say: an error of the catalogue with a status of its own. */
import { type ErrorCode, MusterError } from "../../shared/errors.ts";
import type { RefusalInput } from "../../shared/wire/generated/muster/controller/v1/Refusal.ts";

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
