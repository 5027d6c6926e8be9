/** Why a probe has no value, for decisions. The reason beside it is for people. A released code never changes its meaning. */

export const FAILURE_CODES = [
  "tls-required",
  "tls-ca",
  "tls-name",
  "tls-client",
  "tls-other",
  "connection-closed",
  "login-required",
  "login-refused",
  "access-denied",
  "secret-missing",
  "program-missing",
  "timeout",
  "not-asked",
  "not-run-yet",
  "still-running",
  "other",
] as const;

export type FailureCode = (typeof FAILURE_CODES)[number];

export interface Failure {
  readonly reason: string;
  readonly code?: FailureCode | undefined;
}

/** A newer agent may send a code that this version does not know. */
export const isFailureCode = (text: string): text is FailureCode => FAILURE_CODES.some((code) => code === text);

/** Ends a probe with a code. The field is not called `code`, which is the system's or a driver's. */
export class ProbeError extends Error {
  readonly failureCode: FailureCode | undefined;

  constructor(message: string, failureCode?: FailureCode) {
    super(message);
    this.failureCode = failureCode;
  }
}

export const findFailureCode = (error: unknown): FailureCode | undefined =>
  error instanceof ProbeError ? error.failureCode : undefined;
