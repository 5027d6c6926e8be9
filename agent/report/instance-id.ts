import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { BOOT_ID_FILE } from "../../shared/proc-stat.ts";
import type { AgentInstance } from "./report-types.ts";

/** Identifies one process lifetime of the agent. A restart changes `start`; a reboot changes both. */
export function newInstance(draw: () => string = randomUUID, bootIdFile = BOOT_ID_FILE): AgentInstance {
  return { boot: readFileSync(bootIdFile, "utf8").trim(), start: draw() };
}
