/** How long the hold on a node's unit lasts. Pure. */

import { readNodeCommand } from "../../../shared/node-command.ts";
import type { Facts } from "../plan-types.ts";
import { isUnresolved, listAttempts } from "./changes.ts";

/** The hold of a command lasts while its run or order is open, and while a task is unfinished on its node or for its whole cluster. */
export function isHoldNeeded({ openJobs = [], changes }: Facts, command: string): boolean {
  const { run, node } = readNodeCommand(command);
  const isOpen = (job: string): boolean => openJobs.some(({ id }) => id === job);
  return (
    isOpen(run) ||
    listAttempts(changes).some(({ change, node: name, attempt }) => {
      const isOfAll = change.scope === "cluster" && attempt.wasDown;
      const isOwn = isOfAll ? readNodeCommand(attempt.command).run === run : attempt.command === command;
      return (
        (name === node || isOfAll) && ((attempt.wasDown && isUnresolved(attempt)) || (isOwn && isOpen(change.job)))
      );
    })
  );
}
