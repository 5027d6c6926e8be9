/** A task edits a stopped node's configuration so that it would come back as something else. Judged by the hosts and the database. */
import { beforeAll, expect, test } from "vitest";
import type { Hosts } from "../hosts.ts";
import { expectNoLoss } from "./changes.ts";
import type { Database } from "./database.ts";
import { LIMIT } from "./patching.ts";
import { expectExit } from "./proxied.ts";
import { muster, restore, sharedCluster, untilItRests } from "./shared-cluster.ts";
import { installTask } from "./tasks.ts";

export interface Edit {
  readonly kind: string;
  /** A shell script. It has the configuration file in $FILE, and another node, the leader if there is one, in $OTHER and $OTHER_ADDRESS. */
  readonly script: string;
  /** The server ignores the edit, so the roll must pass. */
  readonly isHarmless?: true;
}

const SERVER_STARTED = "MESSAGE_ID=39f53479d3a045ac8e11786248231fbf";

/** Installs the task `change`, which saves `file` and runs the script that `prepareEdit` has written. Its undo puts the file back. */
const installEditTask = (hosts: Hosts, database: Database, file: string): Promise<unknown> =>
  installTask(
    hosts,
    database,
    `cp -a ${file} /root/before; FILE=${file} sh -e /root/edit`,
    `cp -a /root/before ${file}`,
  );

/** Returns a node that does not lead, and the other one that the script names. */
export async function prepareEdit(hosts: Hosts, database: Database, script: string) {
  await restore(hosts, database);
  const other = (await database.leader?.(hosts)) ?? database.nodes[0] ?? "";
  const node = database.nodes.findLast((one) => one !== other) ?? "";
  for (const host of database.nodes)
    await hosts.write(host, "/root/edit", `OTHER=${other} OTHER_ADDRESS=${hosts.address(other)}\n${script}\n`);
  return { node, other };
}

export async function countStarts(hosts: Hosts, { unit }: Database, node: string): Promise<number> {
  const log = await hosts.run(node, ["journalctl", "--quiet", "--output=cat", SERVER_STARTED, `UNIT=${unit}.service`]);
  return log.split("\n").filter((line) => line.startsWith("Started")).length;
}

export function testEditedNodes(database: Database, file: string, edits: readonly Edit[]): void {
  const { cluster, unit } = database;
  const hosts = sharedCluster(database);
  beforeAll(async () => void (await installEditTask(hosts, database, file)), LIMIT.timeout);

  test("a roll with a task that changes nothing passes without a pause", LIMIT, async () => {
    await prepareEdit(hosts, database, "true");
    await expectExit(hosts, 0, `roll ${cluster} --while-down change --yes`);
    const { events } = JSON.parse((await muster(hosts, `log ${cluster} -o json`)).stdout);
    console.log(
      `| ${database.product} | checks around a start, ms for each node: ${measureChecks(events).join(", ")} |`,
    );
    await expectNoLoss(hosts, database);
  });

  test.for(edits)("a task gives a node $kind", LIMIT, async ({ script, isHarmless }) => {
    const { node } = await prepareEdit(hosts, database, script);
    const starts = await countStarts(hosts, database, node);
    await expectExit(hosts, 130, `roll ${cluster} --nodes ${node} --while-down change --yes --detach`);
    const { state, pause } = await untilItRests(hosts, database);
    console.log(pause?.reason);
    expect.soft(state).toBe(isHarmless ? "done" : "paused");
    if (!isHarmless) {
      // As a package or a boot would.
      await hosts.exec(node, ["systemctl", "start", unit]);
      expect.soft(await hosts.run(node, ["systemctl", "show", unit, "-P", "MainPID"])).toBe("0");
      expect.soft(await countStarts(hosts, database, node)).toBe(starts);
      expect.soft(pause?.choices.map(({ asks }) => asks)).toContain("undo");
    }
    await expectExit(hosts, 0, `abort ${cluster} --undo`);
    await expectExit(hosts, 0, `status ${cluster} --check`);
    await expectNoLoss(hosts, database);
  });
}

/** By the journal: the time from the entry before each check to the check. A node has one before and one after its start. */
function measureChecks(entries: readonly { type: string; at: string }[]): number[] {
  const spans = entries.flatMap(({ type, at }, i) =>
    type === "rechecked" ? Date.parse(at) - Date.parse(entries[i - 1]?.at ?? at) : [],
  );
  return spans.flatMap((ms, i) => (i % 2 === 0 ? ms + (spans[i + 1] ?? 0) : []));
}
