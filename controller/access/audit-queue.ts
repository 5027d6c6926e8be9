/**
 * Audit entries on their way to the journal. Members change without NATS and without a leader, so each entry goes to the system log at
 * once, and waits in a file until this controller leads.
 */
import { randomUUID } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import type { Logger } from "../../shared/log.ts";
import { replaceFileSync } from "../../shared/replace-file.ts";

/** Entries per call of `drain`, so that a fleet that joins at once does not delay the leader. */
const BATCH = 200;
const ENTRY_CHARACTERS = 64 * 1024;

const entrySchema = z.object({
  atMs: z.number(),
  who: z.string(),
  action: z.enum(["invite", "withdraw-token", "join", "set-role", "remove", "backup"]),
  /** KIND/NAME of a member. */
  subject: z.string(),
  /** The id of a token for many hosts. */
  token: z.string().optional(),
  role: z.string().nullish(),
  clusters: z.array(z.string()).readonly().nullish(),
});
export type AuditEntry = z.infer<typeof entrySchema>;

export class AuditQueue {
  readonly #folder: string;
  readonly #log: Logger | undefined;
  #count = 0;

  constructor(folder: string, log?: Logger) {
    this.#folder = folder;
    this.#log = log;
    mkdirSync(folder, { recursive: true, mode: 0o700 });
  }

  /** Never throws: what it records has happened. */
  add(entry: AuditEntry): void {
    this.#log?.info({ audit: entry }, "audit");
    this.#count += 1;
    const name = `${entry.atMs}-${String(this.#count).padStart(9, "0")}-${randomUUID()}.json`;
    try {
      replaceFileSync(join(this.#folder, name), JSON.stringify(entry));
    } catch (err) {
      this.#log?.error({ err }, "cannot queue an audit entry for the journal");
    }
  }

  /** Oldest first. After a crash an entry may be written twice. Calls must not overlap. */
  async drain(write: (entry: AuditEntry) => Promise<void>): Promise<void> {
    const names = readdirSync(this.#folder).filter((name) => name.endsWith(".json"));
    for (const name of names.sort().slice(0, BATCH)) {
      const file = join(this.#folder, name);
      const entry = this.#parseEntry(readFileSync(file, "utf8"));
      if (entry) await write(entry);
      rmSync(file);
    }
  }

  #parseEntry(text: string): AuditEntry | null {
    try {
      return entrySchema.parse(JSON.parse(text.slice(0, ENTRY_CHARACTERS)));
    } catch (err) {
      this.#log?.error({ err }, "dropped an audit entry that is damaged or too long");
      return null;
    }
  }
}
