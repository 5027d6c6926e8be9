/** Whether a member would start and join again. */
import { expect, test } from "vitest";
import { inspect as nextStart } from "../../../shared/products/galera/inspections/next-start.ts";
import { inspect as validate } from "../../../shared/products/galera/inspections/validate.ts";
import { describeUnit } from "../../support/inspected-host.ts";
import { inspectPlayed } from "../mysql/played-server.ts";
import { captureRunning, formatRefusals, type Outputs, planFrom, print } from "./captured.ts";

const RECOVERY = "set -f; [ -x /usr/bin/galera_recovery ] || exit 1; AT=`cd /usr; bin/galera_recovery`";
const COMMAND = ["/bin/sh", "-c", `${RECOVERY}; exec /usr/sbin/mariadbd $MYSQLD_OPTS $_WSREP_NEW_CLUSTER $AT`];
const PACKAGED = describeUnit(COMMAND);
const HEALTHY = [
  ...["--datadir=/data", "--wsrep-on", "--wsrep-provider=/galera.so", "--wsrep-sst-method=rsync"],
  ...["--wsrep-cluster-name=shop", "--wsrep-cluster-address=gcomm://a,b"],
];
const printJson = (value: object) => print(JSON.stringify(value));

async function captureMember(flags: readonly string[] = [], unit = PACKAGED): Promise<Outputs> {
  const fails = (args: readonly string[]) =>
    args.includes("--bootstrap") && "[ERROR] File '/keys' not found\n[ERROR] Plugin 'file_key_management' init failed";
  const paths = await inspectPlayed(nextStart, unit, { defaults: [...HEALTHY, ...flags], fails });
  return { ...captureRunning({ variables: { cluster_name: "shop" } }), paths: printJson(paths) };
}

test.each([
  ["--wsrep-cluster-address=gcomm://", "wsrep_cluster_address is an empty gcomm://"],
  ["--wsrep-cluster-address=gcomm://?pc.wait_prim=no", "an empty gcomm://"],
  ["--wsrep-new-cluster", "an option file sets wsrep_new_cluster"],
  ["--wsrep-cluster-name=test", "(cluster:|wsrep_cluster_name =) test"],
  ["--wsrep-on=FALSE", "wsrep_on = OFF"],
  ["--wsrep-provider=none", "no wsrep_provider"],
  ["--innodb-force-recovery=5", "innodb_force_recovery = 5"],
  ["--wsrep-sst-method=mariabackup", "needs the program mariadb-backup"],
  ["--file-key-management-filename=/keys", "File '/keys' not found"],
])("a member with %s is not stopped", async (flag, says) => {
  const hosts = [await captureMember(), await captureMember([flag])];
  for (const verb of ["roll", "restart"])
    expect(planFrom(verb, hosts).refused).toMatchObject([{ message: expect.stringMatching(`^db-2 .*${says}`) }]);
});

test("the plugin that MariaDB 11 lists as wsrep-provider does not hide the library", async () => {
  const defaults = [...HEALTHY, "--wsrep-provider=OFF"];
  expect(await inspectPlayed(nextStart, PACKAGED, { defaults })).toMatchObject({ reads: ["/galera.so"] });
});

test("a bootstrap flag that was left in the manager's environment is named", async () => {
  const manager = { Version: "252", Environment: ["_WSREP_NEW_CLUSTER=--wsrep-new-cluster"] };
  const hosts = [await captureMember([], describeUnit(COMMAND, { manager })), await captureMember()];
  expect(formatRefusals(planFrom("roll", hosts))).toContain("the variable _WSREP_NEW_CLUSTER has --wsrep-new-cluster");
});

test("the empty address of a running server counts only if its configuration was not read", async () => {
  const other = await captureMember();
  const founder = captureRunning({ variables: { cluster_name: "shop", cluster_address: "gcomm://" } });
  expect(planFrom("roll", [founder, other]).refused).toMatchObject([{ rule: "no-bootstrap-at-start" }]);
  expect(planFrom("roll", [{ ...other, ...founder }, other]).refused).toEqual([]);
});

test("a restart may rename the whole cluster, and a roll may not", async () => {
  const renamed = await captureMember(["--wsrep-cluster-name=store"]);
  expect(planFrom("restart", [renamed, renamed]).refused).toEqual([]);
  expect(formatRefusals(planFrom("roll", [renamed, renamed]))).toContain("use muster restart");
});

test("a script that does more than recover the position is not checked", async () => {
  const unit = describeUnit(["/bin/sh", "-c", ". /etc/site; exec /usr/sbin/mariadbd $FLAGS"]);
  await expect(captureMember([], unit)).rejects.toThrow("does not show how it starts mariadbd");
});

test("without the table of plugins, only a running server tells whether a variable is unknown", async () => {
  const fails = (args: readonly string[]) =>
    !args.includes("--plugin-load-add=audit.so") &&
    "Could not open mysql.plugin table\n[ERROR] unknown variable 'audit=1'";
  const check = (plugins: string) => inspectPlayed(validate, PACKAGED, { defaults: HEALTHY, fails }, { plugins });
  expect([await check("audit.so"), await check("")]).toMatchObject([{ ok: true }, { ok: false }]);
  await expect(check("?")).rejects.toThrow("may belong to a plugin");
});

test("a roll does not stop the only member with a weight", () => {
  const weigh = (value: string) => ({
    ...captureRunning(),
    weight: printJson({ own: [{ value }], total: [{ value: "2" }] }),
  });
  expect(planFrom("roll", ["2", "0"].map(weigh)).refused).toMatchObject([{ override: "only-weight:db-1" }]);
  expect(planFrom("roll", ["1", "1"].map(weigh)).refused).toEqual([]);
});

test("the plan names what a shutdown waits for", () => {
  const work = printJson({ shutdown: [{ fast: 0 }], rollbacks: [{ id: 12, changed: 500_000 }], failed: {} });
  const { refused, warnings } = planFrom("restart", [captureRunning(), { ...captureRunning(), work }]);
  expect(refused).toEqual([]);
  expect(warnings.join()).toMatch(/db-2 has innodb_fast_shutdown = 0.*db-2 must roll back 500000 changed rows/);
});
