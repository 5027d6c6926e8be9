/**
 * Options for calls to a Muster daemon, and the conversion of its statuses back to errors of the catalogue.
 */
import type { PeerCertificate } from "node:tls";
import {
  CallCredentials,
  ChannelCredentials,
  type ChannelOptions,
  Metadata,
  type ServiceError,
  status,
} from "@grpc/grpc-js";
import {
  type ErrorCode,
  InputError,
  isErrorCode,
  MusterError,
  NotLeaderError,
  type Problem,
  tryOr,
} from "../errors.ts";
import type { Certificates, Expected } from "../identity/certificates.ts";
import { identityIn } from "../identity/identity.ts";
import { CODE_KEY, LEADER_KEY, PROBLEMS_KEY } from "./status.ts";
import { isSocket } from "./unix-socket.ts";

/** Detects a silent peer within 15 s, because a cut cable sends no reset. The server allows pings this often (`serve`). */
export const KEEPALIVE_TIME_MS = 10_000;
export const KEEPALIVE_TIMEOUT_MS = 5_000;
/** The keepalive timeout for and of a controller, which may answer a ping late if it has thousands of nodes and a loaded machine. */
export const BUSY_TIMEOUT_MS = 20_000;
/** Finds a restarted daemon within this time; the library's own back-off grows to two minutes. */
const MAX_RECONNECT_MS = 1_000;

/** No web proxy of the environment, and no TXT lookup, which a silent DNS server would block. */
export const DIRECT: ChannelOptions = { "grpc.enable_http_proxy": 0, "grpc.service_config_disable_resolution": 1 };

const OPTIONS: ChannelOptions = {
  ...DIRECT,
  "grpc.keepalive_time_ms": KEEPALIVE_TIME_MS,
  "grpc.keepalive_timeout_ms": KEEPALIVE_TIMEOUT_MS,
  "grpc.keepalive_permit_without_calls": 1,
  "grpc.initial_reconnect_backoff_ms": 100,
  "grpc.max_reconnect_backoff_ms": MAX_RECONNECT_MS,
  "grpc.enable_retries": 0,
  // Statistics of every call, which nothing reads.
  "grpc.enable_channelz": 0,
  // Every daemon is called over one channel. In the common pool each channel that closes goes through the connections of all others.
  "grpc.use_local_subchannel_pool": 1,
};

/** Certificates are checked by the identity in them, so the server's name in the handshake means nothing. */
const NO_NAME = { "grpc.ssl_target_name_override": "muster.invalid" };

/** With what a daemon is called over TLS, and which one must answer. */
export interface Secured {
  readonly certificates: Certificates;
  readonly expected: Expected;
}

/** Arguments of a generated client: `new AgentClient(...channel(address, secured))`. Undefined is enough for a Unix socket (unix:/PATH). */
export function channel(address: string, secured: Secured | undefined): [string, ChannelCredentials, ChannelOptions] {
  if (isSocket(address)) return [address, ChannelCredentials.createInsecure(), OPTIONS];
  if (!secured)
    throw new MusterError("no-certificate", `${address} can only be called with a certificate, and there is none`);
  return [address, secured.certificates.client(secured.expected), { ...OPTIONS, ...NO_NAME }];
}

/** Trusts any controller with a certificate of this authority, and shows none of its own. */
export function trustControllers(authority: Buffer): ChannelCredentials {
  const checkServerIdentity = (_: string, { subjectaltname }: PeerCertificate) =>
    identityIn(subjectaltname)?.kind === "controller" ? undefined : new Error("the server is not a controller");
  return ChannelCredentials.createSsl(authority, null, null, { checkServerIdentity });
}

/** With what a controller is called in place of a certificate. */
export interface BearerLogin {
  /** PEM of the fleet's authority. */
  readonly authority: string;
  readonly token: string;
}

/** Like `channel`, for a controller. */
export function bearerChannel(address: string, { authority, token }: BearerLogin): ReturnType<typeof channel> {
  const sendToken = CallCredentials.createFromMetadataGenerator((_, done) => {
    const metadata = new Metadata();
    metadata.set("authorization", `Bearer ${token}`);
    done(null, metadata);
  });
  return [address, trustControllers(Buffer.from(authority)).compose(sendToken), { ...OPTIONS, ...NO_NAME }];
}

/** A daemon that shuts down cancels its open calls. */
const UNANSWERED = new Set([status.UNAVAILABLE, status.DEADLINE_EXCEEDED, status.CANCELLED]);
/** grpc-js gives a reset stream the statuses of real faults, such as INTERNAL; only its text tells them apart. */
const STREAM_BROKE = /^(Received RST_STREAM|Received HTTP status code|Write error|Bandwidth exhausted)/;

/**
 * The catalogue error that the daemon raised. If no daemon answered (unreachable, deadline, broken stream): `unavailable`, which names
 * the daemon that was called.
 */
export function fromServiceError(error: unknown, unavailable: ErrorCode): MusterError {
  if (error instanceof MusterError) return error;
  if (!isServiceError(error)) return new MusterError("internal", String(error), { cause: error });
  const code = text(error, CODE_KEY);
  const problems = code === "bad-input" ? readProblems(error) : null;
  if (problems) return new InputError(problems);
  if (code === "not-leader") return new NotLeaderError(text(error, LEADER_KEY));
  if (code && isErrorCode(code)) return new MusterError(code, error.details, { cause: error });
  const unanswered = UNANSWERED.has(error.code) || STREAM_BROKE.test(error.details);
  return new MusterError(unanswered ? unavailable : "internal", reasonOf(error), { cause: error });
}

/** For a refused connection gRPC wraps the reason (`connect ECONNREFUSED ...`) in text about itself. */
function reasonOf({ code, details }: ServiceError): string {
  const seconds = /^Deadline exceeded after (\d+)[\d.]*s,.*Waiting for LB pick/.exec(details)?.[1];
  if (Number(seconds) > 0) return `no connection within ${seconds} s`;
  const reason = /Last error: (?:Error: )?(.+?)\.? Resolution note/.exec(details)?.[1] ?? `${status[code]}: ${details}`;
  return reason.replace(/(^|: )(undefined|null|)$/, "$1no connection, and gRPC gives no reason");
}

function isServiceError(error: unknown): error is ServiceError {
  return error instanceof Error && "metadata" in error && "details" in error && "code" in error;
}

function text(error: ServiceError, key: string): string | null {
  const value = error.metadata?.get(key)[0];
  return value === undefined ? null : value.toString();
}

function readProblems(error: ServiceError): readonly Problem[] | null {
  const json = text(error, PROBLEMS_KEY);
  return json ? tryOr(() => JSON.parse(json) as readonly Problem[], null) : null;
}

/** Of an error that `fromServiceError` has returned. */
export const isPastDeadline = (error: unknown): boolean =>
  ((error as Error | undefined)?.cause as { code?: unknown } | undefined)?.code === status.DEADLINE_EXCEEDED;

/** Of an error that `fromServiceError` has returned: the daemon is of a release that lacks this call. */
export const isUnknownMethod = (error: unknown): boolean =>
  ((error as Error | undefined)?.cause as { code?: unknown } | undefined)?.code === status.UNIMPLEMENTED;
