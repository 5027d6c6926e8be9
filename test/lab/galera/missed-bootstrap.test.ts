/** After a loss of power the cluster is started without gal-3, which has written last. Galera would let it join with different rows. */
import { expect, test } from "vitest";
import { CLIENT } from "../three-nodes/database.ts";
import { untilItWrites } from "../three-nodes/judge.ts";
import { muster, planOfStart, restore } from "../three-nodes/shared-cluster.ts";
import { until } from "../until.ts";
import { NODES } from "./configuration.ts";
import { DATA, LONG, query, readRows } from "./database.ts";
import { database, expectNoHarm, hosts, limit, REFUSED, runMuster, runShell } from "./scene.ts";

const STRAY = ["1", "2", "3", "4", "5"].map((n) => `-${n}`);
const signalClient = (signal: string) => hosts.run(CLIENT, ["systemctl", "kill", `--signal=${signal}`, "writer"]);

test("a member with five more writes joins only with a full copy", limit, async () => {
  await restore(hosts, database);
  await signalClient("STOP");
  for (const host of NODES) await readRows(hosts, host);
  // With two members left, neither is marked safe_to_bootstrap.
  await runShell("gal-1", "systemctl stop mariadb");
  await query(hosts, "gal-3", STRAY.map((number) => `insert into shop.writes (number) values (${number});`).join(""));
  await Promise.all(["gal-2", "gal-3"].map((host) => hosts.crash(host)));
  const start = "start shop --without gal-2,gal-3 --leader gal-1 --override left-out-runs";
  await until("both agents count as silent", LONG.deadlineMs, async () => {
    const { exitCode, stdout } = await muster(hosts, `plan ${start}`);
    return exitCode === 0 || !stdout.includes("its agent reports that it runs");
  });
  await runMuster(`${start} --yes`);
  await signalClient("CONT");
  await untilItWrites(hosts);

  await Promise.all(["gal-2", "gal-3"].map((host) => hosts.start(host)));
  await until("they are seen stopped", 90_000, async () => {
    const { refused } = await planOfStart(hosts, database);
    return refused.every(({ rule, message }) => rule === "missed-bootstrap" && !message.includes("cannot be checked"));
  });
  expect(await runShell("gal-3", `cat ${DATA}/grastate.dat`)).toContain("safe_to_bootstrap: 0");
  const refusal = await runMuster("start shop --yes", REFUSED);
  expect(refusal).toMatch(/gal-3 was left out when the cluster was bootstrapped at seqno \d+/);
  expect(await runMuster("plan restart shop", REFUSED)).toContain("missed-bootstrap");

  for (const host of ["gal-2", "gal-3"]) await runShell(host, `rm ${DATA}/grastate.dat`);
  await runMuster("start shop --yes");
  expect([...(await readRows(hosts, "gal-3"))].filter((number) => STRAY.includes(number))).toEqual([]);
  await expectNoHarm();
});
