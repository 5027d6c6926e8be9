import { expect, test } from "vitest";
import { expectDone } from "../adopt.ts";
import { testAdoption } from "../three-nodes/adoption.ts";
import { ADMIN } from "../three-nodes/database.ts";
import { judge, untilItWrites } from "../three-nodes/judge.ts";
import { expectAllChecked } from "../three-nodes/next-start.ts";
import { muster } from "../three-nodes/shared-cluster.ts";
import { until } from "../until.ts";
import { NODES } from "./configuration.ts";
import { galera, LONG } from "./database.ts";

const limit = { timeout: 20 * 60_000 };

testAdoption(galera, (hosts, database) => {
  test(
    "after a crash the newest copy is recovered with its own configuration, and founds the cluster",
    limit,
    async () => {
      const unitOf = (host: string) => database.findUnit?.(host) ?? database.unit;
      for (const host of ["gal-1", "gal-2"]) {
        await hosts.run(host, ["systemctl", "stop", unitOf(host)], LONG);
        await untilItWrites(hosts);
      }
      await hosts.crash("gal-3");
      await hosts.start("gal-3");
      await until("the start is not refused", LONG.deadlineMs, async () => {
        return (await muster(hosts, "plan start --all", LONG.deadlineMs)).exitCode === 0;
      }).catch(() => {});
      console.log(await expectDone(hosts, ADMIN, "start --all --yes"));
      await untilItWrites(hosts);
      expect(await database.inStep(hosts)).toBe(true);
      expect(await judge(hosts, database)).toMatchObject({ missing: [], twice: [] });
      for (const host of NODES)
        expect(await hosts.run(host, ["systemctl", "cat", unitOf(host)])).not.toContain("muster");
      await expectAllChecked(hosts, database);
    },
  );

  test("the bootstrap flag reaches one start of a unit, even if the action is killed", limit, async () => {
    const runShell = (script: string) => hosts.run("gal-2", ["sh", "-ec", script], LONG);
    // The server notes its arguments, and the unit kills the action during the start.
    await hosts.write(
      "gal-2",
      "/root/note",
      '#!/bin/sh\nprintf "%s|" "$@" >>/root/starts; echo >>/root/starts\n',
      "755",
    );
    const unit = `[Service]\nType=oneshot\nEnvironment="OPTS=a b"\nExecStart=/root/note $OPTS '5%% "c"'
ExecStartPre=-/bin/sh -c 'kill -KILL $$(cat /root/action); rm /root/action'\n`;
    await hosts.write("gal-2", "/etc/systemd/system/noted.service", unit);
    const bootstrap = "muster-agent call galera bootstrap /usr/bin/galera_new_cluster noted";
    expect(await runShell(`${bootstrap} & echo $! >/root/action; wait $! || echo $?`)).toBe("137");
    await expect.poll(() => runShell("systemctl show noted -P ActiveState"), { timeout: 60_000 }).toBe("inactive");
    const starts = await runShell(`systemctl start noted; ${bootstrap}; systemctl start noted; cat /root/starts`);
    const [founding, plain] = ['a|b|5% "c"|--wsrep-new-cluster|', 'a|b|5% "c"|'];
    expect(starts.split("\n")).toEqual([founding, plain, founding, plain]);
  });

  test("a single server beside a member is named, and is no cluster", limit, async () => {
    const flags = "--no-defaults --datadir=/srv/single --socket=/srv/single/sock --port=3399 --innodb-log-file-size=4M";
    await hosts.write(
      "gal-2",
      "/etc/systemd/system/single.service",
      `[Service]\nType=notify\nUser=mysql\nExecStart=/usr/sbin/mariadbd ${flags}\n`,
    );
    const start = `mariadb-install-db ${flags} --user=mysql --skip-test-db; systemctl daemon-reload; systemctl start single`;
    await hosts.run("gal-2", ["sh", "-ec", start], LONG);
    try {
      const discover = async () => (await muster(hosts, "discover", LONG.deadlineMs)).stdout;
      await expect
        .poll(discover, { timeout: 90_000, interval: 3_000 })
        .toContain("gal-2: MariaDB in the unit single runs without Galera");
      const said = await discover();
      expect(said).toContain("Every cluster that was found is managed already");
      expect(said).not.toContain("MySQL");
    } finally {
      await hosts.run("gal-2", ["systemctl", "stop", "single"], LONG);
    }
  });
});
