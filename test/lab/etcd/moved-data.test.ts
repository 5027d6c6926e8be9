import { expect, test } from "vitest";
import { expectNoLoss } from "../three-nodes/changes.ts";
import { LIMIT } from "../three-nodes/patching.ts";
import { expectExit } from "../three-nodes/proxied.ts";
import { muster, restore, sharedCluster } from "../three-nodes/shared-cluster.ts";
import { installTask } from "../three-nodes/tasks.ts";
import { readVariant } from "../variant.ts";
import { etcd } from "./database.ts";

const database = etcd(readVariant());
const hosts = sharedCluster(database);
const [OLD, NEW] = ["/var/lib/etcd/default", "/var/lib/etcd/moved"];
const configure = (from: string, to: string) => `sed -i s,${from},${to}, /etc/default/etcd`;
const move = (from: string, to: string) => `mv ${from} ${to}; ${configure(from, to)}`;
const readPause = async () => JSON.parse((await muster(hosts, "why keys -o json")).stdout).pause;

async function expectDataIn(folder: string): Promise<void> {
  for (const host of database.nodes) {
    const files = await hosts.run(host, ["sh", "-ec", "ls -l /proc/$(systemctl show etcd -P MainPID)/fd"]);
    expect(files).toContain(`${folder}/member/wal`);
  }
  await expectNoLoss(hosts, database);
}

test("a roll whose task moves the data asks once, and names the new folder", LIMIT, async () => {
  await restore(hosts, database);
  await installTask(hosts, database, move(OLD, NEW), move(NEW, OLD));
  console.log(await expectExit(hosts, 5, "roll keys --while-down change --yes"));
  const { reason, choices } = await readPause();
  expect(reason).toContain(`would start with another data folder: ${NEW}/member/wal`);
  expect(choices.flatMap(({ accept }: { accept: string[] }) => accept)).toEqual(["moves-data"]);
  await expectExit(hosts, 0, "resume keys --override moves-data");
  await expectExit(hosts, 0, "watch keys");
  await expectDataIn(NEW);
});

test("with that override in its command, the undo moves the data back without a pause", LIMIT, async () => {
  await expectExit(hosts, 0, "abort keys --undo --override moves-data --yes");
  await expectDataIn(OLD);
});

test("that override starts no member whose data has not arrived in the new folder", LIMIT, async () => {
  await installTask(hosts, database, configure(OLD, NEW), configure(NEW, OLD));
  console.log(await expectExit(hosts, 5, "roll keys --while-down change --override moves-data --yes"));
  expect((await readPause()).reason).toContain("would start as a new member");
  await expectExit(hosts, 0, "abort keys --undo --yes");
  await expectDataIn(OLD);
});
