/** Faults that would keep a member from starting again, and work that its stop would interrupt. */
import { afterEach, beforeEach, expect, test } from "vitest";
import { expectAllChecked, expectHeldAfterPlan, expectRefusedBeforeStop } from "../three-nodes/next-start.ts";
import { untilPlanNames } from "../three-nodes/running-work.ts";
import { muster, restore } from "../three-nodes/shared-cluster.ts";
import { until } from "../until.ts";
import { CONFIG, selectPaths } from "./configuration.ts";
import { ask, PATRONICTL, runAsPostgres } from "./database.ts";
import { SCOPE } from "./hosts.ts";
import {
  database,
  expectExit,
  expectNoHarm,
  findRoles,
  hosts,
  SEEN_WITHIN_MS,
  variant,
  WITHIN_MS,
} from "./operator.ts";

beforeEach(() => restore(hosts, database), WITHIN_MS);
afterEach(expectNoHarm, WITHIN_MS);

const limit = { timeout: WITHIN_MS };
const [REFUSED, DETACHED] = [3, 130];
const { data, programs } = selectPaths(variant);
const edit = (file: string, script: string) => ({
  cause: `cp ${file} /root/kept; sed -i '${script}' ${file}`,
  repair: `cat /root/kept >${file}`,
});
const setParameter = (setting: string) => edit(CONFIG, `s|"password_encryption"|${setting}, &|`);

test("a healthy cluster is not refused, and every check runs", limit, () => expectAllChecked(hosts, database));

test.for([
  { says: `ParserError in ${CONFIG}`, ...edit(CONFIG, 's/"restapi": {/"restapi": [/') },
  { says: "shared_preload_libraries names pg_gone", ...setParameter('"shared_preload_libraries": "pg_gone"') },
  { says: "unrecognized configuration parameter", ...edit(`${data}/postgresql.auto.conf`, "$a work_men = 4MB") },
  {
    says: "not readable by postgres: /etc/gone.pem",
    ...edit(CONFIG, 's|"listen": "0.0.0.0:8008"|&, "certfile": "/etc/gone.pem"|; /"certfile": "[^"]*server.pem/d'),
  },
  { says: "the unit patroni is masked", cause: "systemctl mask patroni", repair: "systemctl unmask patroni" },
])("nothing is stopped: $says", limit, (fault) => expectRefusedBeforeStop(hosts, database, { host: "pg-2", ...fault }));

test("a configuration that breaks after the plan keeps its member running", limit, async () => {
  const fault = { says: "names pg_gone", ...setParameter('"shared_preload_libraries": "pg_gone"') };
  await expectHeldAfterPlan(hosts, database, { host: (await findRoles()).leader, ...fault });
});

test("a setting that Patroni leaves out, and a library that exists, are not refused", limit, async () => {
  const { cause, repair } = setParameter('"work_men": "4MB", "shared_preload_libraries": "pg_stat_statements"');
  await hosts.run("pg-2", ["sh", "-ec", cause]);
  try {
    await expectAllChecked(hosts, database);
  } finally {
    await hosts.run("pg-2", ["sh", "-ec", repair]);
  }
});

test("the plan names a backup, a long transaction and a logical slot, and the roll waits", limit, async () => {
  const editConfig = (setting: string) =>
    runAsPostgres(hosts, "pg-1", `${PATRONICTL} edit-config --force -q ${setting}`);
  await editConfig("--pg wal_level=logical");
  await until("the leader can decode", SEEN_WITHIN_MS, async () => {
    await runAsPostgres(hosts, "pg-1", `${PATRONICTL} restart ${SCOPE} --pending --force`);
    return (await ask(hosts, "show wal_level")) === "logical";
  });
  await restore(hosts, database);
  const { leader } = await findRoles();
  const hold = (unit: string, user: string, program: string, ...words: string[]) =>
    hosts.run(leader, [
      ...["systemd-run", "--collect", `--unit=${unit}`, `--setenv=PGPASSWORD=${user}`, `${programs}/${program}`],
      ...[`--host=${hosts.address(leader)}`, `--username=${user}`, ...words],
    ]);
  await hold("report", "postgres", "psql", "-c", "select pg_sleep(900)");
  await hold(
    "feed",
    "postgres",
    "pg_recvlogical",
    ..."-d postgres -S feed --create-slot --start -f /dev/null".split(" "),
  );
  await hold("backup", "replicator", "pg_basebackup", ..."-D /root/copy -c fast --max-rate=32k".split(" "));
  try {
    await until("the transaction is long", SEEN_WITHIN_MS, async () =>
      (await muster(hosts, `plan roll ${SCOPE}`, WITHIN_MS)).stdout.includes(
        `${leader} runs work that its stop would interrupt: a trans`,
      ),
    );
    const roll = `roll ${SCOPE} --nodes ${leader} --yes --detach`;
    expect(await expectExit(REFUSED, roll)).toContain("the next leader will lack: feed (logical, in use). ");
    const plan = await expectExit(DETACHED, `${roll} --override slots-kept`);
    expect(plan).toContain(`${leader} runs a backup: pg_basebackup`);
    await until("the run waits", SEEN_WITHIN_MS, async () =>
      (await expectExit(0, `why ${SCOPE}`)).includes(`Before the stop: ${leader} runs a backup`),
    );
    expect((await findRoles()).leader).toBe(leader);
  } finally {
    await hosts.run(leader, ["sh", "-c", "systemctl stop backup feed report; rm -rf /root/copy"]);
  }
  await expectExit(0, `watch ${SCOPE}`);
  expect((await findRoles()).leader).not.toBe(leader);
  expect(await ask(hosts, "select count(*) from pg_replication_slots where slot_name = 'feed'")).toBe("0");
});

const STREAM_WHOLE_FILES = `import psycopg2, psycopg2.extras as extras, socket
cursor = psycopg2.connect(host=socket.gethostname(), user="replicator", password="replicator", application_name="backup",
  connection_factory=extras.PhysicalReplicationConnection).cursor()
cursor.execute("IDENTIFY_SYSTEM")
cursor.start_replication(start_lsn=cursor.fetchone()[2], status_interval=1)
cursor.consume_stream(lambda message: cursor.send_feedback(flush_lsn=message.data_start >> 24 << 24))`;

test("a backup tool that confirms only whole files refuses the roll", limit, async () => {
  const { leader } = await findRoles();
  await hosts.run(leader, ["systemd-run", "--unit=backup", "/usr/bin/python3", "-c", STREAM_WHOLE_FILES]);
  try {
    await untilPlanNames(hosts, database, "confirms only complete WAL files");
    expect((await muster(hosts, `roll ${SCOPE} --yes`)).exitCode).toBe(3);
  } finally {
    await hosts.run(leader, ["systemctl", "stop", "backup"]);
  }
});
