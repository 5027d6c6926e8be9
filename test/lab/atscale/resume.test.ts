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
    for (const host of HOSTS) {
      const names = commands.filter((one) => one.host === host).map(({ name }) => name);
      // The new plan stops a node whose processes are still ending.
      const wasHalfStopped = moment === "the first stop" && host === commands[0]?.host;
      expect(names.join(" ")).toMatch(
        wasHalfStopped ? /^(atscale_stop ){1,2}atscale_start$/ : /^atscale_stop atscale_start$/,
      );
    }
    expect(await missingRows(hosts)).toEqual([]);
  },
);
