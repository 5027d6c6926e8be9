/**
 * The result of a statement, for both the port and `memsqlctl query`.
 */
export type Cell = string | number | null;
export type Row = Readonly<Record<string, Cell>>;

export type SqlAnswer =
  | { readonly kind: "rows"; readonly columns: readonly string[]; readonly rows: readonly Row[] }
  | { readonly kind: "ok" }
  | { readonly kind: "error"; readonly code: number; readonly message: string };

/** Columns have names even without rows. */
export const rows = (columns: readonly string[], found: readonly Row[]): SqlAnswer => ({
  kind: "rows",
  columns,
  rows: found,
});
export const ok: SqlAnswer = { kind: "ok" };
export const failed = (code: number, message: string): SqlAnswer => ({ kind: "error", code, message });

/** `list`: `*`, or columns as `NAME`, `LOWER(NAME)`, each with an optional `AS ALIAS`. */
export function selectColumns(view: SqlAnswer, list: string): SqlAnswer {
  if (view.kind !== "rows" || list === "*") return view;
  const selected: { readonly as: string; read(row: Row): Cell }[] = [];
  for (const item of list.split(/, ?/)) {
    const [, lowered, plain, alias] = /^(?:lower\((\w+)\)|(\w+))(?: as (\w+))?$/i.exec(item) ?? [];
    const column = view.columns.find((one) => one.toLowerCase() === (lowered ?? plain)?.toLowerCase());
    if (column === undefined) return failed(1054, `Unknown column '${item}' in 'field list'`);
    const read = (row: Row): Cell =>
      lowered ? (row[column]?.toString().toLowerCase() ?? null) : (row[column] ?? null);
    selected.push({ as: alias ?? item, read });
  }
  return rows(
    selected.map(({ as }) => as),
    view.rows.map((row) => Object.fromEntries(selected.map(({ as, read }) => [as, read(row)]))),
  );
}
