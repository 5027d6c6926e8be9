/**
 * What every database of three nodes must live through while a client writes all the time: each procedure, a loss of all power, and the loss of
 * a host in the middle of a roll.
 */
import { afterAll, afterEach, beforeEach, expect, test } from "vitest";
import { type Trial, trialOf } from "../report/results.ts";
import { until } from "../until.ts";
import { readVariant } from "../variant.ts";
import { ADMIN, type DatabaseOf, selectDatabase } from "./database.ts";
import { judge, untilItWrites, type Verdict } from "./judge.ts";
import { report } from "./report.ts";
import { losePowerOf, muster, planOfStart, restore, sharedCluster, untilItRests } from "./shared-cluster.ts";

const MINUTE = 60_000;
/** Against hanging: each takes one or two minutes. */
const limit = { timeout: 20 * MINUTE };
const RUN_WITHIN_MS = 12 * MINUTE;

export function testProcedures(of: DatabaseOf): void {
  const database = selectDatabase(of, readVariant());
  const { cluster, nodes, unit } = database;
  const hosts = sharedCluster(database);

  const trials: Trial[] = [];
  const verdicts: Verdict[] = [];

  /** The state in which the last run rests; noted for the report. */
  const rested = async (seen: Partial<Trial> = {}) => {
    const ended = await untilItRests(hosts, database);
    trials.push(trialOf(ended, seen));
    return ended.state;
  };
  const run = async (verb: string, besides = "") => {
    const { exitCode, stdout, stderr } = await muster(hosts, `${verb} ${cluster} --yes`, RUN_WITHIN_MS);
    expect({ verb, exitCode, said: exitCode === 0 ? "" : stdout + stderr }).toEqual({ verb, exitCode: 0, said: "" });
    expect(await rested({ besides })).toBe("done");
    expect(await database.inStep(hosts)).toBe(verb !== "stop");
  };
  const processOn = (host = "") => hosts.run(host, ["systemctl", "show", unit, "--property=MainPID", "--value"]);
  const processes = () => Promise.all(nodes.map(processOn));

  beforeEach(() => restore(hosts, database), 10 * MINUTE);

  // Whatever was done: nothing that the client was promised may be missing, and nothing may have run twice.
  afterEach(async () => {
    await untilItWrites(hosts);
    const verdict = await judge(hosts, database);
    verdicts.push(verdict);
    const harm = [...verdict.missing.map((number) => `write ${number} is missing`), ...verdict.twice];
    const last = trials.pop();
    if (last) trials.push({ ...last, harm });
    expect(harm).toEqual([]);
  }, 10 * MINUTE);

  afterAll(() => report(database, trials, verdicts));

  test("a stop leaves nothing running, and a start brings every node back", limit, async () => {
    await run("stop");
    expect(await processes()).toEqual(["0", "0", "0"]);
    await run("start");
  });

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

  test("a roll that loses a host touches no other one until it is back", limit, async () => {
    await muster(hosts, `roll ${cluster} --yes --detach`);
    const host = await until(
      "the roll has stopped a node",
      RUN_WITHIN_MS,
      async () => nodes[(await processes()).indexOf("0")],
    );
    const others = nodes.filter((node) => node !== host);
    const before = await Promise.all(others.map(processOn));
    const fault = await losePowerOf(hosts, database, host);
    await untilItWrites(hosts);
    expect(await Promise.all(others.map(processOn))).toEqual(before);
    await hosts.start(host);
    // A command that the loss interrupted is a person's to repeat.
    if ((await untilItRests(hosts, database)).state === "paused") await muster(hosts, `retry ${cluster} ${host}`);
    expect(await rested({ fault })).toBe("done");
    expect((await Promise.all(others.map(processOn))).filter((pid, index) => pid === before[index])).toEqual([]);
    expect(await database.inStep(hosts)).toBe(true);
  });

  test("after a loss of all power a start finds by itself who has every write", limit, async () => {
    // Muster must not have seen the last changes: what it remembers is then out of date.
    await hosts.crash(ADMIN);
    await database.losePower(hosts);
    await Promise.all([ADMIN, ...nodes].map((host) => hosts.start(host)));
    expect((await planOfStart(hosts, database)).refused).toEqual([]);
    await run("start", "After every host had lost its power");
  });
}
