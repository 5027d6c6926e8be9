/** `patroni.service` has `Requires=etcd.service`, so systemd stops PostgreSQL with each member of etcd. Judged by systemd. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { LONG } from "../patroni/database.ts";
import { MEMBERS, SCOPE } from "../patroni/hosts.ts";
import { database, expectNoHarm, hosts, WITHIN_MS } from "../patroni/operator.ts";
import { expectExit } from "../three-nodes/proxied.ts";
import { muster, restore } from "../three-nodes/shared-cluster.ts";
import { untilGreen } from "../three-nodes/status.ts";
import { STORE } from "./cluster.ts";

const limit = { timeout: WITHIN_MS };
const DROP_IN = "/etc/systemd/system/patroni.service.d/requires.conf";
const BETWEEN = "/etc/systemd/system/between.target";

async function runOnMembers(script: string): Promise<void> {
  for (const host of MEMBERS) await hosts.run(host, ["sh", "-ec", `${script}; systemctl daemon-reload`], LONG);
}
const depend = (setting: string): Promise<void> =>
  runOnMembers(`mkdir -p $(dirname ${DROP_IN}); printf '[Unit]\\n${setting}\\nAfter=etcd.service\\n' >${DROP_IN}`);
const say = async (code: number, line: string): Promise<string> =>
  (await expectExit(hosts, code, line)).replaceAll(/\s+/g, " ");

async function listStopped(unit: string): Promise<string[]> {
  const states = await Promise.all(MEMBERS.map((host) => hosts.exec(host, ["systemctl", "is-active", unit])));
  return MEMBERS.filter((_, i) => states[i]?.exitCode !== 0);
}

beforeAll(() => restore(hosts, database), WITHIN_MS);
afterAll(() => runOnMembers(`rm -f ${DROP_IN} ${BETWEEN}`), WITHIN_MS);

test("the roll of etcd is refused, and doctor names the dependency", limit, async () => {
  await depend("Requires=etcd.service");
  expect(await say(3, `roll ${STORE} --yes`)).toContain("patroni.service has Requires=etcd.service");
  const { findings } = JSON.parse((await muster(hosts, "doctor -o json", WITHIN_MS)).stdout);
  expect(findings).toContainEqual(
    expect.objectContaining({
      code: "unit-dependent",
      details: expect.arrayContaining([expect.stringContaining("patroni.service has Requires=etcd.service")]),
    }),
  );
  expect(await listStopped("patroni")).toEqual([]);
});

test.for(["BindsTo", "PartOf", "Requisite", "StopPropagatedFrom"])("%s= is found too", limit, async (setting) => {
  await depend(`${setting}=etcd.service`);
  expect(await say(3, `plan roll ${STORE}`)).toContain(`${setting}=`);
});

test("a dependency through a unit that is not active is found, and Wants= is none", limit, async () => {
  await runOnMembers(`printf '[Unit]\\nRequires=etcd.service\\n' >${BETWEEN}`);
  await depend("PartOf=between.target");
  expect(await say(3, `plan roll ${STORE}`)).toContain("patroni.service has PartOf=between.target");
  await depend("Wants=etcd.service");
  expect(await say(0, `plan roll ${STORE} -o wide`)).not.toContain("Not checked: which other nodes");
});

test("a drain stops PostgreSQL first, and is not refused", limit, async () => {
  await depend("Requires=etcd.service");
  const [host] = MEMBERS;
  expect(await say(0, `host drain ${host} --yes`)).not.toContain("UNPLANNED");
  await say(0, `host return ${host} --yes`);
  await untilGreen(hosts);
  await expectNoHarm();
});

test("with the check of the units switched off, the roll costs one host", limit, async () => {
  await depend("Requires=etcd.service");
  const said = await say(5, `roll ${STORE} --override dependent-unit --yes`);
  const stopped = await listStopped("patroni");
  expect([stopped.length, await listStopped("etcd")]).toEqual([1, []]);
  expect(said).toContain(`${stopped[0]} of ${SCOPE} has stopped`);
  expect(await say(0, `abort ${STORE}`)).toContain(`UNPLANNED: during this job ${SCOPE} lost ${stopped[0]}`);
  await say(0, `start ${SCOPE} --yes`);
  await depend("Wants=etcd.service");
  expect(await say(0, `roll ${STORE} --yes`)).not.toContain("UNPLANNED");
  expect(await listStopped("patroni")).toEqual([]);
  await expectNoHarm();
});
