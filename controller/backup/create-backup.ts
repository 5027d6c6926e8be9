/** Streams a backup of the leading controller. Events come from NATS in the order of writing, so they show one instant even during a run. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { MusterError } from "../../shared/errors.ts";
import { BUILD } from "../../shared/version.ts";
import type { OrchestratorApi } from "../orchestrator/orchestrator-api.ts";
import { type BackupRecord, encodeBackup, STATE_FILE } from "./backup-file.ts";

/** `state`: the controller's state folder. */
export async function createBackup(
  orchestrator: OrchestratorApi,
  state: string,
  who: string,
): Promise<AsyncIterable<Buffer>> {
  const { heads, ...about } = await orchestrator.beginBackup(who);
  const files = globSync("{identity/*,journal/id,journal/format,definitions/**}", { cwd: state })
    .filter((path) => STATE_FILE.test(path))
    .map((path) => ({ path, text: readFileSync(join(state, path), "utf8") }));
  async function* listRecords(): AsyncIterable<BackupRecord> {
    yield* files;
    const missing = new Map(heads);
    for await (const event of orchestrator.stored(null)) {
      if (event.n <= (heads.get(event.log) ?? 0)) missing.set(event.log, (missing.get(event.log) ?? 0) - 1);
      yield event;
    }
    for (const [log, count] of missing)
      if (count > 0) throw new MusterError("bus-away", `NATS lost events of ${log} during the backup; try again`);
  }
  return encodeBackup({ version: BUILD, controller: orchestrator.name, ...about }, listRecords());
}
