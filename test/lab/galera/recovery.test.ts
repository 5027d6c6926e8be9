/** The recovery of a position after a crash, with more dirty pages than the agent may have memory. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { planOfStart, restore } from "../three-nodes/shared-cluster.ts";
import { until } from "../until.ts";
import { NODES } from "./configuration.ts";
import { DATA, LONG, query } from "./database.ts";
import { database, expectNoHarm, hosts, limit, runMuster, runShell, WITHIN_MS } from "./scene.ts";

const HOST = "gal-3";
const SETTINGS = "/etc/mysql/mariadb.conf.d/70-large.cnf";
const AGENT_LIMIT_KB = 256 * 1024;
/** Only on this host, to spare the others. */
const BALLAST = `set wsrep_on = 0, sql_log_bin = 0; use shop;
create or replace table ballast (id int primary key, filler varbinary(4000));
insert into ballast select seq, repeat(md5(seq), 120) from seq_1_to_100000;`;
/** Notes the pid, peak memory in kB, SQL listeners and cgroup of each server. */
const WATCH = `while sleep 0.2; do for pid in $(pidof mariadbd); do
  echo $pid $(awk '/VmHWM/ { print $2 }' /proc/$pid/status) $(ss -Hltn sport = 3306 | wc -l) $(grep ^0:: /proc/$pid/cgroup)
done; done >/root/servers`;

beforeAll(async () => {
  await restore(hosts, database);
  await hosts.write(HOST, SETTINGS, "[mysqld]\ninnodb_buffer_pool_size = 2G\ninnodb_log_file_size = 1G\n");
  await runShell(HOST, "systemctl restart mariadb");
  await query(hosts, HOST, BALLAST);
}, WITHIN_MS);

afterAll(async () => {
  await runShell(HOST, `rm ${SETTINGS}`);
  await restore(hosts, database);
  for (const host of NODES)
    await query(hosts, host, "set wsrep_on = 0, sql_log_bin = 0; drop table if exists shop.ballast");
  await runShell(HOST, "systemctl restart mariadb");
}, WITHIN_MS);

test("only a start recovers a position: once, outside the agent's limits, and without a port", limit, async () => {
  const listFiles = (host: string) => runShell(host, `ls -l --full-time ${DATA}`);
  await database.losePower(hosts);
  await Promise.all(NODES.map((host) => hosts.start(host)));
  const before = await Promise.all(NODES.map(listFiles));
  await hosts.write(HOST, "/root/watch.sh", WATCH);
  await runShell(HOST, "systemd-run --collect --unit=watch sh /root/watch.sh");

  await until("all are seen stopped", LONG.deadlineMs, async () => /stopped 0\/3/.test(await runMuster("status shop")));
  expect(await Promise.all(NODES.map(listFiles))).toEqual(before);

  await until(
    "the plan passes",
    LONG.deadlineMs,
    async () => (await planOfStart(hosts, database)).refused.length === 0,
  );
  expect(await runMuster("plan start shop")).toContain("crash recovery");
  const noted = await runShell(HOST, "systemctl stop watch; cat /root/servers");
  const samples = [...noted.matchAll(/^(\d+) (\d+) (\d+) (0::.*)$/gm)];
  const listValues = (column: number) => [...new Set(samples.map((sample) => sample[column]))];
  const peakKb = Math.max(...listValues(2).map(Number));
  console.log(`The recovery used ${Math.round(peakKb / 1024)} MB in ${listValues(4)}`);
  expect(listValues(1)).toHaveLength(1);
  expect(peakKb).toBeGreaterThan(AGENT_LIMIT_KB);
  expect(listValues(3)).toEqual(["0"]);
  expect(listValues(4).join()).not.toContain("muster-agent");
  expect(await listFiles("gal-2"), "it had stopped cleanly").toBe(before[1]);

  await runMuster("start shop --yes");
  await expectNoHarm();
});
