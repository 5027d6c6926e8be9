/** Splits and shortens text for people without leaving a quotation or bracket open. Pure, in linear time. */

const CLOSERS: Readonly<Record<string, string>> = { "(": ")", "[": "]", "{": "}", '"': '"', "'": "'" };
const isQuote = (mark: string | undefined): boolean => mark === '"' || mark === "'";
const isInWord = (character = ""): boolean => /[\p{L}\p{N}]/u.test(character);

/** Updates `open`, the closing marks that are still due, for the character at `at`. An apostrophe is no quote. */
function trackMarks(open: string[], text: string, at: number): void {
  const mark = text.charAt(at);
  const due = open.at(-1);
  const closer = CLOSERS[mark];
  if (mark === due) {
    const isLiteral = isQuote(mark) && (text[at - 1] === "\\" || (mark === "'" && isInWord(text[at + 1])));
    if (!isLiteral) open.pop();
  } else if (closer && !isQuote(due) && !(mark === "'" && isInWord(text[at - 1]))) open.push(closer);
}

/** The items of a list with commas. A comma inside a quotation or bracket separates nothing. */
export function splitItems(text: string): string[] {
  const items: string[] = [];
  const open: string[] = [];
  let from = 0;
  for (let at = 0; at < text.length; at += 1) {
    trackMarks(open, text, at);
    if (open.length > 0 || !text.startsWith(", ", at)) continue;
    items.push(text.slice(from, at));
    from = at + 2;
  }
  return [...items, text.slice(from)];
}

/** Only a broken or hostile text is nested deeper. */
const MAX_CLOSED = 8;

/**
 * Ends the text with the last word that fits in `max` characters. A quotation or bracket that is open there is kept
 * whole if it ends within twice that length. A longer one gets the ellipsis, and is closed after it.
 */
export function shortenText(text: string, max: number, ellipsis = "…"): string {
  if (text.length <= max) return text;
  const room = Math.max(0, max - ellipsis.length - 1);
  const blank = text.lastIndexOf(" ", room);
  const cut = blank > room / 2 ? blank : room;
  const open: string[] = [];
  let end = 0;
  for (; end < cut; end += 1) trackMarks(open, text, end);
  const closers = open.slice(0, MAX_CLOSED).reverse().join("");
  for (; open.length > 0 && end < Math.min(text.length, 2 * max); end += 1) trackMarks(open, text, end);
  if (open.length > 0) return `${text.slice(0, cut).toWellFormed()} ${ellipsis}${closers}`;
  return end === text.length ? text : `${text.slice(0, end).toWellFormed()} ${ellipsis}`;
}
