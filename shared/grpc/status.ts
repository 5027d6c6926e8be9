/**
 * Encodes an error of the catalogue for gRPC: its status and message, with its code as metadata.
 */
import { Metadata, type ServiceError, status } from "@grpc/grpc-js";
import { InputError, MusterError, NotLeaderError, type Problem } from "../errors.ts";
import { LIMITS } from "../limits.ts";
import { describeError } from "../text.ts";

/** Metadata key of the error code. */
export const CODE_KEY = "muster-code";
/** Metadata key of the remedy, for callers without the catalogue. */
const REMEDY_KEY = "muster-remedy";
/** Metadata key of the leading controller's address, if a standby rejected the call. */
export const LEADER_KEY = "muster-leader";
/** Metadata key of an InputError's problems, as JSON. */
export const PROBLEMS_KEY = "muster-problems-bin";
/** HTTP/2 peers limit headers (commonly to 16 KiB in total): longer lists of problems are sent only in the message. */
const MAX_PROBLEM_BYTES = 4096;

/** What gRPC sends, and the error itself for callers in this process. */
export type HandlerError = Pick<ServiceError, "code" | "details" | "metadata"> & { readonly cause: unknown };

/** Converts anything that a handler throws. Errors outside the catalogue become `internal`, without their stack. */
export function toServiceError(error: unknown): HandlerError {
  const metadata = new Metadata();
  if (!(error instanceof MusterError)) {
    metadata.set(CODE_KEY, "internal");
    return {
      code: status.INTERNAL,
      details: describeError(error).slice(0, LIMITS.reasonCharacters),
      metadata,
      cause: error,
    };
  }
  metadata.set(CODE_KEY, error.code);
  metadata.set(REMEDY_KEY, error.remedy);
  if (error instanceof NotLeaderError && error.leader !== null) metadata.set(LEADER_KEY, error.leader);
  if (error instanceof InputError) {
    const problems = Buffer.from(JSON.stringify(fitProblems(error.problems)));
    if (problems.length <= MAX_PROBLEM_BYTES) metadata.set(PROBLEMS_KEY, problems);
  }
  return { code: error.status, details: error.message.slice(0, LIMITS.reasonCharacters), metadata, cause: error };
}

/** As many as the metadata has room for, and a last one that counts the rest. */
function fitProblems(problems: readonly Problem[]): readonly Problem[] {
  let fitted = problems;
  for (const [kept, { file, line }] of [...problems.slice(0, LIMITS.problems).entries()].slice(1).reverse()) {
    if (Buffer.byteLength(JSON.stringify(fitted)) <= MAX_PROBLEM_BYTES) break;
    const message = `the list ends here, after ${kept} of ${problems.length} errors`;
    fitted = [...problems.slice(0, kept), { file, line, message, fix: "correct these, and try again" }];
  }
  return fitted;
}

const ADDRESSES_KEY = "muster-addresses-bin";

export function encodeAddresses(addresses: readonly string[]): Metadata {
  const metadata = new Metadata();
  metadata.set(ADDRESSES_KEY, Buffer.from(addresses.join("\n")));
  return metadata;
}

export const decodeAddresses = (metadata: Metadata): string[] =>
  metadata.get(ADDRESSES_KEY)[0]?.toString().split("\n") ?? [];
