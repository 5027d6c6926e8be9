/**
 * Runs the statements of a SQL probe one after the other on a simulated node. Returns rows by statement name like the agent's probe, with
 * column names in lower case.
 */

import type { SqlAnswer } from "../../controller/simulator/products/singlestore/world/sql/answer.ts";
import type { SqlQuestion } from "../../shared/definition/schema/probe-schema.ts";

type Rows = Readonly<Record<string, unknown>>[];

/** Null if a statement got no reply at all. */
export async function askAll(
  ask: SqlQuestion["ask"],
  one: (statement: string) => Promise<SqlAnswer | null>,
): Promise<Readonly<Record<string, unknown>> | null> {
  const value: Record<string, Rows> = {};
  const failed: Record<string, string> = {};
  for (const [name, asked] of Object.entries(ask)) {
    const statements = typeof asked === "string" ? [{ statement: asked, each: null }] : eachOf(asked, value);
    const rows: Rows = [];
    for (const { statement, each } of statements) {
      const answer = await one(statement);
      if (answer === null) return null;
      if (answer.kind === "error") failed[name] = answer.message;
      if (answer.kind === "rows")
        rows.push(...answer.rows.map((row) => ({ ...lower(row), ...(each === null ? {} : { each }) })));
    }
    if (failed[name] === undefined) value[name] = rows;
  }
  return { ...value, failed };
}

function eachOf(
  { each, statement }: Exclude<SqlQuestion["ask"][string], string>,
  value: Readonly<Record<string, Rows>>,
) {
  const names = (value[each.of] ?? []).map((row) => String(row[each.column.toLowerCase()]));
  return names.map((name) => ({ each: name, statement: statement.replaceAll("{each}", `\`${name}\``) }));
}

const lower = (row: Readonly<Record<string, unknown>>) =>
  Object.fromEntries(Object.entries(row).map(([column, cell]) => [column.toLowerCase(), cell]));
