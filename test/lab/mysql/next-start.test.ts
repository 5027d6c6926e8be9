/** Faults that would keep a member from starting again, and work that its stop would interrupt. */
import { beforeEach, expect, test } from "vitest";
import { expectDone } from "../adopt.ts";
import { ADMIN } from "../three-nodes/database.ts";
import { judge } from "../three-nodes/judge.ts";
import { expectAllChecked, expectRefusedBeforeStop } from "../three-nodes/next-start.ts";
import { expectRollAwaitsBackup, untilPlanNames, untilPrinted } from "../three-nodes/running-work.ts";
import { restore, sharedCluster } from "../three-nodes/shared-cluster.ts";
import { readVariant } from "../variant.ts";
import { DATA } from "./configuration.ts";
import { findPrimary, LONG, mysql, query } from "./database.ts";

const database = mysql(readVariant());
const hosts = sharedCluster(database);
const limit = { timeout: 15 * 60_000 };

let host = "";
beforeEach(async () => {
  await restore(hosts, database);
  host = (await findPrimary(hosts)) === "my-2" ? "my-3" : "my-2";
}, limit.timeout);

const runShell = (script: string) => hosts.run(host, ["sh", "-ec", script], LONG);
const edit = (file: string, script: string) => ({
  cause: `cp -p ${file} /root/kept; ${script} ${file}`,
  repair: `cp -p /root/kept ${file}`,
});
const configure = (lines: string) => edit("/etc/my.cnf", `printf '${lines}\\n' >>`);
const FLAG = "group_replication_bootstrap_group";
const MODE = "group_replication_single_primary_mode";
const STORED = `{"Version":2,"mysql_dynamic_variables":{"${FLAG}":{"Value":"ON","Metadata":{"Host":"","User":"root","Timestamp":1}}}}`;
const DROP_IN = "/etc/systemd/system/mysql.service.d";

test("a healthy group passes every check", limit, () => expectAllChecked(hosts, database));

test.for([
  { title: "in my.cnf", ...configure("loose-group-replication-bootstrap-group") },
  { title: "in mysqld-auto.cnf", ...edit(`${DATA}/mysqld-auto.cnf`, `echo '${STORED}' >`) },
])("the bootstrap flag is off now, and on $title", limit, async (fault) => {
  expect(await query(hosts, host, `select @@${FLAG}`)).toBe("0");
  await expectRefusedBeforeStop(hosts, database, { host, says: `would start with ${FLAG} ON`, ...fault });
});

test.for([
  { says: "unknown variable 'max_conections=3'", ...configure("max_conections = 3") },
  { says: "not readable by mysql: /root/key.pem", ...configure("ssl-key = /root/key.pem") },
  { says: "not readable by mysql: /tmp//mysql.ibd", ...configure("datadir = /tmp") },
  {
    says: "Unknown suffix 'X'",
    cause: `mkdir -p ${DROP_IN}; cd ${DROP_IN}; echo '  MYSQLD_OPTS="--max-connections=99 \\
      --innodb-buffer-pool-size=1X"' >/etc/default/mysql
      printf '[Service]\\nEnvironmentFile=-/etc/default/mysql\\nExecStart=\\n%s $MYSQLD_OPTS\\n' "$(systemctl cat mysql | grep ^ExecStart=)" >opts.conf
      systemctl daemon-reload`,
    repair: `rm ${DROP_IN}/opts.conf /etc/default/mysql; systemctl daemon-reload`,
  },
  { says: "its next start has innodb_force_recovery = 1", ...configure("innodb_force_recovery = 1") },
  {
    says: "single_primary_mode = off instead of on",
    // A change of the group's mode persists this setting, and that would override my.cnf.
    cause: `mysql --defaults-file=/etc/my.cnf -e 'reset persist if exists ${MODE}'; ${configure(`${MODE} = OFF`).cause}`,
    repair: configure("").repair,
  },
  { says: "Persisted config file is corrupt", ...edit(`${DATA}/mysqld-auto.cnf`, "truncate -s 20") },
  { says: "the unit mysql is masked", cause: "systemctl mask mysql", repair: "systemctl unmask mysql" },
])("nothing is stopped: $says", limit, (fault) =>
  expectRefusedBeforeStop(hosts, database, { host, verbs: ["roll"], ...fault }),
);

test("the variables of installed plugins and components are not refused, and hide no fault", limit, async () => {
  const primary = await findPrimary(hosts);
  const component = "component 'file://component_validate_password'";
  const { cause, repair } = configure("validate_password.length = 9\\nrpl_semi_sync_source_timeout = 9");
  host = primary;
  await query(hosts, host, `install plugin rpl_semi_sync_source soname 'semisync_source.so'; install ${component}`);
  try {
    await runShell(cause);
    await expectAllChecked(hosts, database);
    await runShell("echo 'max_conections = 3' >>/etc/my.cnf");
    await untilPlanNames(hosts, database, "unknown variable 'max_conections=3'");
  } finally {
    await runShell(repair);
    await query(hosts, host, `uninstall plugin rpl_semi_sync_source; uninstall ${component}`);
  }
});

test("a roll is refused while a channel runs, and then hands over to the highest weight", limit, async () => {
  const primary = await findPrimary(hosts);
  const channel = "for channel 'feed'";
  const source = "source_host = '127.0.0.1', source_user = 'nobody', source_auto_position = 1";
  await query(hosts, primary, `change replication source to ${source} ${channel}; start replica ${channel}`);
  try {
    await untilPlanNames(hosts, database, "'feed', and MySQL refuses to change the primary");
  } finally {
    await query(hosts, primary, `stop replica ${channel}; reset replica all ${channel}`);
  }
  const preferred = primary === "my-3" ? "my-2" : "my-3";
  await query(hosts, preferred, "set global group_replication_member_weight = 90");
  await expectDone(hosts, ADMIN, `roll ${database.cluster} --nodes ${primary} --yes`);
  await query(hosts, preferred, "set global group_replication_member_weight = default");
  expect(await findPrimary(hosts)).toBe(preferred);
});

test("the plan names a long transaction, and the roll waits for a backup lock", limit, async () => {
  const hold = (unit: string, sql: string) =>
    hosts.run(host, ["systemd-run", "--collect", `--unit=${unit}`, "mysql", "--defaults-file=/etc/my.cnf", "-e", sql]);
  await hold("report", "start transaction; select count(*) from shop.writes; do sleep(900)");
  await hold("backup", "lock instance for backup; do sleep(900)");
  await untilPlanNames(hosts, database, `${host} runs work that its stop would interrupt: a transaction of`);
  const end = () => runShell("systemctl stop backup report");
  await expectRollAwaitsBackup(hosts, database, { host, says: "runs a backup (connection", end });
  expect(await judge(hosts, database)).toMatchObject({ missing: [], twice: [] });
});

test("with the instrument off, open transactions are unknown", limit, async () => {
  const primary = await findPrimary(hosts);
  const set = (value: string) =>
    query(
      hosts,
      primary,
      `update performance_schema.setup_instruments set enabled = '${value}' where name = 'transaction'`,
    );
  await set("NO");
  await untilPrinted(hosts, `plan roll ${database.cluster} -o wide`, "performance_schema has transaction off").finally(
    () => set("YES"),
  );
});
