/** Reads the value of `--at`. */
import { InvalidArgumentError } from "commander";

const FORM = /^(?:(\d{4}-\d\d-\d\d)[T ])?(\d\d?):(\d\d(?::\d\d(?:\.\d{1,3})?)?) ?(Z|UTC|[+-]\d\d:\d\d)?$/;
const FIX = 'write a time such as 22:00, "2027-01-09 22:00" or 2027-01-09T22:00+01:00';

/** Without a zone it is this host's time, and without a date the next such time. Returns it in UTC, as the API takes it. */
export function parseStartTime(text: string, nowMs: number = Date.now()): string {
  const [, day, hour, rest, zone = ""] = FORM.exec(text.trim()) ?? [];
  if (hour === undefined || (zone !== "" && day === undefined)) throw new InvalidArgumentError(FIX);
  const readOn = (date: string): number =>
    Date.parse(`${date}T${hour.padStart(2, "0")}:${rest}${zone.replace("UTC", "Z")}`);
  const atMs = day ? readOn(day) : [0, 1].map((days) => readOn(formatLocalDay(nowMs, days))).find((ms) => ms > nowMs);
  // Date.parse takes the 30th of February for a day in March.
  if (!atMs || (day && !new Date(day).toISOString().startsWith(day))) throw new InvalidArgumentError(FIX);
  return new Date(atMs).toISOString().replace(".000Z", "Z");
}

function formatLocalDay(nowMs: number, daysLater: number): string {
  const now = new Date(nowMs);
  return new Date(Date.UTC(now.getFullYear(), now.getMonth(), now.getDate() + daysLater)).toISOString().slice(0, 10);
}
