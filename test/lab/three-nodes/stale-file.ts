/** A cluster file that lacks a real member, and a cluster that dies after somebody else has started it. */
import { expect, onTestFinished, test } from "vitest";
import { parse, stringify } from "yaml";
import { readVariant } from "../variant.ts";
import { ADMIN, type DatabaseOf } from "./database.ts";
import { expectExit } from "./proxied.ts";
import { muster, restore, sharedCluster } from "./shared-cluster.ts";

const LIMIT = { timeout: 10 * 60_000 };
const A_MINUTE = { timeout: 60_000, interval: 1_000 };

export function testStaleFile(of: DatabaseOf): void {
  const database = of(readVariant());
  const { cluster, nodes } = database;
  const hosts = sharedCluster(database);
  const readAlarms = async (reasons = /member-undeclared|layout-differs/) => {
    const { attention } = JSON.parse((await muster(hosts, "status -o json")).stdout);
    return (attention as { reason: string; message: string }[])
      .flatMap((one) => (reasons.test(one.reason) ? one.message : []))
      .join();
  };
  const apply = async (text: string) => {
    await hosts.write(ADMIN, "/root/stale.yaml", text);
    await expectExit(hosts, 0, "apply -f stale.yaml");
  };

  test("a member that the file lacks raises an alarm, and the printed line clears it", LIMIT, async () => {
    await restore(hosts, database);
    const whole = await database.clusterFile(hosts);
    onTestFinished(() => apply(whole));
    const file = parse(whole);
    const forgotten = nodes.at(-1) ?? "";
    delete file.nodes[forgotten];
    await apply(stringify(file));
    await expect.poll(() => readAlarms(), A_MINUTE).toContain("which is not a declared node");
    await expectExit(hosts, 3, `plan stop ${cluster}`);
    const [, line = ""] = /has `([^`]*)` under nodes/.exec(await readAlarms()) ?? [];
    Object.assign(file.nodes, parse(line.replace("HOST", forgotten)));
    await apply(stringify(file));
    await expect.poll(() => readAlarms(/./), A_MINUTE).toBe("");
  });

  test("a roll raises no such alarm", LIMIT, async () => {
    await restore(hosts, database);
    let isRolling = true;
    const roll = expectExit(hosts, 0, `roll ${cluster} --yes`).finally(() => {
      isRolling = false;
    });
    while (isRolling) expect(await readAlarms()).toBe("");
    await roll;
  });

  test.runIf(database.product === "patroni")(
    "a cluster that was started by hand, and dies, raises an alarm",
    LIMIT,
    async () => {
      await expectExit(hosts, 0, `stop ${cluster} --yes`);
      await restore(hosts, database);
      await expect.poll(async () => (await muster(hosts, `why ${cluster}`)).stdout, A_MINUTE).not.toContain("SAFE TO");
      await new Promise((resolve) => setTimeout(resolve, 12_000));
      await Promise.all(nodes.map((host) => hosts.run(host, ["systemctl", "stop", database.unit])));
      await expect.poll(() => readAlarms(/cluster-stopped/), A_MINUTE).not.toBe("");
    },
  );
}
