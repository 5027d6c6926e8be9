/**
 * States of real members that the shared procedures do not reach: a full database, a cut cable, a replaced disk, a learner.
 */
import { afterEach, beforeEach, expect, test } from "vitest";
import type { PlanDocument } from "../../../controller/cli/output/plan/plan-document.ts";
import { ADMIN } from "../three-nodes/database.ts";
import { judge, untilItWrites } from "../three-nodes/judge.ts";
import { muster, restore, sharedCluster } from "../three-nodes/shared-cluster.ts";
import { until } from "../until.ts";
import { readVariant } from "../variant.ts";
import { etcd, listMembers, runEtcdctl } from "./database.ts";

const WITHIN_MS = 5 * 60_000;
const limit = { timeout: 4 * WITHIN_MS };
const SETTINGS = "/etc/default/etcd";
const variant = readVariant();
const database = etcd(variant);
const hosts = sharedCluster(database);

const runOnThird = (script: string) => hosts.run("etcd-3", ["sh", "-ec", script], { deadlineMs: WITHIN_MS });
const readPlan = async (line: string): Promise<PlanDocument> =>
  JSON.parse((await muster(hosts, `plan ${line} -o json`)).stdout);
const readRefusals = async (line: string) =>
  (await readPlan(line)).refused.map(({ rule, message }) => `${rule}: ${message}`).join("\n");
const readThirdId = async () => (await listMembers(hosts)).find(({ name }) => name === "etcd-3")?.id;
/** etcd refuses a change of its members for some seconds after a start. */
const changeMembers = (line: string) =>
  until(line, WITHIN_MS, () => runEtcdctl(hosts, `member ${line}`).catch(() => null));

async function run(line: string): Promise<void> {
  const { exitCode, stdout, stderr } = await muster(hosts, line, WITHIN_MS);
  expect(exitCode, stdout + stderr).toBe(0);
}

async function apply(file: string): Promise<void> {
  await hosts.write(ADMIN, "/root/keys.yaml", file);
  await run("apply -f keys.yaml");
}

beforeEach(() => restore(hosts, database), WITHIN_MS);
afterEach(async () => {
  await untilItWrites(hosts);
  expect(await judge(hosts, database)).toMatchObject({ missing: [], twice: [] });
}, WITHIN_MS);

test("a roll moves the leadership once, before the leader is told to stop", limit, async () => {
  const since = `--since=@${Date.now() / 1000}`;
  await run("roll keys --yes");
  const logs = await Promise.all(database.nodes.map((host) => hosts.run(host, ["journalctl", "--unit=etcd", since])));
  const steps = logs.map((log) => log.match(/starts to transfer leadership|Stopping etcd/g)?.join(", "));
  expect(steps.toSorted()).toEqual(["Stopping etcd", "Stopping etcd", "starts to transfer leadership, Stopping etcd"]);
});

test("with the alarm NOSPACE members are up, and a roll brings a larger quota", limit, async () => {
  await runOnThird(
    `echo ETCD_QUOTA_BACKEND_BYTES=1 >>${SETTINGS}; systemctl restart etcd; sed -i /QUOTA/d ${SETTINGS}`,
  );
  await until("the alarm is raised", WITHIN_MS, async () =>
    (await runEtcdctl(hosts, "alarm list")).includes("NOSPACE"),
  );
  try {
    const up = { isNow: "up", evidence: expect.stringMatching(/NOSPACE.*alarm disarm/) };
    expect((await readPlan("roll keys")).nodes).toMatchObject([up, up, up]);
    await run("roll keys --nodes etcd-3 --yes");
  } finally {
    await runEtcdctl(hosts, "alarm disarm");
  }
});

test("a member that is cut off from its peers is not up, and no other may be stopped", limit, async () => {
  const route = (verb: string) =>
    runOnThird(["etcd-1", "etcd-2"].map((peer) => `ip route ${verb} blackhole ${hosts.address(peer)}`).join(";"));
  await route("add");
  try {
    await until("it is seen without a majority", WITHIN_MS, async () => {
      const { isNow, evidence = "" } = (await readPlan("roll keys")).nodes[2] ?? {};
      expect(isNow).not.toBe("up");
      return /no leader/.test(evidence);
    });
    expect(await readRefusals("roll keys --nodes etcd-1")).toContain("member-floor: etcd-1");
    // A whole roll begins with that member, and checks the floor again before the next stop.
    expect((await readPlan("roll keys")).phases.find(({ action }) => action === "stop")?.nodes).toEqual(["etcd-3"]);
  } finally {
    await route("delete");
  }
});

test("a member with a replaced disk is not started, and has no vote while it rejoins as a learner", limit, async () => {
  await run("stop keys --yes");
  await runOnThird("rm -r /var/lib/etcd/default");
  expect(await readRefusals("start keys")).toMatch(/^data-missing: etcd-3 [^\n]*$/);

  await run("start keys --without etcd-3 --yes");
  await changeMembers(`remove ${await readThirdId()}`);
  await changeMembers(
    `add etcd-3 --learner --peer-urls=${variant.tls ? "https" : "http"}://${hosts.address("etcd-3")}:2380`,
  );
  await runOnThird(`echo ETCD_INITIAL_CLUSTER_STATE=existing >>${SETTINGS}; systemctl start etcd`);
  const file = await database.clusterFile(hosts);
  try {
    await apply(file.replace("learner", "member"));
    expect(await readRefusals("roll keys")).toContain("etcd-3 does not vote");
    await apply(file);
    expect(await readRefusals("roll keys")).toMatch(/member-floor: etcd-1.*1 of 2/);
    await run("roll keys --nodes etcd-3 --yes");
    await run("restart keys --yes");
  } finally {
    await changeMembers(`promote ${await readThirdId()}`);
    await apply(await database.clusterFile(hosts));
  }
  expect(await readRefusals("roll keys")).toBe("");
});
