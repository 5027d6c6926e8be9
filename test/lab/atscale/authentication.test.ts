import { beforeEach, expect, test } from "vitest";
import { until } from "../until.ts";
import { CLUSTER } from "./hosts.ts";
import { clusterSeen, muster } from "./muster.ts";
import { restore, sharedCluster } from "./shared-cluster.ts";

const MINUTE = 60_000;
const FAULT = "/run/authentication-bad";
const hosts = sharedCluster();

const readStatus = async (): Promise<string> =>
  (await muster(hosts, `status ${CLUSTER}`)).stdout.replaceAll(/\s+/g, " ");

beforeEach(() => restore(hosts), 10 * MINUTE);

test("a cluster is not up while an authentication service says that it is bad", { timeout: 10 * MINUTE }, async () => {
  await until("the cluster is up", 3 * MINUTE, async () => (await clusterSeen(hosts))?.state === "up");
  expect(await readStatus()).toContain("Design Center OK, authentication OK");
  await hosts.run("at-eng2", ["touch", FAULT]);
  try {
    await until("the status names it", MINUTE, async () => (await readStatus()).includes("reports the status bad"));
    expect((await clusterSeen(hosts))?.state).not.toBe("up");
  } finally {
    await hosts.run("at-eng2", ["rm", FAULT]);
  }
});
