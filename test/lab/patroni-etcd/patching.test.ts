/** Patch nights on hosts that carry Patroni and etcd. PostgreSQL's timeline counts the switchovers. */
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { ask, LONG } from "../patroni/database.ts";
import { SCOPE } from "../patroni/hosts.ts";
import { database, findRoles, hosts } from "../patroni/operator.ts";
import { ADMIN } from "../three-nodes/database.ts";
import { untilItWrites } from "../three-nodes/judge.ts";
import { LIMIT, PATCHED, PatchNight, testPatching, UNTOUCHED } from "../three-nodes/patching.ts";
import { muster } from "../three-nodes/shared-cluster.ts";
import { until } from "../until.ts";

const night = new PatchNight(database, ["patroni", "etcd"]);
const { nodes } = database;

const readTimeline = async () =>
  Number.parseInt(await ask(hosts, "select left(pg_walfile_name(pg_current_wal_lsn()), 8)"), 16);
const findOrder = (screen: string) => /order\.\d+/.exec(screen)?.[0];
const listStopped = async () => (await night.listDowntimes()).map(({ host }) => host);
const readUnits = async (host: string) =>
  (await hosts.exec(host, ["systemctl", "is-active", ...night.units])).stdout.split("\n");

async function findHost(check: readonly string[], succeeds = true): Promise<string | undefined> {
  const answers = await Promise.all(nodes.map((host) => hosts.exec(host, check)));
  return nodes.find((_, index) => (answers[index]?.exitCode === 0) === succeeds);
}

describe("with one switchover", () => {
  let timeline = 0;
  beforeEach(async () => {
    timeline = await readTimeline();
    expect(timeline).toBeGreaterThan(0);
  });
  afterEach(async () => expect(await readTimeline(), "PostgreSQL's timeline").toBe(timeline + 1));

  testPatching(night);

  test("a failing patch pauses with its host drained, and is repeated only when asked", LIMIT, async () => {
    const postinst = "[ -e /run/repaired ] || { echo 'No space left on /boot' >&2; exit 1; }";
    for (const host of nodes) await night.publish(host, { kernel: true, postinst });
    const order = findOrder(await night.expectExit(5, `patch ${SCOPE} --yes`));
    const [failed = "", ...more] = await listStopped();
    const others = nodes.filter((host) => host !== failed);
    expect(more).toEqual([]);
    expect(await readUnits(failed)).toEqual(["inactive", "inactive"]);
    await night.expectExit(1, "status --check");
    await night.expectExit(0, `why ${order}`);
    expect.soft(await night.expectExit(0, `log ${order}`)).toContain("No space left on /boot");
    await night.expectExit(3, `ok-to-stop ${others[0]}`);
    await untilItWrites(hosts);
    expect(await night.readHistories([failed, ...others])).toEqual([
      { ...UNTOUCHED, patches: 1 },
      UNTOUCHED,
      UNTOUCHED,
    ]);
    for (const host of nodes) await hosts.write(host, "/run/repaired", "");
    await night.expectExit(0, `resume ${order}`);
    await night.expectExit(0, `watch ${order}`);
    expect(await night.readHistories([failed, ...others])).toEqual([{ ...PATCHED, patches: 2 }, PATCHED, PATCHED]);
  });

  test("a host that stays down pauses the patch, and no other is touched until it is back", LIMIT, async () => {
    for (const host of nodes)
      await night.configure(host, { reboot: ["/usr/bin/systemctl", "poweroff"], rebootWithin: "45s" });
    await night.waitUntilWhole();
    const order = findOrder(await night.expectExit(5, `patch ${SCOPE} --yes`));
    const lost = (await findHost(["true"], false)) ?? "";
    const others = nodes.filter((host) => host !== lost);
    expect(await night.expectExit(0, `why ${order}`)).toContain(lost);
    await night.expectExit(1, "status --check");
    await night.expectExit(3, `host drain ${others[0]} --yes`);
    await untilItWrites(hosts);
    expect(await night.readHistories(others)).toEqual([UNTOUCHED, UNTOUCHED]);
    for (const host of others) await night.configure(host);
    await hosts.start(lost);
    await night.expectExit(0, `resume ${order}`);
    await night.expectExit(0, `watch ${order}`);
    expect(await night.readHistories()).toEqual([PATCHED, PATCHED, PATCHED]);
  });

  test("a controller that is killed during each host's patch continues and repeats nothing", LIMIT, async () => {
    const postinst = "touch /run/patching; while [ -e /run/patching ]; do sleep 0.5; done";
    for (const host of nodes) await night.publish(host, { kernel: true, postinst });
    const order = findOrder(await night.expectExit(130, `patch ${SCOPE} --yes --detach`));
    const waitForPatch = () =>
      until("a host is being patched", 5 * 60_000, () => findHost(["test", "-e", "/run/patching"]));
    const release = (host: string) => hosts.run(host, ["rm", "/run/patching"]);
    const kill = (host: string, unit: string) => hosts.run(host, ["systemctl", "kill", "--signal=KILL", unit]);

    // Together with the agent, while the patch runs.
    const first = await waitForPatch();
    await Promise.all([kill(ADMIN, "muster-controller"), kill(first, "muster-agent")]);
    await release(first);

    // Together with NATS; the patch ends meanwhile.
    const second = await waitForPatch();
    await hosts.crash(ADMIN);
    await release(second);
    await until("the patch ends", LONG.deadlineMs, async () => (await night.readHistories([second]))[0]?.installed);
    await hosts.start(ADMIN);

    // While the host reboots, which ends every process there.
    const third = await waitForPatch();
    await hosts.exec(third, ["sh", "-c", "rm /run/patching; exec sleep infinity"], LONG);
    await kill(ADMIN, "muster-controller");

    await until("a controller leads", LONG.deadlineMs, async () => (await muster(hosts, "status")).exitCode === 0);
    await night.expectExit(0, `watch ${order}`);
    expect(await night.readHistories()).toEqual([PATCHED, PATCHED, PATCHED]);
  });
});

test("an update without a kernel leads to a reboot only with --reboot always", LIMIT, async () => {
  const { first, second, leader } = await findRoles();
  for (const host of [first, second]) await night.publish(host, {});
  await night.expectExit(0, `patch ${SCOPE} --yes --hosts ${first}`);
  await night.expectExit(0, `patch ${SCOPE} --yes --hosts ${second} --reboot always`);
  expect(await night.readHistories([first, second, leader])).toEqual([{ ...PATCHED, reboots: 0 }, PATCHED, UNTOUCHED]);
});

test("of two drains at once one is refused, and gets its turn after the other's return", LIMIT, async () => {
  const { first, second } = await findRoles();
  const both = await Promise.all(
    [first, second].map((host) => muster(hosts, `host drain ${host} --yes`, LIMIT.timeout)),
  );
  console.log(both.map(({ stdout, stderr }) => `${stdout}\n${stderr}`).join("\n"));
  expect(both.map(({ exitCode }) => exitCode).sort()).toEqual([0, 3]);
  const [winner, loser] = both[0]?.exitCode === 0 ? [first, second] : [second, first];
  expect(await readUnits(winner)).toEqual(["inactive", "inactive"]);

  // Its etcd starts at boot, and still does not count.
  await hosts.reboot(winner);
  expect(await readUnits(winner)).toEqual(["inactive", "active"]);
  await night.expectExit(3, `host drain ${loser} --yes`);
  const waiting = night.expectExit(0, `host drain ${loser} --yes --wait 10m`);
  expect(await night.expectExit(0, "status")).toContain(`muster host return ${winner}`);
  await untilItWrites(hosts);
  expect(await listStopped()).toEqual([winner]);
  await night.expectExit(0, `host return ${winner} --yes --wait 2m`);
  await waiting;
  expect(await readUnits(loser)).toEqual(["inactive", "inactive"]);
  await night.expectExit(0, `host return ${loser} --yes`);

  // Patroni is down for all the time that the etcd under it is.
  const [outer, inner] = await Promise.all(night.units.map(async (unit) => (await night.listDowntimes([unit])).at(-1)));
  expect(outer?.from).toBeLessThan(inner?.from ?? 0);
  expect(inner?.to).toBeLessThan(outer?.to ?? 0);
});
