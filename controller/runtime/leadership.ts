/** Whether this controller may act now: it has taken the lease, and NATS still accepts its heartbeats. */
import { type Clock, trySleep } from "../../shared/clock.ts";
import { MusterError } from "../../shared/errors.ts";
import { HOLD_MS, type Lease } from "../journal/leadership/lease.ts";

const RENEWED_POLL_MS = 20;

export interface LeadershipDependencies {
  /** Name of this controller, for the error. */
  readonly name: string;
  /** Real time, as the lease needs it. */
  readonly realTime: Clock;
  readonly degraded: () => string;
}

export class Leadership {
  readonly #dependencies: LeadershipDependencies;
  #lease: Lease | null = null;

  constructor(dependencies: LeadershipDependencies) {
    this.#dependencies = dependencies;
  }

  /** Also returned while NATS is unavailable, when nothing may be started. Null before this controller leads. */
  get lease(): Lease | null {
    return this.#lease;
  }

  begin(lease: Lease): void {
    this.#lease = lease;
  }

  mayIssue(): boolean {
    return this.#lease !== null && !this.#lease.lost.aborted && this.#lease.held(this.#dependencies.realTime.now());
  }

  /**
   * The lease also expires while the process is busy or frozen, and the next heartbeat renews it. A request waits for that heartbeat
   * instead of being refused.
   */
  async awaitRenewal(): Promise<void> {
    const { realTime, degraded } = this.#dependencies;
    const lease = this.#lease;
    // Counted in polls: a deadline would pass during the next stall.
    for (let polls = HOLD_MS / RENEWED_POLL_MS; polls > 0; polls -= 1) {
      if (!lease || lease.lost.aborted || this.mayIssue() || degraded() !== "") return;
      await trySleep(realTime, RENEWED_POLL_MS, lease.lost);
    }
  }

  /** Throws MusterError("not-leader"). */
  mustLead(): Lease {
    if (this.#lease && this.mayIssue()) return this.#lease;
    const { name, degraded } = this.#dependencies;
    throw new MusterError("not-leader", `${name} does not lead${degraded() ? `: ${degraded()}` : ""}`);
  }
}
