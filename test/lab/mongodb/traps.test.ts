/** Each trap twice: with Muster, and the naive way, which must do harm. */
import { expect, test } from "vitest";
import { ACKNOWLEDGED } from "../three-nodes/cluster.ts";
import { CLIENT } from "../three-nodes/database.ts";
import { judge, untilItWrites } from "../three-nodes/judge.ts";
import { planOfStart, untilItRests } from "../three-nodes/shared-cluster.ts";
import { findPrimary, HELLO, NODES, runSystemctl, send } from "./database.ts";
import {
  database,
  expectAllWrites,
  hosts,
  judgeEachTest,
  LIMIT,
  listRefusals,
  run,
  runShell,
  wipeDisk,
} from "./scene.ts";

judgeEachTest();
const PAUSED = 5;

/** Starts the host's server later than an election takes, as a long recovery would. */
async function delayStart(host: string, command = "/bin/sleep 30"): Promise<AsyncDisposable> {
  const file = "/etc/systemd/system/mongod.service.d/late.conf";
  await hosts.write(host, file, `[Service]\nExecStartPre=${command}\n`);
  await runShell(host, "systemctl daemon-reload");
  return { [Symbol.asyncDispose]: async () => void (await runShell(host, `rm ${file}; systemctl daemon-reload`)) };
}

/** Starts these members without the third, and forgets the writes that this has lost. */
async function expectLossAfterStarting(first: readonly string[]): Promise<void> {
  await runSystemctl(hosts, "start", first);
  await untilItWrites(hosts);
  const { missing } = await judge(hosts, database);
  await runShell(CLIENT, `: >${ACKNOWLEDGED}`);
  console.log(`the naive way lost ${missing.length} writes`);
  expect(missing).not.toEqual([]);
}

test("a primary that starts late loses writes if it stopped last, and none with Muster", LIMIT, async () => {
  {
    await using _ = await delayStart((await findPrimary(hosts)).primary);
    await run("restart docs --yes");
    await expectAllWrites();
  }
  const { primary, others } = await findPrimary(hosts);
  await runSystemctl(hosts, "stop", others);
  await untilItWrites(hosts);
  await runSystemctl(hosts, "stop", [primary]);
  await expectLossAfterStarting(others);
  await database.revive(hosts);
});

test("after a loss of power the election waits for the only member with the last writes", LIMIT, async () => {
  const { primary } = await findPrimary(hosts);
  await using _ = await delayStart(primary);
  await database.losePower(hosts);
  await Promise.all(NODES.map((host) => hosts.start(host)));
  await planOfStart(hosts, database);
  expect(await listRefusals(`start docs --without ${primary}`)).toEqual(["newest-left-out"]);
  await run("start docs --yes");
  // A member that is still frozen refuses this.
  await runShell(CLIENT, "systemctl kill --signal=STOP writer");
  try {
    for (const host of NODES) await send(hosts, host, { replSetStepUp: 1 }, '"ok": 1');
  } finally {
    await runShell(CLIENT, "systemctl kill --signal=CONT writer");
  }
});

test("a member that cannot start holds the election back until its loss is accepted", LIMIT, async () => {
  const [broken = "", other = ""] = (await findPrimary(hosts)).others;
  await run("stop docs --yes");
  {
    await using _ = await delayStart(broken, "/bin/false");
    await run("start docs --yes", PAUSED);
    expect(await send(hosts, other, HELLO, "setName")).not.toHaveProperty("primary");
    await run(`skip docs ${broken} --reason "it cannot start"`);
    expect((await untilItRests(hosts, database)).state).toBe("paused");
    expect(await send(hosts, other, HELLO, "setName")).not.toHaveProperty("primary");
    await run(`resume docs --override newest-left-out:${broken}`);
    expect((await untilItRests(hosts, database)).state).toBe("done");
    await expectAllWrites();
  }
  await run("start docs --yes");
});

test("a roll with one member down ends all writes, and Muster refuses it", LIMIT, async () => {
  const {
    primary,
    others: [down = "", next = ""],
  } = await findPrimary(hosts);
  await run(`ok-to-stop ${next}`);
  await runSystemctl(hosts, "stop", [down]);
  expect(await run(`roll docs --without ${down} --yes`, 3)).toContain("member-floor");
  await run(`ok-to-stop ${next}`, 3);
  await untilItWrites(hosts);

  await runSystemctl(hosts, "stop", [next]);
  await send(hosts, primary, HELLO, '"isWritablePrimary": false');
  await run("start docs --yes");
});

test("an empty member elects a stale one, and Muster does not start it first", LIMIT, async () => {
  const leaveOneNewCopy = async () => {
    const {
      primary,
      others: [stale = "", empty = ""],
    } = await findPrimary(hosts);
    await runSystemctl(hosts, "stop", [stale]);
    await untilItWrites(hosts);
    await runSystemctl(hosts, "stop", [primary, empty]);
    await wipeDisk(empty);
    return [stale, empty];
  };
  const [, empty] = await leaveOneNewCopy();
  expect(await listRefusals("start docs")).toEqual(["data-missing", "empty-votes"]);
  await run(`start docs --without ${empty} --override newest-left-out:${empty} --yes`);
  await run(`start docs --override data-missing:${empty} --yes`);
  await expectAllWrites();
  const first = await leaveOneNewCopy();
  await expectLossAfterStarting(first);
  // The third would crash rather than roll back what a majority had.
  await Promise.all(NODES.filter((host) => !first.includes(host)).map(wipeDisk));
  await database.revive(hosts);
});

test("two empty members do not outvote the one with data, even if it starts late", LIMIT, async () => {
  const { primary, others } = await findPrimary(hosts);
  // The primary could otherwise hand over while it stops, and miss the last writes.
  for (const host of others) await send(hosts, host, { replSetFreeze: 600 });
  await run("stop docs --yes");
  await Promise.all(others.map(wipeDisk));
  expect(await listRefusals("start docs")).toEqual(["data-missing"]);
  expect(await listRefusals(`start docs --without ${primary}`)).toEqual(["data-missing", "newest-left-out"]);
  await using _ = await delayStart(primary);
  await run(`start docs ${others.map((host) => `--override data-missing:${host}`).join(" ")} --yes`);
});
