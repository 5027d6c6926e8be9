/**
 * Epochs in the stream: epoch n belongs to the creator of `muster.lease.n`. Epochs are claimed without gaps, so the
 * newest is the one without a successor.
 */
import { z } from "zod";
import type { Bus } from "../../../shared/bus/bus.ts";
import { MusterError } from "../../../shared/errors.ts";
import { memoizeLast } from "../../../shared/memoize-last.ts";
import { ALL_LEASES, leaseSubject } from "../../../shared/subjects.ts";
import { refuseNewerFormat } from "../journal-format.ts";
import { isUnavailable, type RetryOptions, retryWhileUnavailable } from "../retry-while-unavailable.ts";
import { JOURNAL_STREAM } from "../streams.ts";

const claimSchema = z.object({
  journal: z.string(),
  epoch: z.int(),
  /** The controller instance that claimed it. */
  instance: z.string(),
  controller: z.string(),
  address: z.string(),
  /** Of its HTTP API. Missing in older claims, and where it is off. */
  http: z.string().optional(),
  /** The journal format that this leader writes. Missing in older claims. */
  format: z.int().optional(),
});
export type Claim = z.infer<typeof claimSchema>;

/**
 * The newest claim, null if there is none. Makes the server scan the stream, so use it at startup, not for every
 * heartbeat. The last message may be an older claim that arrived late after the stream lost its tail, so later epochs
 * are checked as well. Throws `newer-journal` if that leader writes a newer format.
 */
export async function newestClaim(bus: Bus): Promise<Claim | null> {
  const message = await bus.last(JOURNAL_STREAM, ALL_LEASES);
  if (!message || message.subject === leaseSubject(0)) return null;
  let newest = decodeClaim(message.bytes);
  for (let next = await claimOf(bus, newest.epoch + 1); next; next = await claimOf(bus, newest.epoch + 1))
    newest = next;
  refuseNewerFormat(newest.format ?? 1, "NATS");
  return newest;
}

/** Throws `newer-journal` before anything is created or changed in NATS. Waits while NATS is unavailable. */
export async function checkStoredFormat(bus: Bus, retryOptions: RetryOptions): Promise<void> {
  const allowNew = (error: unknown): void => {
    if (!(error instanceof MusterError && error.code === "no-stream")) throw error;
  };
  await retryWhileUnavailable(() => newestClaim(bus).catch(allowNew), retryOptions);
}

export type ClaimStatus =
  | { readonly is: "newest" }
  /** Another controller claimed this epoch or the next one. */
  | { readonly is: "superseded"; readonly by: Claim }
  /** NATS does not have the claim: it lost its tail, or everything. */
  | { readonly is: "gone" };

/** Whether this claim is still the newest. */
export async function claimStatus(bus: Bus, claim: Claim): Promise<ClaimStatus> {
  try {
    const [own, next] = await Promise.all([claimOf(bus, claim.epoch, claim), claimOf(bus, claim.epoch + 1)]);
    if (next) return { is: "superseded", by: next };
    if (!own) return { is: "gone" };
    return own.instance === claim.instance ? { is: "newest" } : { is: "superseded", by: own };
  } catch (error) {
    if (error instanceof MusterError && error.code === "no-stream") return { is: "gone" };
    throw error;
  }
}

/** True if this instance owns the epoch now, false if another does. Waits while NATS is unavailable. */
export async function claimEpoch(bus: Bus, claim: Claim, retryOptions: RetryOptions): Promise<boolean> {
  const subject = leaseSubject(claim.epoch);
  return await retryWhileUnavailable(async () => {
    let doubt: MusterError | null = null;
    try {
      if ((await bus.create(subject, encodeClaim(claim))) === "created") return true;
    } catch (error) {
      if (!isUnavailable(error)) throw error;
      doubt = error;
    }
    const stored = await claimOf(bus, claim.epoch);
    if (!stored) throw doubt ?? new MusterError("bus-away", `NATS refused ${subject} and does not show it`);
    return stored.instance === claim.instance;
  }, retryOptions);
}

/** `expected` is compared by its bytes, because every heartbeat needs this check. */
async function claimOf(bus: Bus, epoch: number, expected?: Claim): Promise<Claim | null> {
  const message = await bus.last(JOURNAL_STREAM, leaseSubject(epoch));
  if (!message) return null;
  return expected && Buffer.from(message.bytes).equals(encodeClaim(expected)) ? expected : decodeClaim(message.bytes);
}

const encodeClaim = memoizeLast((claim: Claim) => Buffer.from(JSON.stringify(claim)));

const decodeClaim = (bytes: Uint8Array): Claim => claimSchema.parse(JSON.parse(Buffer.from(bytes).toString()));
