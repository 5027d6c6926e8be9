/**
 * What every database of three nodes must live through while a client writes all the time: each procedure, a loss of all power, and the loss of
 * a host in the middle of a roll.
 */
import { afterEach, beforeEach, expect, test } from "vitest";
import type { NodeStatus } from "../../../shared/wire/generated/muster/controller/v1/NodeStatus.ts";
import { until } from "../until.ts";
import { readVariant } from "../variant.ts";
import { ADMIN, type DatabaseOf } from "./database.ts";
import { testFailedStart } from "./failed-start.ts";
import { judge, listCommands, untilItWrites } from "./judge.ts";
import { muster, planOfStart, restore, sharedCluster, untilItRests } from "./shared-cluster.ts";

const MINUTE = 60_000;
/** Against hanging: each takes one or two minutes. */
const limit = { timeout: 20 * MINUTE };
const RUN_WITHIN_MS = 12 * MINUTE;

export function testProcedures(of: DatabaseOf): void {
  const database = of(readVariant());
  const { cluster, nodes, unit } = database;
  const hosts = sharedCluster(database);

  const rested = async () => (await untilItRests(hosts, database)).state;
  const run = async (verb: string) => {
    const { exitCode, stdout, stderr } = await muster(hosts, `${verb} ${cluster} --yes`, RUN_WITHIN_MS);
    expect({ verb, exitCode, said: exitCode === 0 ? "" : stdout + stderr }).toEqual({ verb, exitCode: 0, said: "" });
    expect(await database.inStep(hosts)).toBe(verb !== "stop");
  };
  const processOn = (host = "") => hosts.run(host, ["systemctl", "show", unit, "--property=MainPID", "--value"]);
  const processes = () => Promise.all(nodes.map(processOn));

  let earlierCommands: readonly string[] = [];
  beforeEach(async () => {
    await restore(hosts, database);
    earlierCommands = await listCommands(hosts, nodes);
  }, 10 * MINUTE);

  // Whatever was done: nothing that the client was promised may be missing, and nothing may have run twice.
  afterEach(async ({ task }) => {
    if (task.result?.state === "fail") await restore(hosts, database);
    await untilItWrites(hosts);
    const { acknowledged, commands, missing, twice } = await judge(hosts, database);
    Object.assign(task.meta, { writes: { acknowledged, missing: missing.length } });
    expect({ missing, twice }).toEqual({ missing: [], twice: [] });
    const begun = commands.filter((command) => !earlierCommands.includes(command));
    expect(begun, "the judge found no command of this test in the hosts' logs").not.toEqual([]);
  }, 10 * MINUTE);

  test(
    "a stop leaves nothing running, a server outside its unit is not stopped, and a start brings all back",
    limit,
    async () => {
      await run("stop");
      expect(await processes()).toEqual(["0", "0", "0"]);
      const [host = ""] = nodes;
      const readState = async () => (await planOfStart(hosts, database)).nodes.find(({ node }) => node === host)?.isNow;
      const end = await database.startOutsideUnit(hosts, host);
      try {
        expect(await processOn(host)).toBe("0");
        expect(await readState()).toBeOneOf(["partial", "moving", "unknown", "up"]);
      } finally {
        await end();
      }
      await until(`${host} is stopped again`, 3 * MINUTE, async () => (await readState()) === "stopped");
      await run("start");
    },
  );

  testFailedStart(hosts, database);

  test("a restart gives every node a new process, and leaves the lead where it was", limit, async () => {
    const [leader, before] = [await database.leader?.(hosts), await processes()];
    await run("restart");
    expect((await processes()).filter((pid, index) => pid === before[index])).toEqual([]);
    expect(await database.leader?.(hosts)).toBe(leader);
  });

  test("a roll restarts every node while the others take writes, and hands the lead over", limit, async () => {
    const [leader, before] = [await database.leader?.(hosts), await processes()];
    await run("roll");
    expect((await processes()).filter((pid, index) => pid === before[index])).toEqual([]);
    if (leader) expect(await database.leader?.(hosts)).not.toBe(leader);
  });

  test("status shows the version, and --if-needed restarts only the node with a replaced program", limit, async () => {
    const readNodes = async (): Promise<NodeStatus[]> =>
      JSON.parse((await muster(hosts, `status ${cluster} -o json`)).stdout).clusters[0].nodes;
    // Muster cannot compare Redis's settings with its file.
    const whenUnchanged = database.product === "redis" ? "unknown" : "no";
    const readNeeds = async () =>
      (await readNodes()).map(({ needsRestart, restartReason }) =>
        needsRestart === whenUnchanged ? "no" : `${needsRestart} ${restartReason}`,
      );
    const seen = { timeout: MINUTE, interval: 3_000 };
    // An earlier test may have changed a file of settings.
    await run("roll --if-needed");
    await expect.poll(readNeeds, seen).toEqual(["no", "no", "no"]);
    const installed = (await database.readVersion(hosts)).match(/\d+(\.\d+)+/g) ?? [];
    for (const { version } of await readNodes())
      expect(version.match(/\d+(\.\d+)+/g)?.sort()).toEqual(installed.sort());
    expect((await muster(hosts, `roll ${cluster} --if-needed`)).stdout).toContain("No command needed");

    const [leader, before] = [await database.leader?.(hosts), await processes()];
    const index = nodes.findIndex((node) => node !== leader);
    const replace = 'p=$(readlink "/proc/$1/exe") && cp -p "$p" "$p.new" && mv "$p.new" "$p"';
    await hosts.run(nodes[index] ?? "", ["sh", "-c", replace, "sh", before[index] ?? ""]);
    await expect
      .poll(readNeeds, seen)
      .toEqual(nodes.map((_, i) => (i === index ? expect.stringMatching(/^yes replaced: \S/) : "no")));
    await run("roll --if-needed");
    expect((await processes()).map((pid, i) => pid !== before[i])).toEqual(nodes.map((_, i) => i === index));
    expect(await database.leader?.(hosts)).toBe(leader);
    await expect.poll(readNeeds, seen).toEqual(["no", "no", "no"]);
  });

  test("a roll that loses a host touches no other one until it is back", limit, async () => {
    const pids = await processes();
    // Waits on the hosts themselves: a node may be down for only a second, which polling from here can miss.
    const ends = nodes.map(async (node, index) => {
      const wait = ["tail", `--pid=${pids[index]}`, "--sleep-interval=0.1", "--follow", "/dev/null"];
      return { host: node, ...(await hosts.exec(node, wait, { deadlineMs: RUN_WITHIN_MS })) };
    });
    const began = await muster(hosts, `roll ${cluster} --yes --detach`, RUN_WITHIN_MS);
    expect(began.exitCode, began.stdout + began.stderr).toBeOneOf([0, 130]);
    const { host, exitCode } = await Promise.race(ends);
    expect(exitCode, "the roll stopped no node").toBe(0);
    await hosts.crash(host);
    const others = nodes.filter((node) => node !== host);
    const before = pids.filter((_, index) => nodes[index] !== host);
    await untilItWrites(hosts);
    expect(await Promise.all(others.map(processOn))).toEqual(before);
    await hosts.start(host);
    // A command that the loss interrupted is a person's to repeat.
    if ((await rested()) === "paused") await muster(hosts, `retry ${cluster} ${host}`);
    expect(await rested()).toBe("done");
    expect((await Promise.all(others.map(processOn))).filter((pid, index) => pid === before[index])).toEqual([]);
    expect(await database.inStep(hosts)).toBe(true);
  });

  test("after a loss of all power a start finds by itself who has every write", limit, async () => {
    // Muster must not have seen the last changes: what it remembers is then out of date.
    await hosts.crash(ADMIN);
    await database.losePower(hosts);
    await Promise.all([ADMIN, ...nodes].map((host) => hosts.start(host)));
    expect((await planOfStart(hosts, database)).refused).toEqual([]);
    await run("start");
  });
}
