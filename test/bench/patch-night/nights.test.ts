import { expect, test } from "vitest";
import { type Downtime, findFaults, formatNights, type HostRecord, type Night, sumDowntimes } from "./nights.ts";

const down = (host: string, fromMs: number, toMs: number): Downtime => ({ host, fromMs, toMs });
const record = (host: string, configuredMs: number[], boots = 1): HostRecord => ({ host, configuredMs, boots });
const ROLL = { watched: ["a", "b"], hasOutage: false, boots: 1 };
const IN_TURN = [down("a", 10, 20), down("b", 30, 40)];

test("time in which several nodes are down counts once, and a pause between them not at all", () => {
  expect(sumDowntimes([down("c", 100, 110), down("a", 10, 50), down("b", 20, 30), down("b", 40, 60)])).toBe(60);
});

test("a roll and an outage that keep the rules have no fault", () => {
  expect(findFaults([record("a", [15]), record("b", [35])], IN_TURN, ROLL)).toEqual([]);
  const together = [down("b", 10, 50), down("a", 20, 40)];
  expect(findFaults([record("unwatched", [30])], together, { ...ROLL, hasOutage: true })).toEqual([]);
});

test.each([
  ["a has installed nothing", record("a", []), IN_TURN, ROLL],
  ["a was patched while these nodes were down: none", record("a", [15, 25]), IN_TURN, ROLL],
  ["a was patched while these nodes were down: a, b", record("a", [15]), [...IN_TURN, down("b", 12, 18)], ROLL],
  ["a was patched while these nodes were down: a", record("a", [15]), IN_TURN, { ...ROLL, hasOutage: true }],
  ["a has booted 0 times", record("a", [15], 0), IN_TURN, ROLL],
  ["a does not serve at the end", record("a", [15]), [down("a", 10, Number.POSITIVE_INFINITY)], ROLL],
])("a night is invalid if %s", (fault, one, downtimes, rules) => {
  expect(findFaults([one], downtimes, rules)).toEqual([fault]);
});

test("a contender is compared only with nights under the same conditions", () => {
  const night = (contender: Night["contender"], downMs: number, rebootSeconds = 60): Night => ({
    ...{ product: "patroni", megabytes: 250, rebootSeconds, uptimeSeconds: 60, contender, downMs },
    ...{ beganMs: 0, totalMs: 0, gapMs: 0, bytesWhileDown: 0, load: 0, downtimes: [], records: [], output: "" },
  });
  const text = formatNights([
    ...[night("usual", 400_000), night("muster", 220_000), night("floor", 200_000)],
    night("muster", 30_000, 0),
  ]);
  expect(text).toContain("| Muster | 1 | 220.0 | 1.10 | 0.55 |");
  expect(text).toMatch(/no reboot.*\| Muster \| 1 \| 30.0 \| {2}\| {2}\|/s);
});
