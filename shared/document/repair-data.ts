/** Works around the local mistakes of a document, so that later checks can report theirs in the same round. Pure. */
import type { z } from "zod";
import { LIMITS } from "../limits.ts";
import { knownKeys } from "./fit-schema.ts";
import { nearest } from "./nearest.ts";

/** A section or one of its entries has a shorter path. Without it, every reference to it would be reported too. */
const LEAST_DEPTH = 3;

/** Renames misspelt keys, and drops other unknown keys and wrong values. Null unless the result fits the schema. */
export function repairData(raw: unknown, schema: z.ZodType): unknown {
  const data = structuredClone(raw);
  for (const issue of schema.safeParse(data).error?.issues ?? []) repairIssue(data, schema, issue, []);
  return schema.safeParse(data).success ? data : null;
}

function repairIssue(data: unknown, schema: z.ZodType, issue: z.core.$ZodIssue, above: readonly PropertyKey[]): void {
  const path = [...above, ...issue.path];
  const find = (keys: readonly PropertyKey[]): Record<PropertyKey, unknown> =>
    Object(keys.reduce((value, key) => Object(value)[key], data));
  if (issue.code === "invalid_union" && issue.errors.length > 0) {
    for (const inner of selectBranch(issue)) repairIssue(data, schema, inner, path);
  } else if (issue.code === "unrecognized_keys") {
    const map = find(path);
    for (const key of issue.keys) {
      const [meant, other] = nearest(key, knownKeys(schema, path));
      if (meant && !other && !Object.hasOwn(map, meant)) map[meant] = map[key];
      delete map[key];
    }
  } else if (path.length >= LEAST_DEPTH) delete find(path.slice(0, -1))[path.at(-1) ?? ""];
}

/** The branch of a union that the writer most likely meant: its issues lie deepest. */
export function selectBranch(issue: z.core.$ZodIssueInvalidUnion): readonly z.core.$ZodIssue[] {
  const depth = (branch: readonly z.core.$ZodIssue[]) => branch.reduce((max, i) => Math.max(max, i.path.length), 0);
  const misfit = ([first]: readonly z.core.$ZodIssue[]) => Number(first?.code === "invalid_type");
  const ranked = issue.errors.toSorted((a, b) => depth(b) - depth(a) || misfit(a) - misfit(b) || a.length - b.length);
  return ranked[0]?.slice(0, LIMITS.problems) ?? [];
}
