/** Cursors of lists. A cursor contains the key of the last row, so it works at any controller, and a change between two pages repeats no row. Pure. */
import { z } from "zod";
import { MusterError, tryOr } from "../../shared/errors.ts";
import { LIMITS } from "../../shared/limits.ts";

export const encodeCursor = (...parts: readonly (string | number)[]): string =>
  Buffer.from(JSON.stringify(parts)).toString("base64url");

/** Null for the first page. Throws MusterError("bad-input"). */
export function decodeCursor<Parts>(cursor: string, schema: z.ZodType<Parts>): Parts | null {
  if (cursor === "") return null;
  const text = Buffer.from(cursor.slice(0, LIMITS.reasonCharacters), "base64url").toString();
  const { data } = schema.safeParse(tryOr((): unknown => JSON.parse(text), null));
  if (data) return data;
  throw new MusterError(
    "bad-input",
    "the cursor is not of this list; pass its last nextCursor unchanged, or none for the first page",
  );
}

const NAME_CURSOR = z.tuple([z.string()]);

/** Without a limit and a cursor, it returns all rows in their own order. */
export function pageByName<Row>(
  rows: readonly Row[],
  nameOf: (row: Row) => string,
  { limit, cursor }: { readonly limit: number; readonly cursor: string },
): { page: Row[]; nextCursor: string } {
  const [after = ""] = decodeCursor(cursor, NAME_CURSOR) ?? [];
  if (limit === 0 && cursor === "") return { page: [...rows], nextCursor: "" };
  const rest = rows.filter((row) => nameOf(row) > after).sort((a, b) => (nameOf(a) < nameOf(b) ? -1 : 1));
  const last = rest.length > limit ? rest[limit - 1] : undefined;
  return { page: rest.slice(0, limit || undefined), nextCursor: last ? encodeCursor(nameOf(last)) : "" };
}
