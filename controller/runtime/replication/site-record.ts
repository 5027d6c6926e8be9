/** What a controller keeps on disk about the others: their addresses, and the NATS group that they form. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { readText } from "../../../shared/document/read-text.ts";
import { MusterError } from "../../../shared/errors.ts";
import { replaceFileSync } from "../../../shared/replace-file.ts";

export const NATS_PORTS = { clients: 4222, routes: 6222 } as const;
export const GROUP_SIZE = 3;
/** A controller's name must be its host's name, because NATS admits a route by the name in the controller's certificate. */
export const HOST_NAME = /^[a-z0-9][a-z0-9.-]{0,199}$/i;

const groupSchema = z.object({
  generation: z.int().min(1),
  id: z.string().regex(/^[0-9a-f]{8}$/),
  controllers: z.array(z.string().regex(HOST_NAME)).min(1).max(GROUP_SIZE),
});
export const siteSchema = z.object({
  /** Null until `muster controller replicate`. */
  group: groupSchema.nullable(),
  addresses: z.record(z.string().max(200), z.string().max(300)),
});
export type Group = z.infer<typeof groupSchema>;
export type SiteRecord = z.infer<typeof siteSchema>;

export const locateSiteRecord = (state: string): string => join(state, "controllers.json");

/** Throws if the file is damaged: without its group, a controller could lead a journal of its own. */
export function readSiteRecord(state: string): SiteRecord {
  const file = locateSiteRecord(state);
  try {
    return existsSync(file) ? siteSchema.parse(JSON.parse(readText(file))) : { group: null, addresses: {} };
  } catch (cause) {
    const remedy = "copy it from another controller, or delete it if you never ran muster controller replicate";
    throw new MusterError("bad-input", `${file} cannot be read: ${remedy}`, { cause });
  }
}

export function writeSiteRecord(state: string, record: SiteRecord): void {
  replaceFileSync(locateSiteRecord(state), `${JSON.stringify(record)}\n`);
}

export const formatNatsServer = (controller: string): string => `nats://${controller}:${NATS_PORTS.clients}`;

/** Whether `one` replaces `other`. Every controller gets the same answer, even if two of them formed a group at once. */
export const isNewer = (one: Group, other: Group | null): boolean =>
  !other || (one.generation === other.generation ? one.id > other.id : one.generation > other.generation);
