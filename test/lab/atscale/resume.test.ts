/** A restart with a task is aborted and resumed, under constant writes. */
import { beforeEach, expect, test } from "vitest";
import { abortAndResume, MOMENTS, type Moment } from "../abort-and-resume.ts";
import { ADMIN, CLUSTER, HOSTS } from "./hosts.ts";
import { missingRows } from "./seen.ts";
import { restore, sharedCluster } from "./shared-cluster.ts";
import { commandsSince } from "./vendor.ts";

const MINUTE = 60_000;
const hosts = sharedCluster();

beforeEach(() => restore(hosts), 10 * MINUTE);

test.for(Object.keys(MOMENTS) as Moment[])(
  "one resume finishes a restart that was aborted during %s",
  { timeout: 25 * MINUTE },
  async (moment) => {
    const began = Date.now() / 1000;
    await abortAndResume({ hosts, admin: ADMIN, cluster: CLUSTER, nodes: HOSTS }, "restart", moment);
    const commands = await commandsSince(hosts, began);
    for (const host of HOSTS)
      expect(commands.filter((one) => one.host === host).map(({ name }) => name)).toEqual([
        "atscale_stop",
        "atscale_start",
      ]);
    expect(await missingRows(hosts)).toEqual([]);
  },
);
