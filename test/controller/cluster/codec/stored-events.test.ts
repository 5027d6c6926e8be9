import { expect, test } from "vitest";
import { decodeEvent, encodeEvent } from "../../../../controller/cluster/codec/stored-events.ts";
import { decodeOptions, encodeOptions } from "../../../../controller/cluster/codec/stored-options.ts";
import { readSteps } from "../../../../controller/store/jobs/job.ts";
import type { PlannedStep } from "../../../../controller/store/jobs/job-events.ts";
import { newerType } from "../../../../controller/store/known-events.ts";

const BASE = { overrides: [], without: [], leader: null };

test("a step of a patch is read as one, and written again with the same bytes", () => {
  const taskJob = { order: "order.3", approved: [], isLast: true };
  const options = { ...BASE, ofHost: true, job: "patch", rebooted: ["a"], nodes: [], taskJob, checks: "refuse" };
  const stored = { type: "run-created", options, order: { id: "order.3", step: 0 }, who: "ann" };
  const event = decodeEvent(stored) as object;
  expect(event).toEqual({
    type: "run-created",
    options: {
      ...BASE,
      job: "patch",
      nodes: [],
      origin: {
        is: "host-step",
        outage: "begins",
        rebooted: ["a"],
        taskJob: { job: "order.3", approved: [], isLast: true },
      },
    },
    parentJob: { id: "order.3", step: 0 },
    who: "ann",
  });
  expect(JSON.stringify(encodeEvent(event))).toBe(JSON.stringify(stored));
});

test.for([
  [{ unattended: true }, { is: "unattended" }],
  [
    { checks: "midway", unattended: true },
    { is: "unattended", outage: "continues" },
  ],
  [
    { warnsOfBoot: true, checks: "skip", seenOff: ["h"] },
    { is: "deadline-step", warnsOfBoot: true, seenOff: ["h"] },
  ],
  [
    { ofRestart: true, checks: "refuse" },
    { is: "restart-step", outage: "begins" },
  ],
  [{ warnsOfBoot: true }, { is: "cluster-step", warnsOfBoot: true }],
] as const)("the flags %j stand for the origin %j", ([flags, origin]) => {
  expect(decodeOptions({ ...BASE, ...flags })).toEqual({ ...BASE, origin });
  expect(JSON.stringify(encodeOptions({ ...BASE, origin }))).toBe(JSON.stringify({ ...BASE, ...flags }));
});

test("the events that only earlier releases wrote are understood", () => {
  const steps = [{ cluster: "", verb: "patch", host: "a", unit: "a", after: [] }];
  expect(decodeEvent({ type: "host-order-created", order: "order.1", steps })).toEqual({
    type: "order-created",
    job: "order.1",
    steps: [{ cluster: "", verb: "patch", host: "a", batch: "a", after: [] }],
  });
  expect(newerType(decodeEvent({ type: "tasks-announced" }))).toBeNull();
  expect(newerType(decodeEvent({ type: "of-a-later-release" }))).toBe("of-a-later-release");
});

test("the types of steps keep each field to its kind", () => {
  const host = { cluster: "", host: "a", after: [] } as const;
  // @ts-expect-error: only the commands of a patch run in waves.
  const wrong: PlannedStep = { ...host, verb: "power-off", clusters: [], wave: 1 };
  expect(readSteps([wrong, { ...host, verb: "reboot", wave: 1 }]).map(({ kind }) => kind)).toEqual([
    "power",
    "command",
  ]);
});
