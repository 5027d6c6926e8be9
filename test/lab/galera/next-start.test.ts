/** Faults that would keep a member from starting again, and work that its stop would interrupt. */
import { afterEach, beforeEach, expect, test } from "vitest";
import { expectAllChecked, expectRefusedBeforeStop } from "../three-nodes/next-start.ts";
import { restore } from "../three-nodes/shared-cluster.ts";
import { until } from "../until.ts";
import { LONG, query } from "./database.ts";
import { database, expectNoHarm, hosts, limit, runMuster, runShell, WITHIN_MS } from "./scene.ts";

beforeEach(() => restore(hosts, database), WITHIN_MS);
afterEach(expectNoHarm, WITHIN_MS);

const EXTRA = "/etc/mysql/mariadb.conf.d/99-extra.cnf";
const configure = (line: string) => `printf '[mysqld]\\n${line}\\n' >${EXTRA}`;
/** In the lab a running unit does not see new mounts. */
const FULL = "mkdir -p /srv/logs; mount -t tmpfs -o size=1m,uid=mysql full /srv/logs; systemctl restart muster-agent";
const DETACHED = 130;

test.for([
  ["unknown variable 'max_conections=3'", configure("max_conections = 3"), `rm ${EXTRA}`],
  ["Unknown suffix 'X'", configure("innodb_buffer_pool_size = 1X"), `rm ${EXTRA}`],
  ["not readable by mysql: /root/key.pem", configure("ssl-key = /root/key.pem"), `rm ${EXTRA}`],
  ["only 1 MB free", `${FULL}; ${configure("log_bin = /srv/logs/bin")}`, `rm ${EXTRA}; umount /srv/logs`],
  ["wsrep_cluster_address is an empty gcomm://", configure("wsrep_cluster_address = gcomm://"), `rm ${EXTRA}`],
  [
    "the variable _WSREP_NEW_CLUSTER has",
    "systemctl set-environment _WSREP_NEW_CLUSTER=--wsrep-new-cluster",
    "systemctl unset-environment _WSREP_NEW_CLUSTER",
  ],
  ["needs the program mariadb-backup", configure("wsrep_sst_method = mariabackup"), `rm ${EXTRA}`],
  [
    "encryption keys cannot be loaded",
    configure("plugin_load_add = file_key_management\\nfile_key_management_filename = /etc/hostname"),
    `rm ${EXTRA}`,
  ],
  ["the unit mariadb is masked", "systemctl mask mariadb", "systemctl unmask mariadb"],
  ["not executable: /usr/sbin/mariadbd", "chmod -x /usr/sbin/mariadbd", "chmod +x /usr/sbin/mariadbd"],
] as const)("nothing is stopped: %s", limit, ([says, cause, repair]) =>
  expectRefusedBeforeStop(hosts, database, { host: "gal-2", cause, repair, says }),
);

test("a healthy cluster passes every check", limit, () => expectAllChecked(hosts, database));

test("the variables of an installed plugin are not refused", limit, async () => {
  await query(hosts, "gal-2", "install soname 'server_audit'");
  try {
    await runShell("gal-2", configure("server_audit_logging = OFF"));
    await expectAllChecked(hosts, database);
  } finally {
    await runShell("gal-2", `rm ${EXTRA}`);
    await query(hosts, "gal-2", "uninstall soname 'server_audit'");
  }
});

test("the plan names a backup lock and a long transaction, and the roll waits for the backup", limit, async () => {
  const hold = (unit: string, sql: string) =>
    hosts.run("gal-1", ["systemd-run", "--collect", `--unit=${unit}`, "mariadb", "--skip-ssl", "-e", sql]);
  await hold("dump", "start transaction with consistent snapshot; select count(*) from shop.writes; do sleep(600)");
  await until("the transaction is long", LONG.deadlineMs, async () =>
    (await runMuster("plan roll shop")).includes("gal-1 runs work that its stop would interrupt: a transaction"),
  );
  await hold("backup", "backup stage start; backup stage block_commit; do sleep(600)");
  try {
    await until("the lock is held", LONG.deadlineMs, async () =>
      (await query(hosts, "gal-1", "show status like 'wsrep_local_state_comment'")).includes("Desynced"),
    );
    const readPid = () => runShell("gal-1", "systemctl show mariadb -p MainPID");
    const before = await readPid();
    expect(await runMuster("roll shop --nodes gal-1 --yes --detach", DETACHED)).toContain(
      "The stop waits for that for up to 30m",
    );
    await until("the run waits", LONG.deadlineMs, async () =>
      (await runMuster("why shop")).includes("Before the stop: gal-1 is Donor"),
    );
    expect(await readPid()).toBe(before);
  } finally {
    await runShell("gal-1", "systemctl stop backup dump");
  }
  await runMuster("watch shop");
});

test("nothing is stopped: another cluster's name", limit, () =>
  expectRefusedBeforeStop(hosts, database, {
    host: "gal-2",
    cause: configure("wsrep_cluster_name = other"),
    repair: `rm ${EXTRA}`,
    says: "wsrep_cluster_name",
    doctorSays: "other instead of shop",
  }),
);
