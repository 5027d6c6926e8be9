/** `muster hosts -o wide`: what each host is and how it is doing. */
import { inOneUnit } from "../../../shared/duration-text.ts";
import type { HostInfo } from "../../../shared/wire/generated/muster/controller/v1/HostInfo.ts";
import { columns } from "./text/columns.ts";
import { sanitizeMessage } from "./text/sanitize-message.ts";
import type { TextStyle } from "./text/style.ts";

/** With less free space than this a database soon stops writing. */
const LOW_DISK = 0.1;
const GIB = 1024 ** 3;

export function renderHostFacts(message: readonly HostInfo[], style: TextStyle): string {
  const rows = sanitizeMessage(message).map(({ host, state, facts }) => {
    if (!facts) {
      const why = state === "PRESENT" ? "its agent did not answer" : "its agent is not reporting";
      return { cells: [host, "?", "?", "?", "?", why], tone: "bad" as const };
    }
    const { system, cores, memoryBytes, memoryFreeBytes, load, uptimeSeconds, disks } = facts;
    const low = disks.some(({ freeBytes, sizeBytes }) => freeBytes < LOW_DISK * sizeBytes);
    return {
      cells: [
        host,
        system,
        `${load.toFixed(1)} of ${cores}`,
        ofBytes(memoryFreeBytes, memoryBytes),
        inOneUnit(uptimeSeconds * 1000),
        disks.map(({ folder, freeBytes, sizeBytes }) => `${ofBytes(freeBytes, sizeBytes)} ${folder}`).join(", ") || "-",
      ],
      tone: low ? ("warn" as const) : ("plain" as const),
    };
  });
  return columns(["HOST", "SYSTEM", "LOAD", "FREE MEMORY", "UP FOR", "FREE DISK"], rows, style).join("\n");
}

/** "12 of 64 GB": whole ones, since nobody decides by less. */
const ofBytes = (part: number, whole: number) => `${gib(part)} of ${gib(whole)} GB`;
const gib = (bytes: number) => (bytes < 10 * GIB ? (bytes / GIB).toFixed(1) : Math.round(bytes / GIB));
