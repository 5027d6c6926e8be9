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

  /** The lease, or null before this controller leads. It is also returned while NATS is unavailable, when nothing may be started. */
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
   * Waits for the next heartbeat to renew an expired lease, so that a request is not refused. The lease also expires while the process is
   * merely busy or frozen.
   */
  async awaitRenewal(): Promise<void> {
    const { realTime, degraded } = this.#dependencies;
    const lease = this.#lease;
    // The wait is counted in polls, because a deadline would pass during the next stall.
    for (let polls = HOLD_MS / RENEWED_POLL_MS; polls > 0; polls -= 1) {
      if (!lease || lease.lost.aborted || this.mayIssue() || degraded() !== "") return;
      await trySleep(realTime, RENEWED_POLL_MS, lease.lost);
    }
  }

  /** Returns the lease. Throws MusterError("not-leader") unless this controller may act now. */
  mustLead(): Lease {
    if (this.#lease && this.mayIssue()) return this.#lease;
    const { name, degraded } = this.#dependencies;
    throw new MusterError("not-leader", `${name} does not lead${degraded() ? `: ${degraded()}` : ""}`);
  }
}
