/**
 * Reloads systemd before it reports the end of a task, so that the next start has what the task wrote into a unit.
 * It does so after every task, because NeedDaemonReload misses a unit's first drop-in. After a task or a patch, the servers' settings are read again too.
 */
import { parseTaskAction } from "../../../shared/tasks.ts";
import { describeError } from "../../../shared/text.ts";
import type { UnitManager } from "../../systemd/manager.ts";
import type { UnitHolds } from "../unit-holds.ts";
import type { Runner } from "./runner.ts";

export function addReloadAfterTasks(
  runner: Runner,
  manager: Pick<UnitManager, "reload">,
  holds?: Pick<UnitHolds, "restore"> | undefined,
  servers?: { expire(): Promise<void> } | undefined,
): Runner {
  return {
    ...runner,
    async find(intent) {
      const found = await runner.find(intent);
      if (found.is === "running" || found.is === "unclear") return found;
      if (intent.action === "patch") await servers?.expire();
      if (!parseTaskAction(intent.action)) return found;
      try {
        await holds?.restore(intent.id);
        await manager.reload();
        await servers?.expire();
        return found;
      } catch (error) {
        return {
          is: "unclear",
          reason: `it has ended, but its hold cannot be kept or systemctl daemon-reload fails: ${describeError(error)}`,
        };
      }
    },
  };
}
