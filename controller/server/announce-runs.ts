/** Tells each simulator by which procedure to check what happens, since a person may begin any run during a rehearsal. */
import { join } from "node:path";
import type { OrchestratorApi } from "../api/orchestrator-api.ts";
import { isRollHalf } from "../cluster/plan/drain/roll-halves.ts";
import { files, writeAtomically } from "../rehearsal/simulator/files.ts";
import type { AnnouncedRun } from "../rehearsal/simulator/simulator.ts";

/** `worlds` maps each cluster to the directory of its simulator. */
export function announceRuns(orchestrator: OrchestratorApi, worlds: Readonly<Record<string, string>>): void {
  const announced = new Set<string>();
  orchestrator.onChange(() => {
    for (const { run } of orchestrator.openRuns(null)) {
      const { cluster, verb, without, rollout } = run.plan;
      const dir = worlds[cluster];
      if (dir === undefined || announced.has(run.id)) continue;
      announced.add(run.id);
      const news: AnnouncedRun = {
        procedure: isRollHalf(verb) ? "roll" : verb,
        leftOut: without,
        hasCanary: verb === "restart" && Boolean(rollout?.canary),
        byTask: run.options?.byTask,
      };
      writeAtomically(join(dir, files.run), JSON.stringify(news));
    }
  });
}
