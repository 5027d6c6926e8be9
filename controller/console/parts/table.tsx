/** A table with column headings. On a phone each row becomes a card, in which each value has its heading beside it. */
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";

export interface Column<Row> {
  readonly heading: string;
  readonly cell: (row: Row) => ComponentChildren;
  readonly class?: string;
}

interface TableProps<Row> {
  /** What the rows are, in the plural. */
  readonly of: string;
  readonly class?: string;
  /** The first names the row. */
  readonly columns: readonly Column<Row>[];
  readonly rows: readonly Row[];
  readonly keyOf: (row: Row) => string;
  /** A line below the row's cells, across the table. */
  readonly detail?: (row: Row) => ComponentChildren;
  /** So many rows are shown until somebody asks for all. */
  readonly first?: number;
}

export const FIRST_ROWS = 25;

export function Table<Row>({ of, columns, rows, keyOf, detail, first = FIRST_ROWS, ...look }: TableProps<Row>) {
  const [showsAll, setShowsAll] = useState(false);
  const shown = showsAll ? rows : rows.slice(0, first);
  return (
    <>
      <table class={`list ${look.class ?? ""}`} aria-label={of}>
        <thead>
          <tr>
            {columns.map((column) => (
              <th key={column.heading} scope="col" class={column.class}>
                {column.heading}
              </th>
            ))}
          </tr>
        </thead>
        {shown.map((row) => (
          <TableRow key={keyOf(row)} columns={columns} row={row} detail={detail?.(row)} />
        ))}
      </table>
      {shown.length < rows.length && (
        <p class="cut">
          {shown.length} of {rows.length} {of}.
          <button type="button" onClick={() => setShowsAll(true)}>
            Show all {of}
          </button>
        </p>
      )}
    </>
  );
}

interface TableRowProps<Row> {
  readonly columns: readonly Column<Row>[];
  readonly row: Row;
  readonly detail: ComponentChildren;
}

function TableRow<Row>({ columns, row, detail }: TableRowProps<Row>) {
  const [name, ...others] = columns;
  return (
    <tbody>
      <tr>
        <th scope="row">{name?.cell(row)}</th>
        {others.map((column) => (
          <td key={column.heading} class={column.class} data-heading={column.heading}>
            {column.cell(row) || null}
          </td>
        ))}
      </tr>
      {detail && (
        <tr class="detail">
          <td colSpan={columns.length}>{detail}</td>
        </tr>
      )}
    </tbody>
  );
}
