/** The leader loses its disk between a stop and a start. The operator does only what Muster prints. */
import { beforeEach, expect, test } from "vitest";
import { ACKNOWLEDGED } from "../three-nodes/cluster.ts";
import { CLIENT } from "../three-nodes/database.ts";
import { untilItWrites } from "../three-nodes/judge.ts";
import { planOfStart, restore, untilItRests } from "../three-nodes/shared-cluster.ts";
import { selectPaths } from "./configuration.ts";
import { ask, findLeader, runAsPostgres } from "./database.ts";
import { SCOPE } from "./hosts.ts";
import { controlUnit, database, expectExit, expectNoHarm, findRoles, hosts, variant, WITHIN_MS } from "./operator.ts";

const { data, programs } = selectPaths(variant);

beforeEach(() => restore(hosts, database), WITHIN_MS);

test("a start from a replaced disk is refused, and the advice brings back the newest surviving copy", {
  timeout: WITHIN_MS,
}, async () => {
  const { leader, first: older, second: newer } = await findRoles();
  await controlUnit("stop", older);
  await untilItWrites(hosts);
  const surviving = await hosts.run(CLIENT, ["stat", "--format=%s", ACKNOWLEDGED]);
  await untilItWrites(hosts);
  await controlUnit("stop", newer);
  // More than maximum_lag_on_failover, so that Patroni promotes neither replica by itself.
  await ask(hosts, `create table bulk_${Date.now()} as select generate_series(1, 100000)`);
  await expectExit(0, `stop ${SCOPE} --yes`);
  // Later writes go with the leader's disk.
  await hosts.run(CLIENT, ["truncate", `--size=${surviving}`, ACKNOWLEDGED]);

  await runAsPostgres(hosts, leader, `rm -r ${data} && ${programs}/initdb --no-sync ${data}`);
  expect(await expectExit(3, `start ${SCOPE} --yes`)).toContain("belongs to another cluster");
  await runAsPostgres(hosts, leader, `rm -r ${data}`);
  expect(await expectExit(3, `start ${SCOPE} --yes --leader ${leader}`)).toContain("is missing or empty");
  await expectExit(3, `start ${SCOPE} --yes --leader ${older}`);

  const [refusal] = (await planOfStart(hosts, database)).refused;
  const [flag] = /--leader [\w-]+/.exec(refusal?.passesWhen ?? "") ?? [];
  const paused = await expectExit(5, `start ${SCOPE} --yes ${flag} --override data-missing:${leader}`);
  expect(paused).toContain("The last writes are lost");
  expect(paused).toContain("Patroni does not promote a replica");
  const [command = "false"] = /\S+patronictl -c \S+ failover \S+ --candidate \S+ --force/.exec(paused) ?? [];
  await runAsPostgres(hosts, newer, command);
  await expectExit(0, `resume ${SCOPE}`);

  expect((await untilItRests(hosts, database)).state).toBe("done");
  expect(await findLeader(hosts)).toBe(newer);
  expect(await database.inStep(hosts)).toBe(true);
  await expectNoHarm();
});
