/**
 * Imports cluster files from /etc/muster/clusters at startup. Only files with a new name are imported; for one that
 * differs from the store, logs a warning that names `apply`.
 */

import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import type { Clock } from "../../shared/clock.ts";
import { readCluster } from "../../shared/cluster/load-cluster.ts";
import type { Definition } from "../../shared/definition/schema.ts";
import { readText } from "../../shared/document/read-text.ts";
import { LIMITS } from "../../shared/limits.ts";
import type { Logger } from "../../shared/log.ts";
import type { OrchestratorApi } from "../api/orchestrator-api.ts";
import type { Orchestrator } from "./orchestrator.ts";

const LEADS_AGAIN_MS = 250;

export interface ImportDependencies {
  readonly definitions: ReadonlyMap<string, Definition>;
  /** Real time, even in a rehearsal. */
  readonly clock: Pick<Clock, "sleep">;
  readonly log: Logger;
  readonly signal: AbortSignal;
}

export async function importClusterFiles(
  orchestrator: Pick<Orchestrator, "apply" | "clusters" | "isRemovedCluster" | "leading" | "warnOf"> &
    Pick<OrchestratorApi, "prepareFile">,
  directory: string,
  { definitions, clock, log, signal }: ImportDependencies,
): Promise<void> {
  for (const file of clusterFiles(directory)) {
    try {
      const text = readText(file, LIMITS.clusterFile.bytes);
      await orchestrator.prepareFile?.(file, text);
      // Hundreds of small files take a second too.
      await setImmediate();
      // A starved controller may not write for a moment, and goes on leading.
      while (!orchestrator.leading().leads) await clock.sleep(LEADS_AGAIN_MS, signal);
      const { cluster } = readCluster(file, text, definitions);
      const known = orchestrator.clusters().find((k) => k.cluster.name === cluster.name);
      if (orchestrator.isRemovedCluster(cluster.name)) {
        log.warn({ file, cluster: cluster.name }, "ignored the file of a removed cluster; muster apply adds it again");
      } else if (!known) {
        await orchestrator.apply(file, text, "intake at start");
        log.info({ file, cluster: cluster.name }, "imported a new cluster file");
      } else if (known.text !== text) {
        orchestrator.warnOf(cluster.name, `${file} differs from what is stored; to import it: muster apply -f ${file}`);
        log.warn({ file, cluster: cluster.name }, "a cluster file differs from the stored one, which stays in use");
      }
    } catch (error) {
      signal.throwIfAborted();
      log.error({ file, err: error }, "a cluster file was not imported");
    }
  }
}

function clusterFiles(directory: string): string[] {
  if (!existsSync(directory)) return [];
  return readdirSync(directory)
    .filter((name) => /\.(ya?ml|json)$/.test(name))
    .toSorted()
    .map((name) => join(directory, name));
}
