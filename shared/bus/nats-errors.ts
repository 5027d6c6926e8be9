/**
 * Translates errors of the NATS client to Muster's.
 */
import { ErrorCode, NatsError } from "nats";
import { MusterError } from "../errors.ts";

/** err_code values of nats-server's API errors (its server/errors.json). */
const WRONG_LAST_SEQUENCE = 10071;
const NO_MESSAGE_FOUND = 10037;
const STREAM_NOT_FOUND = 10059;
const STREAM_NAME_IN_USE = 10058;
const WRITE_IN_FLIGHT = 10164;
const FILE_STORE_TOO_SMALL = 10047;
const MEMORY_STORE_TOO_SMALL = 10028;
/** Three servers say this in place of the two above, but also while one of them is offline. */
const NO_SUITABLE_PEERS = 10005;
const STORE_LIMIT_REACHED = 10023;
const MAKE_ROOM = "Free disk space on the hosts of NATS, or raise max_file_store or max_memory_store in nats.conf";

export const isConflict = (error: unknown): boolean => apiCode(error) === WRONG_LAST_SEQUENCE;
/** From 2.11 on, with replicas: another write to the subject is being replicated, and may still fail. */
export const isInFlight = (error: unknown): boolean => apiCode(error) === WRITE_IN_FLIGHT;
export const isNoMessage = (error: unknown): boolean => apiCode(error) === NO_MESSAGE_FOUND;
export const isNoStream = (error: unknown): boolean => apiCode(error) === STREAM_NOT_FOUND;
export const isNameInUse = (error: unknown): boolean => apiCode(error) === STREAM_NAME_IN_USE;

/** Also of an error that `busError` or another MusterError wraps. */
export function isStoreTooSmall(error: unknown): boolean {
  if (error instanceof MusterError) return isStoreTooSmall(error.cause);
  const code = apiCode(error);
  if (code === NO_SUITABLE_PEERS) return describeError(error).includes("insufficient storage");
  return code === FILE_STORE_TOO_SMALL || code === MEMORY_STORE_TOO_SMALL;
}

/**
 * `no-stream` if the server says so, else `bus-away`. A timeout, a missing responder, a lost leader and a full store all mean the same to
 * the caller: there is no acknowledgement, but the write may have happened.
 */
export function busError(error: unknown, doing: string): MusterError {
  if (error instanceof MusterError) return error;
  const why = describeError(error);
  if (isNoStream(error)) return new MusterError("no-stream", `${doing}: ${why}`, { cause: error });
  if (isStoreTooSmall(error) || apiCode(error) === STORE_LIMIT_REACHED || why.includes("no space left"))
    return new MusterError("bus-away", `${doing}: NATS has no storage left (${why}). ${MAKE_ROOM}`, { cause: error });
  return new MusterError("bus-away", `${doing}: NATS did not confirm it (${why})`, { cause: error });
}

/** From 2.14 on, a server that cannot write to its disk tells only its own log. */
export function writeError(error: unknown, doing: string): MusterError {
  const failure = busError(error, doing);
  if (!(error instanceof NatsError && error.code === ErrorCode.Timeout)) return failure;
  const advice = "Free disk space on the hosts of NATS if journalctl -u muster-nats shows a write error";
  return new MusterError("bus-away", `${failure.message}. ${advice}`, { cause: error });
}

const describeError = (error: unknown): string =>
  error instanceof NatsError ? (error.api_error?.description ?? error.message) : String(error);

function apiCode(error: unknown): number | undefined {
  return error instanceof NatsError ? error.api_error?.err_code : undefined;
}
