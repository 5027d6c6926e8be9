/**
 * Aligned rows under a header. The last column takes the remaining width and wraps. If the screen is too narrow, each
 * row becomes a short block.
 */
import { paint, type TextStyle, type Tone } from "./style.ts";
import { textWidth } from "./text-width.ts";
import { clip, padTo, wrap, wrapInTone } from "./wrap.ts";

export interface Row {
  readonly cells: readonly string[];
  readonly tone?: Tone;
  /** Spans all columns after its cells. */
  readonly line?: string;
}

const GAP = "  ";
/** A narrower last column would contain only one word per line. */
const LEAST_LAST = 18;

/** `widths`: by title, where other columns wrap too. They break no word, because it may be an address. */
export function columns(
  header: readonly string[],
  rows: readonly Row[],
  style: TextStyle,
  widths: Readonly<Record<string, number>> = {},
): string[] {
  const cellLines = (row: Row, i: number): string[] => {
    const [text, max] = [cell(row, i), widths[header[i] ?? ""]];
    return max === undefined ? [text] : wrap(text, Math.max(max, ...text.split(" ").map(textWidth)));
  };
  const fixed = header
    .slice(0, -1)
    .map((title, i) => Math.max(textWidth(title), ...rows.flatMap((row) => cellLines(row, i).map(textWidth))));
  const left = style.width - fixed.reduce((sum, width) => sum + width + GAP.length, 0);
  const last = header.length - 1;
  const longest = Math.max(...rows.map((row) => textWidth(cell(row, last))), 0);
  if (left < Math.min(LEAST_LAST, longest))
    return rows.flatMap((row) => across(row, style) ?? block(header, row, style));
  const span = (row: Row): string[] | null => {
    if (row.line === undefined || row.cells.length === 0) return across(row, style);
    const lead = row.cells.map((text, i) => padTo(text, fixed[i] ?? 0) + GAP).join("");
    return wrapInTone(style, row.tone ?? "plain", lead, row.line);
  };
  const lines = (row: Row) => {
    const cells = [...fixed.map((_, i) => cellLines(row, i)), wrap(cell(row, last), left)];
    return Array.from({ length: Math.max(...cells.map(({ length }) => length)) }, (_, line) =>
      cells
        .map((texts, i) => padTo(texts[line] ?? "", fixed[i] ?? 0))
        .join(GAP)
        .trimEnd(),
    );
  };
  return [
    ...lines({ cells: header }).map((line) => paint(style, "dim", line)),
    ...rows.flatMap((row) => span(row) ?? lines(row).map((line) => paint(style, row.tone ?? "plain", line))),
  ];
}

/** Like `columns`, with one line for each row: unless the style is wide, the last column is cut short. */
export function renderList(header: readonly string[], rows: readonly Row[], style: TextStyle): string[] {
  const last = header.length - 1;
  const measure = (title: string, i: number): number =>
    rows.reduce((max, row) => Math.max(max, textWidth(cell(row, i))), textWidth(title));
  const left = style.width - header.slice(0, last).reduce((sum, title, i) => sum + measure(title, i) + GAP.length, 0);
  if (style.isWide || left < -GAP.length) return columns(header, rows, style);
  const shorten = (cells: readonly string[]): string[] =>
    left < LEAST_CLIPPED ? cells.slice(0, last) : cells.with(last, clip(cells[last] ?? "", left));
  const shortened = rows.map((row) => ({ ...row, cells: shorten(row.cells) }));
  return columns(shorten(header), shortened, style);
}

/** A narrower last column of a list is left out. */
const LEAST_CLIPPED = 12;

function across({ cells, line, tone }: Row, style: TextStyle): string[] | null {
  if (line === undefined) return null;
  const lead = /^ */.exec(line)?.[0] ?? "";
  return wrapInTone(style, tone ?? "plain", lead, [...cells, line].join(" "));
}

function block(header: readonly string[], row: Row, style: TextStyle): string[] {
  const lead = [cell(row, 0), header[0] === "" ? cell(row, 1) : ""].filter((text) => text !== "").join(" ");
  const rest = header
    .map((title, i) => ({ title: title.toLowerCase(), text: cell(row, i) }))
    .slice(header[0] === "" ? 2 : 1)
    .filter(({ text }) => text !== "");
  const lines = [
    ...wrap(lead, style.width),
    ...rest.flatMap(({ title, text }) =>
      wrap(title === "" ? text : `${title}: ${text}`, style.width - 4).map((line, i) =>
        i === 0 ? `  ${line}` : `    ${line}`,
      ),
    ),
  ];
  return lines.map((line) => paint(style, row.tone ?? "plain", line));
}

const cell = (row: Row, index: number) => (row.cells[index] ?? "").replaceAll(/\s+/g, " ");
