/** A change with a task is aborted and resumed. The simulator records any harm. */

import { expect, test } from "vitest";
import { abortAndResume, MOMENTS, type Moment } from "../abort-and-resume.ts";
import { hostsAt, type Place } from "../hosts.ts";
import { recordedHarm } from "../stand-in/harm.ts";
import { ADMIN } from "../three-nodes/database.ts";
import { readVariant } from "../variant.ts";
import { CLUSTER, HOSTS } from "./model.ts";

const place: Place = JSON.parse(process.env.MUSTER_LAB ?? "");
const hosts = hostsAt(place);
// Only with `--layout` does the simulator judge a roll.
const verb = readVariant().layout ? "roll" : "restart";

test.for(Object.keys(MOMENTS) as Moment[])(
  `one resume finishes a ${verb} that was aborted during %s`,
  { timeout: 20 * 60_000 },
  async (moment) => {
    await abortAndResume({ hosts, admin: ADMIN, cluster: CLUSTER, nodes: HOSTS }, verb, moment);
    expect(await recordedHarm(place)).toEqual([]);
  },
);
