/** Parses and plans large clusters in worker threads. Each parse or plan gets its own thread, whose memory is returned when it ends. */

import { once } from "node:events";
import { existsSync } from "node:fs";
import { Worker } from "node:worker_threads";
import { systemClock } from "../../../shared/clock.ts";
import type { ParsedClusterFile } from "../../../shared/cluster/inspect-cluster-file.ts";
import { MusterError } from "../../../shared/errors.ts";
import type { Logger } from "../../../shared/log.ts";
import { visitInSlices } from "../../../shared/slices.ts";
import { BUILD } from "../../../shared/version.ts";
import { ROLL_CALL_PROBE } from "../../cluster/observations/node-evaluation.ts";
import { observationKey } from "../../cluster/observations/observation-store.ts";
import { plan } from "../../cluster/plan/create-plan.ts";
import type { Plan, PlanRequest } from "../../cluster/plan/plan-types.ts";
import { listReadableProbes } from "../../cluster/plan/required-probes.ts";
import { Turns } from "../agents/turns.ts";
import type { ThreadMessage } from "./main.ts";

const SOURCE = new URL("./main.ts", import.meta.url);
/** An installation has only the bundled program. */
const PROGRAM = existsSync(SOURCE) ? SOURCE : new URL("./main.js", import.meta.url);
/** How many threads run at once. Each has a copy of its cluster's readings. With two, one slow plan blocks no other cluster. */
const THREADS = 2;
/** The time limit of a thread, which is less than a client waits for a plan. */
const JOB_WITHIN_MS = 20 * 60_000;
/** The readings of this many nodes share a message, because equal values within one message are copied only once. */
const NODES_PER_MESSAGE = 32;

export class JobThread {
  readonly #turns = new Turns(THREADS);
  readonly #signal: AbortSignal;
  readonly #log: Pick<Logger, "warn">;

  constructor(signal: AbortSignal, log: Pick<Logger, "warn">) {
    this.#log = log;
    this.#signal = signal;
  }

  parse(text: string, isNew: boolean): Promise<ParsedClusterFile> {
    return this.#run("reading a cluster file", [{ do: "parse", text, isNew }]);
  }

  /** Plans in a thread. `request.readObservation` is called over many turns of the event loop, so what it reads must not change. */
  plan(request: PlanRequest): Promise<Plan> {
    return this.#run<Plan>(`planning ${request.cluster.name}`, listPlanMessages(request)).catch((err: unknown) => {
      if (err instanceof MusterError) throw err;
      this.#log.warn({ err, cluster: request.cluster.name }, "cannot plan in another thread; calls wait for this plan");
      return plan(request);
    });
  }

  /** Sends the messages to a new thread, and returns its answer. Throws a MusterError if a retry on the event loop would not help. */
  #run<Result>(job: string, messages: Iterable<ThreadMessage>): Promise<Result> {
    return this.#turns.take(async () => {
      const worker = new Worker(PROGRAM, { workerData: BUILD });
      const late = AbortSignal.timeout(JOB_WITHIN_MS);
      try {
        const [[result]] = await Promise.all([
          once(worker, "message", { signal: AbortSignal.any([this.#signal, late]) }),
          visitInSlices(systemClock, messages, (message) => worker.postMessage(message)),
        ]);
        return result as Result;
      } catch (cause) {
        if (this.#signal.aborted) throw new MusterError("controller-away", "this controller is stopping");
        if (late.aborted) throw new MusterError("internal", `${job} took over ${JOB_WITHIN_MS / 60_000} minutes`);
        const isFull = (cause as NodeJS.ErrnoException).code === "ERR_WORKER_OUT_OF_MEMORY";
        throw isFull ? new MusterError("internal", `${job} ran out of memory`, { cause }) : cause;
      } finally {
        await worker.terminate();
      }
    });
  }
}

function* listPlanMessages({ readObservation, ...request }: PlanRequest): Generator<ThreadMessage, void> {
  const { cluster, definition } = request;
  for (let i = 0; i < cluster.nodes.length; i += NODES_PER_MESSAGE) {
    const readings = cluster.nodes
      .slice(i, i + NODES_PER_MESSAGE)
      .flatMap((node) =>
        [...listReadableProbes(definition, node), ROLL_CALL_PROBE].map(
          (probe) => [observationKey(cluster.name, node.name, probe), readObservation(node.name, probe)] as const,
        ),
      );
    yield { do: "keep", readings };
  }
  yield { do: "plan", request };
}
