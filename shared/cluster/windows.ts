/** The `windows` of a cluster file: its grammar, and what it is read into. Local times stay local here; the controller resolves them. */
import { z } from "zod";
import { durationSchema } from "../definition/duration.ts";
import { shorten } from "../document/nearest.ts";
import { readDuration } from "../document/spellings.ts";
import { LIMITS } from "../limits.ts";

export interface Windows {
  readonly zone: string;
  /** Missing: always, except while closed. */
  readonly open?: readonly Opening[] | undefined;
  readonly closed: readonly Freeze[];
}

export interface Opening {
  /** Days on which it begins; Sunday is 0. */
  readonly weekdays: readonly number[];
  /** Only the nth such day of a month; -1 is the last. */
  readonly nth: number | null;
  /** The time on the local clock, counted from 00:00. */
  readonly timeMs: number;
  /** Elapsed time. */
  readonly lengthMs: number;
}

/** Local dates and times, counted as if they were UTC. The end is exclusive. */
interface Freeze {
  readonly fromLocalMs: number;
  readonly untilLocalMs: number;
}

export const DAY_MS = 86_400_000;
export const LONGEST_OPENING_MS = 7 * DAY_MS;

const WEEKDAYS = ["sunday", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday"];
const ORDINALS = ["first", "second", "third", "fourth", "fifth", "1st", "2nd", "3rd", "4th", "5th"];
const OPENING = new RegExp(`^(?:every )?(?:(${ORDINALS.join("|")}|last) )?(.+?) (?:at )?(\\d\\d?:\\d\\d) for (.+)$`);
const LOCAL_TIME = /^([2-9]\d{3}-\d\d-\d\d)(?:[ t](\d\d?:\d\d))?$/;

/** Its message says what is wrong with an entry. */
class EntryError extends Error {}

function parseOpening(text: string): Opening {
  const match = OPENING.exec(text.toLowerCase());
  if (!match) throw new EntryError("is not a day, a time and a length");
  const [, ordinal, days = "", time = "", length = ""] = match;
  // "every second Sat" may mean every two weeks, and "first Sat-Sun" need not be one weekend.
  const weekdays = parseWeekdays(days);
  if (ordinal && (/^every/i.test(text) || weekdays.length > 1))
    throw new EntryError(`is ambiguous: "${ordinal}" counts one weekday within the month`);
  const lengthMs = durationSchema.safeParse(readDuration(text.slice(-length.length))).data ?? 0;
  if (lengthMs <= 0 || lengthMs > LONGEST_OPENING_MS) throw new EntryError("needs a length above 0, of at most 7 days");
  const nth = ordinal === undefined ? null : ordinal === "last" ? -1 : (ORDINALS.indexOf(ordinal) % 5) + 1;
  return { weekdays, nth, timeMs: parseTime(time), lengthMs };
}

/** "sat", "sat, sun", "fri-mon" or "daily". */
function parseWeekdays(text: string): number[] {
  if (text === "daily" || text === "day") return [...WEEKDAYS.keys()];
  const days = text.split(/ ?, ?/).flatMap((range) => {
    const [first = 0, last = first, ...more] = range.split(/ ?[-–] ?/).map((name) => {
      const day = WEEKDAYS.findIndex((full) => name.length >= 3 && `${full}s`.startsWith(name));
      if (day < 0) throw new EntryError(`has the unknown day "${name}"`);
      return day;
    });
    if (more.length > 0) throw new EntryError("has a range of more than two days");
    return Array.from({ length: ((last - first + 7) % 7) + 1 }, (_, i) => (first + i) % 7);
  });
  return [...new Set(days)];
}

function parseTime(text: string): number {
  const [hour = 0, minute = 0] = text.split(":").map(Number);
  if (hour > 23 || minute > 59) throw new EntryError("needs a time from 00:00 to 23:59");
  return (hour * 60 + minute) * 60_000;
}

function parseFreeze(text: string): Freeze {
  const [from = "", until = from, ...more] = text.toLowerCase().split(" to ");
  if (more.length > 0) throw new EntryError("has more than two dates");
  const freeze = { fromLocalMs: parseLocalTime(from, 0), untilLocalMs: parseLocalTime(until, DAY_MS) };
  if (freeze.untilLocalMs <= freeze.fromLocalMs) throw new EntryError("does not end after it begins");
  return freeze;
}

function parseLocalTime(text: string, defaultTimeMs: number): number {
  const [, date, time] = LOCAL_TIME.exec(text) ?? [];
  if (date === undefined) throw new EntryError("is not a date or a range of dates");
  if (!z.iso.date().safeParse(date).success) throw new EntryError(`names ${date}, which does not exist`);
  return Date.parse(date) + (time === undefined ? defaultTimeMs : parseTime(time));
}

/** No abbreviations: Intl takes BST for Bangladesh, and EST never has summer time. */
function parseZone(text: string): string {
  try {
    if (text.includes("/") || /^utc$/i.test(text)) {
      new Intl.DateTimeFormat("en", { timeZone: text }).format(0);
      return text;
    }
  } catch {
    // Reported below.
  }
  throw new EntryError("is not the name of a time zone");
}

const parsedBy = <T>(parse: (text: string) => T, fix: string) =>
  z.string().transform((text, context): T => {
    try {
      if (text.length > LIMITS.nameCharacters) throw new EntryError("is too long");
      return parse(text.trim().replaceAll(/\s+/g, " "));
    } catch (error) {
      if (!(error instanceof EntryError)) throw error;
      context.addIssue({ code: "custom", message: `"${shorten(text)}" ${error.message}`, params: { fix } });
      return z.NEVER;
    }
  });

export const windowsSchema = z.strictObject({
  zone: parsedBy(parseZone, "write UTC or a name such as Europe/Berlin; timedatectl list-timezones lists them"),
  open: z
    .array(parsedBy(parseOpening, 'write "Sat 22:00 for 6h", "Mon-Fri 02:00 for 90m" or "third Sun 01:00 for 4h"'))
    .min(1, "name a window, or remove `open` to allow any time")
    .max(LIMITS.openings)
    .optional(),
  closed: z
    .array(parsedBy(parseFreeze, 'write "2026-12-24", "2026-12-18 to 2027-01-04" or "2026-12-18 17:00 to 2027-01-04"'))
    .max(LIMITS.freezes)
    .default([]),
});
