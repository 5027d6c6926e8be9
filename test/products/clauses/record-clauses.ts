/**
 * Loaded with --import into the tests of `npm run coverage`: appends each expression that was true, false or unknown to a file in the folder
 * MUSTER_CLAUSES.
 */
import { appendFileSync } from "node:fs";
import { registerHooks } from "node:module";
import { join } from "node:path";
import type { Evaluated, Scope } from "../../../shared/definition/conditions/expression.ts";

export type Side = "true" | "false" | "unknown";

/** Products share expressions. The names of the options tell whose it was. */
export type Sighting = readonly [options: readonly string[], source: string, side: Side];

const file = join(process.env.MUSTER_CLAUSES ?? "", `${process.pid}.jsonl`);
/** By expression: the options and sides that were written. */
const written = new Map<string, Set<string>>();

function recordClause(source: string, scope: Scope, result: Evaluated): Evaluated {
  if (result.known && typeof result.value !== "boolean") return result;
  const side = result.known ? (String(result.value) as Side) : "unknown";
  const options = Object.keys(scope.option ?? {});
  const seen = written.get(source) ?? new Set();
  const key = `${side} ${options}`;
  if (!seen.has(key)) appendFileSync(file, `${JSON.stringify([options, source, side] satisfies Sighting)}\n`);
  written.set(source, seen.add(key));
  return result;
}

Object.assign(globalThis, { recordClause });

/** At the end of the file, so that the positions in its own coverage stay right. */
const WRAPPER = `
const unrecorded = evaluate;
evaluate = (source, scope) => recordClause(source, scope, unrecorded(source, scope));
`;

registerHooks({
  load(url, context, next) {
    const loaded = next(url, context);
    if (!url.endsWith("/conditions/expression.ts")) return loaded;
    return { ...loaded, source: Buffer.from(loaded.source as Uint8Array).toString() + WRAPPER };
  },
});
