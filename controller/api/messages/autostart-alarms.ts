/** The alarm for a cluster that autostart cannot bring back, or has tried to for long. */

import { inOneUnit } from "../../../shared/duration-text.ts";
import { QUIET_FOR_MS } from "../../autostart/decide-autostart.ts";
import type { OrchestratorApi } from "../../orchestrator/orchestrator-api.ts";
import type { RunOutline } from "../../run/earlier/run-outline.ts";
import type { Found } from "./attention-reasons.ts";
import type { CurrentCluster } from "./cluster-state.ts";

export function reportAutostart(orchestrator: OrchestratorApi, { autostart, open, known }: CurrentCluster): Found[] {
  if (autostart?.state === "blocked") {
    const { sentence, command } = autostart;
    return [{ reason: "autostart-blocked", message: sentence, ...(command && { command }) }];
  }
  if (open?.run.approval?.is !== "autostart" || open.run.life.is !== "running") return [];
  const { name } = known.cluster;
  const failed = findLongTry(orchestrator.runs(name).slice(1));
  if (!failed) return [];
  const took = inOneUnit(failed.lastAtMs - failed.startedAtMs);
  const message = `${failed.id} has not brought ${name} up in ${took}, and autostart tries again in ${open.run.id}`;
  return [{ reason: "autostart-blocked", message, command: `muster why ${name}` }];
}

/** Among the failed tries right before the open run, one whose pause has called a person. `earlier`: newest first. */
function findLongTry(earlier: readonly RunOutline[]): RunOutline | undefined {
  for (const run of earlier) {
    const { isUnattended, verb, life, pauses, startedAtMs, lastAtMs } = run;
    if (!isUnattended || verb !== "start" || life.is !== "ended" || life.how === "done") return undefined;
    if (pauses > 0 && lastAtMs - startedAtMs >= QUIET_FOR_MS) return run;
  }
  return undefined;
}
