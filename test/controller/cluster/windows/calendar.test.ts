import fc from "fast-check";
import { expect, test } from "vitest";
import { listWindows } from "../../../../controller/cluster/windows/calendar.ts";
import { evaluateWindow, warnOfRareWindows } from "../../../../controller/cluster/windows/window-rule.ts";
import { windowsSchema } from "../../../../shared/cluster/windows.ts";

const HOUR_MS = 3_600_000;
const read = (open?: string[], closed: string[] = [], zone = "Europe/Berlin") =>
  windowsSchema.parse({ zone, open, closed });
const show = (ms: number) => (Number.isFinite(ms) ? new Date(ms).toISOString().slice(5, 16) : "..");

// biome-ignore format: a table
test.each([
  ["a night with a missing hour", read(["Sat 22:00 for 6h"]), "2027-03-27", "03-27T21:00/03-28T03:00 04-03T20:00/04-04T02:00"],
  ["a night with a doubled hour", read(["Sat 22:00 for 6h"]), "2027-10-30", "10-30T20:00/10-31T02:00 11-06T21:00/11-07T03:00"],
  ["a range with a missing hour", read(["Sat 22:00-04:00"]), "2027-03-27", "03-27T21:00/03-28T02:00 04-03T20:00/04-04T02:00"],
  ["a range with a doubled hour", read(["Sat 22:00-04:00"]), "2027-10-30", "10-30T20:00/10-31T03:00 11-06T21:00/11-07T03:00"],
  ["a range that ends at a missing time", read(["Sun 01:00-02:30"]), "2027-03-27", "03-28T00:00/03-28T01:30 04-03T23:00/04-04T00:30"],
  ["a range that ends at a doubled time", read(["Sun 01:00-02:30"]), "2027-10-30", "10-30T23:00/10-31T00:30 11-07T00:00/11-07T01:30"],
  ["a range that is skipped", read(["Sun 02:00-03:00"]), "2027-03-27", "04-04T00:00/04-04T01:00 04-11T00:00/04-11T01:00"],
  ["ranges that never close", read(["daily 00:00-24:00"]), "2026-12-01", "../.."],
  ["a missing time", read(["Sun 02:30 for 1h"]), "2027-03-27", "03-28T01:30/03-28T02:30 04-04T00:30/04-04T01:30"],
  ["a doubled time", read(["Sun 02:30 for 10m"]), "2027-10-30", "10-31T00:30/10-31T00:40 11-07T01:30/11-07T01:40"],
  ["a missing midnight", read(["Sun 00:00 for 1h"], [], "America/Havana"), "2027-03-13", "03-14T05:00/03-14T06:00 03-21T04:00/03-21T05:00"],
  ["a change by half an hour", read(["Sun 02:15 for 1h"], [], "Australia/Lord_Howe"), "2027-10-01", "10-02T15:45/10-02T16:45 10-09T15:15/10-09T16:15"],
  ["overlapping windows", read(["Sat 22:00 for 6h", "third Sun 01:00 for 4h"]), "2027-01-17T03:30Z", "01-16T21:00/01-17T04:00 01-23T21:00/01-24T03:00"],
  ["the instant of closing", read(["Fri-Mon 22:00 for 1h"]), "2027-01-17T22:00Z", "01-18T21:00/01-18T22:00 01-22T21:00/01-22T22:00"],
  ["the last and the fifth weekday", read(["last Mon 01:00 for 1h", "fifth Sun 01:00 for 1h"]), "2027-01-26", "01-31T00:00/01-31T01:00 02-22T00:00/02-22T01:00"],
  ["a freeze that cuts two windows", read(["Sat 22:00 for 6h"], ["2026-12-20 to 2027-01-02"]), "2026-12-19", "12-19T21:00/12-19T23:00 01-02T23:00/01-03T03:00"],
  ["a freeze within a window", read(["Sat 22:00 for 6h"], ["2027-10-31 02:10 to 2027-10-31 02:20"]), "2027-10-30", "10-30T20:00/10-31T00:10 10-31T01:20/10-31T02:00"],
  ["freezes alone", read(undefined, ["2026-12-25", "2026-12-24"]), "2026-12-01", "../12-23T23:00 12-25T23:00/.."],
  ["windows that never close", read(["daily 00:00 for 25h"]), "2026-12-01", "../.."],
])("resolves %s", (_, windows, from, expected) => {
  const spans = [...listWindows([windows], Date.parse(from)).take(2)];
  expect(spans.map(({ opensMs, closesMs }) => `${show(opensMs)}/${show(closesMs)}`).join(" ")).toBe(expected);
});

test("common windows are exactly the hours that every cluster has opened and none has frozen", () => {
  const mondayMs = Date.UTC(2027, 1, 1);
  const opening = fc.record({ hour: fc.nat(167), length: fc.integer({ min: 1, max: 50 }) });
  const cluster = fc.record({ open: fc.array(opening, { minLength: 1, maxLength: 3 }), frozen: fc.nat(8) });
  const property = fc.property(fc.array(cluster, { minLength: 1, maxLength: 2 }), (clusters) => {
    const weekday = (hour: number) => new Date(mondayMs + hour * HOUR_MS).toUTCString().slice(0, 3);
    const hours = Array.from({ length: 336 }, (_, hour) => hour);
    const expected = hours.filter((at) =>
      clusters.every(
        ({ open, frozen }) =>
          Math.floor(at / 24) !== frozen && open.some(({ hour, length }) => (at - hour + 168) % 168 < length),
      ),
    );
    fc.pre(expected.length > 0);
    const all = clusters.map(({ open, frozen }) =>
      read(
        open.map(({ hour, length }) => `${weekday(hour)} ${hour % 24}:00 for ${length}h`),
        [`2027-02-0${frozen + 1}`],
        "UTC",
      ),
    );
    const spans = [...listWindows(all, mondayMs).take(15)];
    const isOpen = (ms: number) => spans.some(({ opensMs, closesMs }) => opensMs <= ms && ms < closesMs);
    expect(hours.filter((at) => isOpen(mondayMs + at * HOUR_MS))).toEqual(expected);
  });
  fc.assert(property, { numRuns: 40 });
});

test("work waits for the first window that is long enough", () => {
  const pg = { name: "pg", windows: read(["daily 22:00 for 1h", "Sun 01:00 for 4h"], [], "UTC") };
  const judge = (hours: number | null, time: string) =>
    evaluateWindow([pg], hours && hours * HOUR_MS, Date.parse(`2027-02-01T${time}Z`));
  expect([judge(0.5, "22:30"), judge(null, "22:45")]).toEqual([{ is: "open" }, { is: "open" }]);
  expect(judge(0.5, "22:31")).toMatchObject({ opens: "Tue 2027-02-02 22:00 UTC" });
  expect(judge(null, "22:46")).toMatchObject({ opens: "Tue 2027-02-02 22:00 UTC" });
  expect(judge(2, "22:00")).toMatchObject({ opens: "Sun 2027-02-07 01:00 UTC" });
  expect(judge(4, "22:00").is).toBe("never");
});

test("a long time without a window is a warning", () => {
  const pg = { name: "pg", windows: read(["third Sun 01:00 for 4h"], ["2027-03-21"]) };
  expect(warnOfRareWindows(pg, Date.parse("2027-01-18"))).toEqual([]);
  expect(warnOfRareWindows(pg, Date.parse("2027-02-22"))).toEqual([expect.stringContaining("Sun 2027-04-18 01:00")]);
});

test.each(["saturday  22:00 for 6 hours", "every SAT at 22:00 for 360 min", "Saturdays\u00a022:00 for 5h60m"])(
  "reads %s",
  (text) => {
    expect(read([text])).toEqual(read(["Sat 22:00 for 6h"]));
  },
);

test.each([
  ["Saturday 10pm for 6 hours", "Sat 22:00 for 6h"],
  ["weekdays 02:00 for 1h", "Mon-Fri 02:00 for 1h"],
  ["every weekday at 12:30 a.m. for 1 hour and 30 minutes", "Mon-Fri 00:30 for 90m"],
  ["weekends noon to 5 PM", "Sat,Sun 12:00 for 5h"],
  ["Sat and Sun 12pm-midnight", "Sat,Sun 12:00 for 12h"],
  ["Mon to Fri from 22:00 until 4:00", "Mon-Fri 22:00 for 6h"],
  ["Sat 10pm – 4am", "Sat 22:00 for 6h"],
  ["Sat 09:00-05:00", "Sat 09:00 for 20h"],
  ["Fri 22:00 - Mon 06:00", "Fri 22:00 for 56h"],
  ["last Sun 1:00-5:00", "last Sun 01:00 for 4h"],
])("%s is %s", (text, plain) => {
  const list = (entry: string) => [...listWindows([read([entry], [], "UTC")], Date.UTC(2027, 0)).take(8)];
  expect(list(text)).toEqual(list(plain));
});

test.each([
  ...[" – ", "–", " - ", "-", "..", " through "].map((dash) => [`2026-12-05${dash}2026-12-13`, "05T00:00", "14T00:00"]),
  ["2026-12-05 5pm — 2026-12-13 08:00", "05T17:00", "13T08:00"],
  ["2026-12-05 17:00-20:00", "05T17:00", "05T20:00"],
  ["2026-12-05T17:00 to 2026-12-13", "05T17:00", "14T00:00"],
])("reads the freeze %s", (text, from, until) => {
  expect(read(undefined, [text]).closed).toEqual([
    { fromLocalMs: Date.parse(`2026-12-${from}Z`), untilLocalMs: Date.parse(`2026-12-${until}Z`) },
  ]);
});

test.each([
  ...["9:00-5:00", "10:00-11pm", "10-4am", "22:00-22:00", "22:00-Sat 04:00", "22:00-24:30"].map((times) => ({
    open: [`Sat ${times}`],
  })),
  ...["midnight", "12am", "13pm", "10"].map((time) => ({ open: [`Sat ${time} for 1h`] })),
  { open: ["Mon-Fri 22:00 - Sat 04:00"] },
  { open: ["Sat 22:00-04:00, Sun 22:00-04:00"] },
  ...["2026-12-05 22:00-04:00", "2026-12-05 - 13", "2026-12-05 to 17:00", "2026-12-05 to 2026-12-13 midnight"].map(
    (text) => ({ closed: [text] }),
  ),
  ...[
    "Sat 22:00",
    "Sat 24:00 for 1h",
    "Sat 22:00 for 6",
    "Sat 22:00 for 0h",
    "Sat 22:00 for 1M",
    "Sat 22:00 for 8d",
  ].map((text) => ({ open: [text] })),
  ...["Sam", "every second Sat", "first Sat-Sun", "sixth Sun"].map((days) => ({ open: [`${days} 22:00 for 1h`] })),
  ...["2027-02-30", "01/02/2027", "2027-01-04 to 2026-12-18", "2027-01-04 12:00"].map((text) => ({ closed: [text] })),
  ...["BST", "+01:00", "Europe/Berln", undefined].map((zone) => ({ zone })),
  { open: [] },
])("refuses %j", (wrong) => {
  expect(windowsSchema.safeParse({ zone: "UTC", ...wrong }).success).toBe(false);
});
