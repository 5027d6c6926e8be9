/** Patroni as sites configure it: a synchronous pair, member tags, a standby cluster, and a switchover that is refused. */
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { restore, untilItRests } from "../three-nodes/shared-cluster.ts";
import { until } from "../until.ts";
import { buildSettings, selectPaths, usesQuorumCommit } from "./configuration.ts";
import { ask, findLeader, PATRONICTL, runAsPostgres } from "./database.ts";
import { MEMBERS, SCOPE } from "./hosts.ts";
import {
  applyCluster,
  configureMember,
  controlUnit,
  database,
  expectExit,
  expectNoHarm,
  findRoles,
  hosts,
  SEEN_WITHIN_MS,
  variant,
  WITHIN_MS,
  waitForPlan,
} from "./operator.ts";

const setMode = (mode: string): Promise<string> =>
  runAsPostgres(hosts, "pg-1", `${PATRONICTL} edit-config --force --quiet --set synchronous_mode=${mode}`);
const listMembers = (host: string): Promise<string> => runAsPostgres(hosts, host, `${PATRONICTL} list`);

// With TLS the hosts pin their options, so a test cannot change them.
describe.skipIf(variant.tls)("Patroni", { timeout: WITHIN_MS }, () => {
  beforeEach(() => restore(hosts, database), WITHIN_MS);

  afterEach(async () => {
    await applyCluster();
    for (const host of MEMBERS) await configureMember(host);
    await setMode(usesQuorumCommit(variant) ? "quorum" : "false");
    await expectNoHarm();
  }, WITHIN_MS);

  test("a synchronous pair is rolled", async () => {
    const { leader, first, second } = await findRoles();
    await controlUnit("stop", second);
    await setMode("true");
    await applyCluster([leader, first]);
    await waitForPlan("roll");
    await expectExit(0, `roll ${SCOPE} --yes`);
    expect(await findLeader(hosts)).toBe(first);
  });

  test("a roll restarts a cascading replica and then its upstream, and respects nofailover", async () => {
    const { leader, first, second } = await findRoles();
    await configureMember(first, { tags: { replicatefrom: second, nofailover: true } });
    await until("the replica cascades", SEEN_WITHIN_MS, async () => {
      return (
        (await runAsPostgres(hosts, second, "psql -Atc 'select application_name from pg_stat_replication'")) === first
      );
    });
    await configureMember(second, { tags: { nofailover: true } });
    await until(
      "the tag is listed",
      SEEN_WITHIN_MS,
      async () => (await listMembers(leader)).match(/nofailover/g)?.length === 2,
    );
    expect(await expectExit(3, `plan roll ${SCOPE}`)).toContain("nofailover");
    await configureMember(second);
    await waitForPlan("roll");
    await expectExit(0, `roll ${SCOPE} --yes`);
    expect(await findLeader(hosts)).toBe(second);
  });

  test("a switchover that fails with exit code 0 pauses the roll, and can be retried", async () => {
    const { leader } = await findRoles();
    const { restapi } = buildSettings(leader, hosts.address, variant);
    await configureMember(leader, { restapi: { ...restapi, allowlist: ["127.0.0.1"] } });
    await until("Patroni refuses patronictl", SEEN_WITHIN_MS, async () => {
      return (await runAsPostgres(hosts, leader, `${PATRONICTL} reload ${SCOPE} ${leader} --force`)).includes("403");
    });
    await waitForPlan("roll");
    expect(await expectExit(5, `roll ${SCOPE} --nodes ${leader} --yes`)).toContain("The switchover failed");
    expect(await findLeader(hosts)).toBe(leader);
    await configureMember(leader);
    await until("Patroni accepts patronictl", SEEN_WITHIN_MS, async () => {
      return !(await runAsPostgres(hosts, leader, `${PATRONICTL} reload ${SCOPE} ${leader} --force`)).includes("403");
    });
    await expectExit(0, `retry ${SCOPE} ${leader}`);
    expect((await untilItRests(hosts, database)).state).toBe("done");
    expect(await findLeader(hosts)).not.toBe(leader);
  });

  test("a standby cluster is rolled and restarted, and keeps following its primary", async () => {
    const { leader, first, second } = await findRoles();
    const scope = `standby-${Date.now()}`;
    const data = `${selectPaths(variant).data}-${scope}`;
    const members = [first, second];
    await setMode("false");
    try {
      for (const host of members) {
        const { bootstrap, postgresql } = buildSettings(host, hosts.address, variant);
        const standby_cluster = { host: hosts.address(leader), port: 5432 };
        const dcs = { ...bootstrap.dcs, synchronous_mode: false, standby_cluster };
        await controlUnit("stop", host);
        await configureMember(host, {
          scope,
          bootstrap: { dcs },
          postgresql: { ...postgresql, data_dir: data, basebackup: { checkpoint: "fast" } },
        });
        await controlUnit("start", host);
      }
      await applyCluster(members, { scope, data });
      await waitForPlan("roll");
      const findStandbyLeader = (): Promise<string> => ask(hosts, "select application_name from pg_stat_replication");
      const before = await findStandbyLeader();
      await expectExit(0, `roll ${SCOPE} --yes`);
      expect(await findStandbyLeader()).toBe(members.find((member) => member !== before));
      await expectExit(0, `restart ${SCOPE} --yes`);
      const last = await ask(hosts, "select max(number) from writes");
      for (const host of members)
        await until(`${host} has the last write`, SEEN_WITHIN_MS, async () => {
          return (
            (await runAsPostgres(hosts, host, `psql -Atc 'select number from writes where number = ${last}'`)) === last
          );
        });
    } finally {
      for (const host of members) await controlUnit("stop", host);
    }
  });
});
