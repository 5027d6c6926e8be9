/** Names the holds that keep a node's units from starting when Muster reboots its host or powers it off. Pure. */

import { readNodeCommand } from "./node-command.ts";
import { parseTaskAction } from "./tasks.ts";

/** Not /etc/systemd/system, where configuration management deletes the drop-ins that it does not know. */
export const HOLD_FOLDER = "/etc/systemd/system.control";
/** Sorted last, because a later drop-in could reset the conditions. The agent's package removes these files by name. */
export const HOLD_PREFIX = "zz-held-by-muster-";

/** The id has the form of a node's command, because agents file holds under such ids. `run` has stopped the node. */
export const nameBootHold = (run: string, node: string, cause: "reboot" | "power-off" | "two-leaders"): string =>
  `${run}/boot/${node}/${cause}/1`;

/** Every other hold belongs to a task. */
export const isBootHold = (id: string): boolean => parseTaskAction(readNodeCommand(id).action) === null;
