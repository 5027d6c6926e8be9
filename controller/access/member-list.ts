/**
 * The list of members in a file of this controller, so that it is there without NATS and without a leader.
 */
import { existsSync, readFileSync } from "node:fs";
import { z } from "zod";
import { MusterError } from "../../shared/errors.ts";
import { IDENTITY_KINDS } from "../../shared/identity/identity.ts";
import { replaceFileSync } from "../../shared/replace-file.ts";
import { type Member, type Members, memberId, newer } from "./members.ts";
import { ROLES } from "./roles.ts";

const fingerprint = z.string().regex(/^[0-9a-f]{64}$/);
export const memberSchema = z.object({
  kind: z.enum(IDENTITY_KINDS),
  name: z.string().min(1).max(200),
  key: fingerprint.nullable(),
  revoked: z.array(fingerprint).readonly(),
  role: z.enum(ROLES).nullable(),
  clusters: z.array(z.string()).readonly().nullable(),
  removed: z.boolean(),
  version: z.int().min(1),
  who: z.string(),
  atMs: z.number(),
});
const fileSchema = z.object({ members: z.array(memberSchema) });

export class MemberList {
  readonly #file: string;
  readonly #handlers = new Set<(changed: readonly Member[]) => void>();
  #members: Members;

  /** Throws MusterError if the file is damaged: an empty list would lock everybody out. */
  constructor(file: string) {
    this.#file = file;
    this.#members = read(file);
  }

  get all(): Members {
    return this.#members;
  }

  /** Called with the members that changed, after they are on disk. */
  onChange(handler: (changed: readonly Member[]) => void): void {
    this.#handlers.add(handler);
  }

  /** Takes what is newer than the list. Everything at once, because each write waits for the disk. */
  merge(candidates: readonly Member[]): void {
    const members = new Map(this.#members);
    const changed = candidates.filter((candidate) => {
      const known = members.get(memberId(candidate));
      const counts = known ? newer(known, candidate) : candidate;
      if (known && (counts === known || JSON.stringify(counts) === JSON.stringify(known))) return false;
      members.set(memberId(candidate), counts);
      return true;
    });
    if (changed.length === 0) return;
    replaceFileSync(this.#file, `${JSON.stringify({ members: [...members.values()] }, null, 1)}\n`);
    this.#members = members;
    for (const handler of this.#handlers) handler(changed);
  }

  /** Reads what another process on this host wrote, such as `muster host add --offline`. */
  reload(): void {
    this.merge([...read(this.#file).values()]);
  }
}

function read(file: string): Members {
  if (!existsSync(file)) return new Map();
  try {
    const { members } = fileSchema.parse(JSON.parse(readFileSync(file, "utf8")));
    return new Map(members.map((member) => [memberId(member), member]));
  } catch (error) {
    throw new MusterError("bad-input", `${file} is damaged: restore it from a backup or another controller`, {
      cause: error,
    });
  }
}
