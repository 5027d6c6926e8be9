/** Decodes text as editors, shells and browsers leave it: with a byte order mark, and with characters that look like a space or like nothing. Pure. */

const ENCODING_BY_MARK: Readonly<Record<string, string>> = { fffe: "utf-16le", feff: "utf-16be" };

/** UTF-8, or UTF-16 with a byte order mark. UTF-8 keeps its mark, which is part of a file's digest. */
export function decodeText(bytes: Buffer): string {
  const encoding = ENCODING_BY_MARK[bytes.toString("hex", 0, 2)];
  return new TextDecoder(encoding, { ignoreBOM: encoding === undefined }).decode(bytes);
}

const SPACES = /[\u00a0\u2000-\u200a\u202f\u205f\u3000]/g;
/** Soft hyphen, zero-width space, direction marks, word joiner, byte order mark. */
const INVISIBLE = /[\u00ad\u200b\u200e\u200f\u2060\ufeff]/g;
const HYPHENS = /[\u2010\u2011]/g;
const LINE_ENDS = /\r(?![\r\n])|[\u2028\u2029]/g;
/** A Markdown code fence around the whole text. */
const FENCE = /^\s*```\w*(?=[ \r]*\n)/;
/** Replacing takes memory for each match, so a long text is done in pieces. */
const PIECES = /.{1,65536}\r*\n?/gs;

export const isNormalText = (text: string): boolean =>
  [SPACES, INVISIBLE, HYPHENS, LINE_ENDS, FENCE].every((pattern) => text.search(pattern) < 0);

/** The text as it looks on a screen. */
export function normalizeText(text: string): string {
  if (isNormalText(text)) return text;
  const isFenced = FENCE.test(text) && text.trimEnd().endsWith("\n```");
  const inner = isFenced ? text.slice(0, text.lastIndexOf("```")).replace(/```\w*/, "") : text;
  return inner.replace(PIECES, (piece) =>
    piece.split(SPACES).join(" ").replace(INVISIBLE, "").split(HYPHENS).join("-").split(LINE_ENDS).join("\n"),
  );
}
