/**
 * Takes out of Muster's sentences what they quote of a log, a command or a query, for text that leaves the fleet. Such a quote may contain
 * rows of a database. Pure.
 */

import { quoteCommand, quoteLog } from "./quoted-error.ts";

const LEFT_OUT = "(not sent; muster why shows it)";

/** The texts that introduce a quote. Definitions quote a query after a colon. */
const OPENINGS: readonly string[] = [quoteLog(""), quoteCommand(""), ': "'];

/**
 * Cuts each line at its first quote. A quote may contain any character and may have been shortened, so its end is not known, and the rest
 * of its line is removed too.
 */
export const omitQuotes = (text: string): string => text.split("\n").map(cutAtQuote).join("\n");

function cutAtQuote(line: string): string {
  const ends = OPENINGS.filter((one) => line.includes(one)).map((one) => line.indexOf(one) + one.indexOf(":"));
  return ends.length === 0 ? line : `${line.slice(0, Math.min(...ends))}: ${LEFT_OUT}`;
}
