/**
 * Keeps one run executor per open run. Wakes it when something of its cluster is observed, and removes it when the run
 * has ended.
 */

import { EventEmitter } from "node:events";
import { withFeatureFlags } from "../../../shared/definition/feature-flags.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import type { Logger } from "../../../shared/log.ts";
import type { AvailableDefinitions } from "../../../shared/products/available-definitions.ts";
import type { ClusterRecord } from "../../cluster/plan/plan-types.ts";
import { getServedCluster, listProxyTargets } from "../../cluster/plan/proxies/proxy-target.ts";
import { containErrors } from "../../cluster/run/decide/contain-errors.ts";
import { decide } from "../../cluster/run/decide/decide-run.ts";
import type { Run } from "../../cluster/run/model/run.ts";
import type { RunEvent } from "../../cluster/run/model/run-events.ts";
import { RunExecutor, type RunExecutorDependencies } from "./run-executor.ts";

export interface ExecutorRegistryDependencies extends Omit<RunExecutorDependencies, "onChange"> {
  readonly definitions: ReadonlyMap<string, Definition>;
  readonly held: AvailableDefinitions;
  readonly log: Logger;
  readonly signal: AbortSignal;
  /** Called after each event, with the run as it is then. Also called, with a null event, when the run's status sentence changes. */
  readonly onEvent: (run: Run, event: RunEvent | null) => void;
  /** Called when another controller leads, so this one cannot continue the run. */
  readonly onLost: (reason: unknown) => void;
}

export class ExecutorRegistry extends EventEmitter<{ ended: [Run] }> {
  readonly #dependencies: ExecutorRegistryDependencies;
  readonly #executors = new Map<string, RunExecutor>();
  readonly #executing = new Set<Promise<void>>();
  /** The run that ended last. Whoever has watched it wants to see its end, without reading its log. */
  lastEnded: Run | null = null;

  constructor(dependencies: ExecutorRegistryDependencies) {
    super();
    this.#dependencies = dependencies;
  }

  of(run: string): RunExecutor | undefined {
    return this.#executors.get(run);
  }

  /** Call this when something of the cluster was observed. */
  wake(cluster: string): void {
    const served = getServedCluster(cluster);
    for (const executor of this.#executors.values())
      if (executor.run.cluster.name === served || executor.awaitedClusters.has(cluster)) executor.wake();
  }

  /** Resolves when no executor is active any more. */
  async idle(): Promise<void> {
    await Promise.allSettled([...this.#executing]);
  }

  startExecutor(run: Run, readFacts: () => ClusterRecord | undefined): void {
    const { definitions, held, log, signal, onEvent, onLost, ...rest } = this.#dependencies;
    const definition = held.find(run.cluster.product, run.digest) ?? definitions.get(run.cluster.product);
    if (!definition) {
      const about = { run: run.id, product: run.cluster.product };
      log.error(about, "the product of an open run is not installed here; the run is left as it is");
      return;
    }
    const executor: RunExecutor = new RunExecutor(run, withFeatureFlags(definition, run.cluster.options), {
      ...rest,
      log,
      readFacts,
      decider: containErrors(rest.decider ?? decide, (err) => log.error({ run: run.id, err }, "cannot decide a run")),
      proxies: listProxyTargets(run.cluster, ({ name, product }) => {
        const digest = run.plan.proxies?.find((one) => one.name === name)?.digest;
        return digest === undefined ? null : (held.find(product, digest) ?? definitions.get(product));
      }),
      onChange: (event) => onEvent(executor.run, event),
    });
    this.#executors.set(run.id, executor);
    const driven: Promise<void> = executor
      .driveRun(signal)
      .then(() => {
        if (executor.run.status.is !== "ended") return;
        this.#executors.delete(run.id);
        this.lastEnded = executor.run;
        this.emit("ended", executor.run);
      })
      .catch((error: unknown) => {
        log.error({ run: run.id, err: error }, "cannot continue a run");
        onLost(error);
      })
      .finally(() => this.#executing.delete(driven));
    this.#executing.add(driven);
  }
}
