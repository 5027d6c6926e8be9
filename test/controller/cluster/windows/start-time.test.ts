/** `--at`, in virtual time. Judged by the commands that hosts ran. */
import { expect, onTestFinished, test, vi } from "vitest";
import { parseStartTime } from "../../../../controller/cli/commands/parse-start-time.ts";
import type { SharedCluster } from "../../../simulation/cases/shared-hosts.ts";
import { openFleet } from "./windowed-fleet.ts";

const STORE: SharedCluster = { name: "store", product: "etcd", hosts: ["h1", "h2", "h3"] };
const WINDOWED = { ...STORE, windows: { zone: "UTC", open: ["Sat 22:00 for 1h"], closed: [] } };
const AT = { at: "2027-05-01T20:00:00+02:00" };

test.for([
  ["restart", AT],
  ["roll", AT],
  ["patch", { ...AT, reboot: "never" }],
  ["drain", { ...AT, hosts: ["h1"] }],
] as const)(
  "a %s takes nothing down before its time, and leaves the cluster to others meanwhile",
  async ([verb, options]) => {
    const fleet = await openFleet(STORE);
    const { plan } = await fleet.order(verb, options);
    expect(plan?.warnings).toContain("Waits until Sat 2027-05-01 18:00 UTC, then checks again.");
    fleet.setTime("01T17:58");
    expect((await fleet.read()).sentence).toContain("Waiting for its time, Sat 2027-05-01 18:00 UTC");
    expect(fleet.ran).toEqual([]);
    expect(fleet.office().jobs.findOccupant("store")?.rests).toBe(true);
    await fleet.reaches("ended");
    expect((await fleet.read()).state).toBe("done");
    expect(fleet.ran.join()).toContain("stop");
  },
);

test("a job that has missed its time asks a person", async () => {
  const fleet = await openFleet(STORE);
  await fleet.order("restart", AT);
  fleet.setTime("02T09:00");
  await fleet.reaches("paused");
  expect((await fleet.read()).pause?.reason).toContain("its time, Sat 2027-05-01 18:00 UTC, passed");
  expect(fleet.ran).toEqual([]);
  await fleet.call("AskOrder", { order: "order.1", what: "resume" });
  await fleet.reaches("ended");
  expect(fleet.ran).toHaveLength(6);
});

test("the time must be in a window, unless that is overridden, and then the job still waits", async () => {
  const fleet = await openFleet(WINDOWED);
  expect((await fleet.order("stop", AT)).plan?.plans[0]?.refused).toMatchObject([
    { rule: "window", override: "--override window" },
  ]);
  expect(
    (await fleet.call("PlanOrder", { verb: "stop", all: true, options: { at: "2027-05-01T22:10:00Z" } })).plans[0]
      ?.refused,
  ).toEqual([]);
  await fleet.order("stop", { ...AT, overrides: ["window"] }, "approved as an exception");
  await fleet.read();
  expect(fleet.ran).toEqual([]);
  fleet.setTime("01T18:00");
  await fleet.reaches("ended");
  expect(fleet.ran).toHaveLength(3);
});

test("what cannot wait is refused, and never runs at once", async () => {
  const fleet = await openFleet(STORE);
  await expect(fleet.order("stop", { at: "2027-05-01T09:00:00Z" })).rejects.toThrow("passed more than");
  await expect(fleet.order("stop", { at: "2027-05-01T18:00" })).rejects.toThrow("with its zone");
  await expect(fleet.order("stop", { ...AT, withinSeconds: 60 })).rejects.toThrow("--at waits");
  await expect(fleet.order("start", AT)).rejects.toThrow("--at has no effect on a start");
  await expect(fleet.run("stop", AT)).rejects.toThrow("never waits");
  expect(fleet.ran).toEqual([]);
});

test("the command line reads a time in the zone of its host, and a time without a date as the next one", () => {
  vi.stubEnv("TZ", "Europe/Berlin");
  onTestFinished(() => void vi.unstubAllEnvs());
  const parse = (text: string) => parseStartTime(text, Date.parse("2027-01-31T20:00Z"));
  expect(["22:00", "2:00", "2027-07-01 22:00", "2027-07-01T22:00Z", "2027-07-01 22:00 UTC"].map(parse)).toEqual([
    ...["2027-01-31T21:00:00Z", "2027-02-01T01:00:00Z", "2027-07-01T20:00:00Z"],
    ...["2027-07-01T22:00:00Z", "2027-07-01T22:00:00Z"],
  ]);
  for (const text of ["", "tonight", "25:00", "2027-02-30 22:00", "2027-13-01 22:00", "2027-07-01", "22:00Z"])
    expect(() => parse(text), text).toThrow("write a time");
});
