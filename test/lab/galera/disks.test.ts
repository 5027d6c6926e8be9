/** Between a stop and a start, something happens to the disk of gal-1, which stopped last. The operator does what Muster prints. */
import { afterEach, beforeEach, expect, test } from "vitest";
import { ACKNOWLEDGED } from "../three-nodes/cluster.ts";
import { CLIENT } from "../three-nodes/database.ts";
import { untilItWrites } from "../three-nodes/judge.ts";
import { restore } from "../three-nodes/shared-cluster.ts";
import { formatUsers } from "./configuration.ts";
import { DATA, query, readRows } from "./database.ts";
import { database, expectNoHarm, hosts, limit, REFUSED, runMuster, runShell, variant, WITHIN_MS } from "./scene.ts";

const ASIDE = "/var/lib/mysql-aside";
const PUT_BACK = `rm -rf ${DATA}; mv ${ASIDE} ${DATA}`;
const REPLACE_DISK = `find ${DATA} -mindepth 1 -delete; mariadb-install-db --user=mysql
printf 'version: 2.1\\nuuid: 00000000-0000-0000-0000-000000000000\\nseqno: -1\\nsafe_to_bootstrap: 1\\n' >${DATA}/grastate.dat
chown mysql: ${DATA}/grastate.dat`;

beforeEach(() => restore(hosts, database), WITHIN_MS);
afterEach(expectNoHarm, WITHIN_MS);

/** Resolves to the advised flags. */
async function expectRefusal(cause: string): Promise<string> {
  const plain = await runMuster("start shop --yes", REFUSED);
  for (const screen of [plain, await runMuster("start shop --yes --leader gal-1", REFUSED)]) {
    expect(screen).toContain(cause);
    expect(screen).toMatch(/gal-3 seqno \d+/);
    expect(screen).not.toContain("has every write");
  }
  return /--leader gal-\d/.exec(plain)?.[0] ?? "";
}

/** Removes from the client's notes the last writes, which only the destroyed disk had. Whatever a surviving disk has must come back. */
async function forgetDestroyedWrites(): Promise<void> {
  const surviving = await Promise.all(
    ["gal-2", "gal-3"].map(async (host) => {
      const stop = await database.startOutsideUnit?.(hosts, host);
      return await readRows(hosts, host).finally(stop);
    }),
  );
  const notes = (await hosts.run(CLIENT, ["cat", ACKNOWLEDGED])).split("\n");
  const last = notes.findLastIndex((note) => surviving.some((rows) => rows.has(note.split(" ")[1] ?? "")));
  expect(last).toBeGreaterThan(0);
  await hosts.write(CLIENT, ACKNOWLEDGED, `${notes.slice(0, last + 1).join("\n")}\n`);
}

test("a replaced disk never starts first, and the advice brings back the newest surviving copy", limit, async () => {
  await runMuster("stop shop --yes");
  await runShell("gal-1", REPLACE_DISK);
  const advice = await expectRefusal("is empty");
  await forgetDestroyedWrites();
  expect(await runMuster(`start shop --yes ${advice}`)).toContain("last writes are lost");
});

test("a missing data folder refuses the start until it is back, and nothing is lost", limit, async () => {
  await runMuster("stop shop --yes");
  await runShell("gal-1", `mv ${DATA} ${ASIDE}`);
  try {
    await expectRefusal("is the data volume mounted");
    await runShell("gal-1", `install -d -o mysql -g mysql ${DATA}`);
    await runMuster("plan start shop", REFUSED);
    expect(await runShell("gal-1", `ls -A ${DATA}`), "no probe writes into the mount point").toBe("");
  } finally {
    await runShell("gal-1", PUT_BACK);
  }
  await runMuster("start shop --yes");
});

test("an old snapshot never starts first, although it is marked safe_to_bootstrap", limit, async () => {
  await runShell("gal-1", `systemctl stop mariadb; cp -a ${DATA} ${ASIDE}; systemctl start mariadb`);
  await untilItWrites(hosts);
  await runMuster("stop shop --yes");
  await runShell("gal-1", `${PUT_BACK}; sed -i 's/bootstrap: 0/bootstrap: 1/' ${DATA}/grastate.dat`);
  const advice = await expectRefusal("is older");
  await forgetDestroyedWrites();
  expect(await runMuster(`start shop --yes ${advice}`)).toContain("last writes are lost");
});

test("nobody joins a member that was bootstrapped by hand from an empty disk", limit, async () => {
  await runMuster("stop shop --yes");
  await runShell("gal-1", `cp -a ${DATA} ${ASIDE}; ${REPLACE_DISK}; galera_new_cluster`);
  try {
    await query(hosts, "gal-1", formatUsers(variant).replaceAll("app@", "nobody@"));
    expect(await runMuster("start shop --yes", REFUSED)).toContain("another database");
  } finally {
    await runShell("gal-1", `systemctl stop mariadb; ${PUT_BACK}`);
  }
  await runMuster("start shop --yes");
});

test("a member with writes that the cluster was started without rejoins only with a full copy", limit, async () => {
  await runMuster("stop shop --yes");
  await forgetDestroyedWrites();
  await runMuster("start shop --yes --without gal-1 --leader gal-3 --override left-out-runs:gal-1");
  await untilItWrites(hosts);
  expect(await runMuster("start shop --yes", REFUSED)).toContain(`removed ${DATA}/grastate.dat`);
  await runShell("gal-1", `rm ${DATA}/grastate.dat`);
  await runMuster("start shop --yes");
  const [rejoined, other] = [await readRows(hosts, "gal-1"), await readRows(hosts, "gal-3")];
  expect([...rejoined].filter((number) => !other.has(number))).toEqual([]);
});
