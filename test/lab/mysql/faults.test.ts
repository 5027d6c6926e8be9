/** The traps of Group Replication. The naive way runs on a copy of the data folder, which is then put back. */
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";
import { CLIENT } from "../three-nodes/database.ts";
import { judge, untilItWrites } from "../three-nodes/judge.ts";
import { muster, restore, sharedCluster } from "../three-nodes/shared-cluster.ts";
import { until } from "../until.ts";
import { readVariant } from "../variant.ts";
import { DATA, NODES } from "./configuration.ts";
import {
  awaitState,
  BOOTSTRAP,
  findPrimary,
  killServer,
  LONG,
  mysql,
  onAll,
  query,
  readRows,
  replaceDisk,
  startServer,
} from "./database.ts";

const variant = readVariant();
const database = mysql(variant);
const hosts = sharedCluster(database);
/** Against hanging: a test takes a few minutes. */
const limit = { timeout: 15 * 60_000 };
const [REFUSED, PAUSED] = [3, 5];

let [primary, second, third] = ["", "", ""];
beforeEach(async () => {
  await restore(hosts, database);
  primary = await findPrimary(hosts);
  [second = "", third = ""] = NODES.filter((host) => host !== primary);
}, limit.timeout);

afterEach(async ({ task }) => {
  if (task.result?.state === "fail") return;
  expect(await database.inStep(hosts)).toBe(true);
  await untilItWrites(hosts);
  const { acknowledged, missing, twice } = await judge(hosts, database);
  Object.assign(task.meta, { writes: { acknowledged, missing: missing.length } });
  expect({ missing, twice }).toEqual({ missing: [], twice: [] });
}, limit.timeout);

/** Resolves to what Muster printed, without line breaks. */
async function runMuster(line: string, expectedExit = 0): Promise<string> {
  const { exitCode, stdout, stderr } = await muster(hosts, line, limit.timeout);
  if (exitCode !== 0) console.log(`$ muster ${line}\n${stdout.slice(-1500)}\n${stderr}`);
  expect(exitCode, `muster ${line}`).toBe(expectedExit);
  return `${stdout} ${stderr}`.replaceAll(/\s+/g, " ");
}

/** Leaves the member stopped, with the data that it had before. */
async function tryOnCopy(host: string, trial: () => Promise<void>): Promise<void> {
  await killServer(hosts, host);
  await hosts.run(host, ["cp", "-a", DATA, `${DATA}-aside`], LONG);
  try {
    await startServer(hosts, host);
    // The client must not be promised anything by a copy that is thrown away.
    await hosts.run(CLIENT, ["systemctl", "kill", "--signal=STOP", "writer"]);
    await trial();
  } finally {
    await killServer(hosts, host);
    await hosts.run(host, ["sh", "-ec", `rm -r ${DATA}; mv ${DATA}-aside ${DATA}`], LONG);
    await hosts.run(CLIENT, ["systemctl", "kill", "--signal=CONT", "writer"]);
  }
}

test(
  "a stale bootstrap silently lacks rows; Muster refuses it and diverged sets, and takes the superset",
  limit,
  async () => {
    await query(hosts, primary, "stop group_replication");
    await untilItWrites(hosts);
    const written = await readRows(hosts, second);
    await onAll((host) => killServer(hosts, host));
    await tryOnCopy(primary, async () => {
      await query(hosts, primary, BOOTSTRAP);
      await awaitState(hosts, primary, "ONLINE");
      expect((await readRows(hosts, primary)).size).toBeLessThan(written.size);
      expect(await runMuster("start orders --yes", PAUSED)).toContain("that the running group lacks");
      await runMuster("abort orders");
      await query(hosts, primary, "stop group_replication");
      expect(await runMuster(`start orders --yes --leader ${primary}`, REFUSED)).toContain(`is ahead of ${primary}`);
      const errant = "11111111-1111-1111-1111-111111111111:9007199254740993";
      await query(
        hosts,
        primary,
        `set global super_read_only = off; set gtid_next = '${errant}'; insert into shop.writes values (1)`,
      );
      expect(await runMuster("start orders --yes", REFUSED)).toContain(errant);
    });
    expect(await runMuster(`start orders --yes --without ${second}`, REFUSED)).toContain("primary-uncompared");
    await runMuster("start orders --yes");
    expect(await findPrimary(hosts)).not.toBe(primary);
  },
);

test("with consistency BEFORE, a start rejoins a member in ERROR", limit, async () => {
  const setLevel = (level: string) => query(hosts, third, `set global group_replication_consistency = '${level}'`);
  const changeAlone = (statement: string) =>
    query(
      hosts,
      third,
      `set group_replication_consistency = 'EVENTUAL', sql_log_bin = 0; set global super_read_only = off; ${statement}; set global super_read_only = on`,
    );
  const number = Date.now();
  await changeAlone(`insert into shop.writes values (${number})`);
  await query(hosts, primary, `insert into shop.writes values (${number})`);
  await awaitState(hosts, third, "ERROR");
  await changeAlone(`delete from shop.writes where number = ${number}`);
  await setLevel("BEFORE");
  onTestFinished(async () => void (await setLevel("EVENTUAL")));
  await expect(query(hosts, third, "select count(*) from information_schema.plugins")).rejects.toThrow();
  await runMuster("start orders --yes");
  expect(await readRows(hosts, third)).toContain(`${number}`);
});

test("after the primary's disk is replaced, rows that survive only in a relay log come back", limit, async () => {
  const lock = query(hosts, third, "lock tables shop.writes read; do sleep(280)").catch(() => "");
  await untilItWrites(hosts);
  await query(hosts, second, "stop group_replication");
  await untilItWrites(hosts);
  await query(hosts, primary, "set global super_read_only = on");
  // By gtid_executed alone the wrong member would win.
  expect((await readRows(hosts, third)).size).toBeLessThan((await readRows(hosts, second)).size);
  await onAll((host) => killServer(hosts, host));
  await lock;
  await replaceDisk(hosts, primary, variant);
  expect(await runMuster("start orders --yes", PAUSED)).toContain(`the copy of ${primary} is empty`);
  await runMuster(`resume orders --override primary-empty:${primary}`);
  await runMuster("watch orders");
  expect(await findPrimary(hosts)).toBe(third);
});

test(
  "a primary that is just shut down fails an open transaction; Muster's hand-over lets it commit",
  limit,
  async () => {
    const commitLate = async (host: string, number: number) => {
      const changing =
        "select count(*) from performance_schema.threads where processlist_info like 'SELECT group_replication_set%'";
      const isLeaving = `[ "$(mysql -Ne "${changing}")" != 0 ]`;
      const script = `{ echo 'begin; insert into shop.writes values (${number});'; until ${isLeaving}; do sleep 0.5; done; echo 'commit;'; } | mysql`;
      const ended = hosts.exec(host, ["sh", "-c", script], LONG);
      const dirty = "set transaction_isolation = 'READ-UNCOMMITTED';";
      await until("the transaction is open", LONG.deadlineMs, async () =>
        (await readRows(hosts, host, dirty)).has(`${number}`),
      );
      return { ended };
    };
    const naive = await commitLate(primary, Date.now());
    await hosts.run(primary, ["systemctl", "stop", "mysql"], LONG);
    expect((await naive.ended).exitCode).toBe(1);
    await runMuster("start orders --yes");
    const next = await findPrimary(hosts);
    const handed = await commitLate(next, Date.now());
    await runMuster(`roll orders --yes --nodes ${next}`);
    expect((await handed.ended).exitCode).toBe(0);
  },
);

test("a group without its majority gets no second bootstrap, and a restart recovers it", limit, async () => {
  await Promise.all([second, third].map((host) => killServer(hosts, host)));
  const lost = "select count(*) from performance_schema.replication_group_members where member_state = 'UNREACHABLE'";
  await until("the primary notices", LONG.deadlineMs, async () => (await query(hosts, primary, lost)) === "2");
  expect(await runMuster("start orders --yes", REFUSED)).toContain("without a majority");
  await runMuster("restart orders --yes");
});

/** The member fails at the next write that it applies, and stays in ERROR after its table is back. */
async function whileTableIsHidden(host: string, act: () => Promise<unknown>): Promise<void> {
  const rename = (from: string, to: string) =>
    query(
      hosts,
      host,
      `set global super_read_only = off; set sql_log_bin = 0; rename table shop.${from} to shop.${to}; set global super_read_only = on`,
    );
  await rename("writes", "hidden");
  await awaitState(hosts, host, "ERROR");
  await act().finally(() => rename("hidden", "writes"));
}

test("a roll takes a member in ERROR first, and touches no other one while it cannot join", limit, async () => {
  const readPids = () =>
    Promise.all(
      [primary, second].map((host) => hosts.run(host, ["systemctl", "show", "-p", "MainPID", database.unit])),
    );
  const before = await readPids();
  await whileTableIsHidden(third, () => runMuster("roll orders --yes", PAUSED));
  expect(await readPids()).toEqual(before);
  await runMuster(`retry orders ${third}`);
  await runMuster("watch orders");
});

test("a start joins a member in ERROR although its bootstrap flag is on", limit, async () => {
  await whileTableIsHidden(third, () => runMuster(`ok-to-stop ${second}`, REFUSED));
  for (const host of [primary, third]) await query(hosts, host, "set global group_replication_bootstrap_group = on");
  await runMuster("start orders --yes");
});

test("a bootstrap that fails switches its flag off", limit, async () => {
  for (const host of [second, third, primary]) await query(hosts, host, "stop group_replication");
  const address = await query(hosts, primary, "select @@group_replication_local_address");
  await query(hosts, primary, "set global group_replication_local_address = ''");
  try {
    await runMuster("start orders --yes", PAUSED);
    expect(await query(hosts, primary, "select @@group_replication_bootstrap_group")).toBe("0");
  } finally {
    await query(hosts, primary, `set global group_replication_local_address = '${address}'`);
  }
  await runMuster(`retry orders ${primary}`);
  await runMuster("watch orders");
});

test("a multi-primary group whose members join at boot is rolled and restarted", limit, async () => {
  onTestFinished(async () => {
    await restore(hosts, database);
    await onAll((host) => query(hosts, host, "set persist group_replication_start_on_boot = off"));
    await query(hosts, primary, "select group_replication_switch_to_single_primary_mode()");
  }, limit.timeout);
  await onAll((host) => query(hosts, host, "set persist group_replication_start_on_boot = on"));
  await query(hosts, primary, "select group_replication_switch_to_multi_primary_mode()");
  await runMuster("roll orders --yes");
  await runMuster("restart orders --yes");
});
