/**
 * Takes out of Muster's sentences what they quote of a log, a command or a query, for text that leaves the fleet. Such a quote may contain
 * rows of a database. Pure.
 */

import { quoteCommand, quoteLog } from "./quoted-error.ts";

const LEFT_OUT = "(not sent; muster why shows it)";

/** What comes before a quote. Definitions quote a query behind a colon. */
const OPENINGS: readonly string[] = [quoteLog(""), quoteCommand(""), ': "'];

/** A quote may contain any character and may have been shortened, so its end is not known: the rest of its line goes too. */
export const omitQuotes = (text: string): string => text.split("\n").map(cutAtQuote).join("\n");

function cutAtQuote(line: string): string {
  const ends = OPENINGS.filter((one) => line.includes(one)).map((one) => line.indexOf(one) + one.indexOf(":"));
  return ends.length === 0 ? line : `${line.slice(0, Math.min(...ends))}: ${LEFT_OUT}`;
}
