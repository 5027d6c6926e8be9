/** The `windows` of a cluster file: its grammar, and what it is read into. Local times stay local here; the controller resolves them. */
import { z } from "zod";
import { allowPhrases } from "../document/fit-schema.ts";
import { shorten } from "../document/nearest.ts";
import { readDuration } from "../duration-text.ts";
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
  /** Elapsed time, unless `endsByClock`. */
  readonly lengthMs: number;
  /** Written as a range: the length is counted on the local clock, so a clock change does not move the end. */
  readonly endsByClock?: true;
}

/** Local dates and times, counted as if they were UTC. The end is exclusive. */
interface Freeze {
  readonly fromLocalMs: number;
  readonly untilLocalMs: number;
}

const HOUR_MS = 3_600_000;
export const DAY_MS = 86_400_000;
export const LONGEST_OPENING_MS = 7 * DAY_MS;

const WEEKDAYS = ["sunday", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday"];
const ORDINALS = ["first", "second", "third", "fourth", "fifth", "1st", "2nd", "3rd", "4th", "5th"];
const DAY_GROUPS: Readonly<Record<string, string>> = {
  daily: "sun-sat",
  day: "sun-sat",
  weekday: "mon-fri",
  weekend: "sat-sun",
};
const TIME = String.raw`(?:\d\d?(?::\d\d)? ?[ap]\.?m\.?|\d\d?:\d\d(?::00)?|noon|midnight)`;
const UNTIL = "(?: ?[-‐‑–—−] ?| ?\\.\\. ?| to | through )";
const DATE = String.raw`[2-9]\d{3}-\d\d-\d\d`;
const OPENING = new RegExp(
  `^(?:every )?(?:(${ORDINALS.join("|")}|last) )?(.+?),? (?:at |from )?(${TIME})` +
    `(?: for (.+)|(?:${UNTIL}| until )(?:([a-z]+) )?(${TIME}))$`,
);
const FREEZE = new RegExp(`^(${DATE})(?:[ t](${TIME}))?(?:${UNTIL}(?:(${DATE})(?:[ t](${TIME}))?|(${TIME})))?$`);

/** Its message says what is wrong with an entry. */
class EntryError extends Error {}

function parseOpening(text: string): Opening {
  const match = OPENING.exec(text.toLowerCase());
  if (!match) throw new EntryError("is not a day, a time, and a length or an end");
  const [, ordinal, days = "", time = "", length, endDay, endTime = ""] = match;
  // "every second Sat" may mean every two weeks, and "first Sat-Sun" need not be one weekend.
  const weekdays = parseWeekdays(days);
  if (ordinal && (/^every/i.test(text) || weekdays.length > 1))
    throw new EntryError(`is ambiguous: "${ordinal}" counts one weekday within the month`);
  const nth = ordinal === undefined ? null : ordinal === "last" ? -1 : (ORDINALS.indexOf(ordinal) % 5) + 1;
  const begin = { weekdays, nth, timeMs: parseBegin(time) };
  if (length === undefined)
    return { ...begin, lengthMs: measureRange(weekdays, time, endDay, endTime), endsByClock: true };
  // As typed: 1M is not 1m.
  const lengthMs = readDuration(text.slice(-length.length))?.ms ?? 0;
  if (lengthMs <= 0 || lengthMs > LONGEST_OPENING_MS)
    throw new EntryError("needs a length above 0, of at most 7 days, with its unit");
  return { ...begin, lengthMs };
}

/** On the local clock. Without a day, an end before the begin is on the next day. */
function measureRange(weekdays: readonly number[], time: string, endDay: string | undefined, endTime: string): number {
  const withinDayMs = measureTimes(time, endTime, endDay === undefined);
  if (withinDayMs === 0 && endDay === undefined) throw new EntryError("is ambiguous: it ends when it begins");
  if (endDay === undefined) return withinDayMs > 0 ? withinDayMs : withinDayMs + DAY_MS;
  const [first = 0, ...others] = weekdays;
  if (others.length > 0) throw new EntryError("is ambiguous: it begins on several days and ends on one");
  const lengthMs = ((parseWeekday(endDay) - first + 7) % 7) * DAY_MS + withinDayMs;
  if (lengthMs <= 0) throw new EntryError("does not end after it begins");
  return lengthMs;
}

/** Negative if the end is earlier in the day. Refuses "9:00-5:00" and "10:00-11pm", where a time may lack its "pm". */
function measureTimes(time: string, endTime: string, isOneDay: boolean): number {
  const lengthMs = (isOneDay ? parseTime(endTime) || DAY_MS : parseEnd(endTime)) - parseBegin(time);
  const [from, until] = [time, endTime].map((one) =>
    /[ap]\.?m/.test(one) ? "12h" : /^([1-9]|1[0-2]):/.test(one) ? "either" : "24h",
  );
  const isMixed = from !== until && from !== "24h" && until !== "24h";
  const mayBeAfternoon = until === "either" && parseBegin(time) < 13 * HOUR_MS && lengthMs < 0;
  if (isOneDay && (isMixed || mayBeAfternoon))
    throw new EntryError("is ambiguous: give both times am or pm, or write a length");
  return lengthMs;
}

/** "sat", "sat, sun", "fri-mon", "weekdays" or "daily". */
function parseWeekdays(text: string): number[] {
  const days = text.split(/ ?, ?(?:and )?| and | & /).flatMap((written) => {
    const group = written.replace(/s$/, "");
    const range = (Object.hasOwn(DAY_GROUPS, group) && DAY_GROUPS[group]) || written;
    const [first = 0, last = first, ...more] = range.split(new RegExp(UNTIL)).map(parseWeekday);
    if (more.length > 0) throw new EntryError("has a range of more than two days");
    return Array.from({ length: ((last - first + 7) % 7) + 1 }, (_, i) => (first + i) % 7);
  });
  return [...new Set(days)];
}

function parseWeekday(name: string): number {
  const day = WEEKDAYS.findIndex((full) => name.length >= 3 && `${full}s`.startsWith(name));
  if (day < 0) throw new EntryError(`has the unknown day "${name}"`);
  return day;
}

/** From 00:00 to 24:00. */
function parseTime(text: string): number {
  const clock = text === "noon" ? "12:00" : text === "midnight" ? "00:00" : text;
  const [hour = 0, minute = 0] = clock.match(/\d+/g)?.map(Number) ?? [];
  const half = /[ap]/.exec(clock)?.[0];
  const ms = (half ? (hour % 12) + (half === "p" ? 12 : 0) : hour) * HOUR_MS + minute * 60_000;
  if (minute > 59 || ms > DAY_MS || (half && (hour < 1 || hour > 12)))
    throw new EntryError(`has no such time as ${text}`);
  return ms;
}

/** A time on a named day, whose midnight could be either of two. */
function parseEnd(text: string): number {
  const ms = parseTime(text);
  if (ms === 0 && text.includes("m"))
    throw new EntryError(`is ambiguous: for ${text}, write 00:00 of the day that begins`);
  return ms;
}

function parseBegin(text: string): number {
  const ms = parseEnd(text);
  if (ms === DAY_MS) throw new EntryError("needs to begin at a time from 00:00 to 23:59");
  return ms;
}

function parseFreeze(text: string): Freeze {
  const [, date, time, endDate, endTime, endSameDay] = FREEZE.exec(text.toLowerCase()) ?? [];
  if (date === undefined) throw new EntryError("is not a date or a range of dates");
  const fromLocalMs = parseDate(date) + parseBegin(time ?? "00:00");
  const untilLocalMs = endSameDay
    ? fromLocalMs + measureTimes(time ?? "00:00", endSameDay, true)
    : parseDate(endDate ?? date) + parseEnd((endDate ? endTime : time) ?? "24:00");
  if (endSameDay && !time) throw new EntryError("has a time for its end and none for its begin");
  if (untilLocalMs <= fromLocalMs) throw new EntryError("does not end after it begins");
  return { fromLocalMs, untilLocalMs };
}

function parseDate(date: string): number {
  if (!z.iso.date().safeParse(date).success) throw new EntryError(`names ${date}, which does not exist`);
  return Date.parse(date);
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
    .array(
      allowPhrases(
        parsedBy(parseOpening, 'write "Sat 22:00-04:00", "Mon-Fri 02:00 for 90m" or "third Sun 01:00 for 4h"'),
      ),
    )
    .min(1, "name a window, or remove `open` to allow any time")
    .max(LIMITS.openings)
    .optional(),
  closed: z
    .array(
      allowPhrases(
        parsedBy(parseFreeze, 'write "2026-12-24", "2026-12-18 to 2027-01-04" or "2026-12-18 17:00 to 2027-01-04"'),
      ),
    )
    .max(LIMITS.freezes)
    .default([]),
});
