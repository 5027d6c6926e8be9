/** The requests of operators to one run. */
import { MusterError } from "../../../shared/errors.ts";
import type { OperatorRequest } from "../../cluster/run/operator-request.ts";

interface Waiting {
  readonly request: OperatorRequest;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

/**
 * Operator requests that wait for the next turn of a run. Each is answered after the decision that follows it, so that
 * the caller sees its result.
 */
export class RequestQueue {
  readonly #waiting: Waiting[] = [];
  /** Resolves the requests that were carried out, but not answered yet. */
  readonly #done: (() => void)[] = [];

  get isEmpty(): boolean {
    return this.#waiting.length === 0;
  }

  /** Queues a request. Resolves when `answer` is called after it was carried out. Rejects if the request is refused. */
  add(request: OperatorRequest): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ request, resolve, reject });
    });
  }

  /** Carries out all waiting requests in turn. Rejects only if the lease is lost. */
  async carryOut(work: (request: OperatorRequest) => Promise<void>): Promise<void> {
    for (const { request, resolve, reject } of this.#waiting.splice(0)) {
      try {
        await work(request);
        this.#done.push(resolve);
      } catch (error) {
        reject(error);
        if (error instanceof MusterError && error.code === "lease-lost") throw error;
      }
    }
  }

  answer(): void {
    for (const resolve of this.#done.splice(0)) resolve();
  }

  /** Refuses everything that still waits. */
  refuse(why: string): void {
    for (const { reject } of this.#waiting.splice(0)) reject(new MusterError("wrong-run-state", why));
  }
}
