/** Two clusters share three hosts, so the stop of one does not make them safe to power off. */
import { expect, test } from "vitest";
import { hosts } from "../patroni/operator.ts";
import { expectExit } from "../three-nodes/proxied.ts";
import { STORE } from "./cluster.ts";

test("only the stop of both says SAFE TO POWER OFF", { timeout: 600_000 }, async () => {
  const first = await expectExit(hosts, 0, "stop pg-prod --yes");
  expect(first).toContain(`muster stop ${STORE}`);
  expect(first).not.toContain("SAFE TO POWER OFF");
  expect(await expectExit(hosts, 0, `stop pg-prod ${STORE} --yes`)).toContain("SAFE TO POWER OFF");

  // A server that no cluster file declares, until the site exempts it.
  await hosts.run("pg-1", [
    "sh",
    "-ec",
    "cp /bin/sleep /opt/redis-server; systemd-run --unit cache /opt/redis-server 600",
  ]);
  expect(await expectExit(hosts, 3, "ok-to-stop pg-1 --power-off")).toContain("systemctl stop cache");
  const exempt = "echo 'power: { ignoreServers: [cache] }' >>/etc/muster/agent.yaml; systemctl restart muster-agent";
  await hosts.run("pg-1", ["sh", "-ec", exempt]);
  await expect.poll(() => expectExit(hosts, 0, "ok-to-stop pg-1 --power-off")).toContain("pg-1");
  await hosts.run("pg-1", [
    "sh",
    "-ec",
    "systemctl stop cache; sed -i /ignoreServers:..cache/d /etc/muster/agent.yaml",
  ]);
  await expectExit(hosts, 0, `start pg-prod ${STORE} --yes`);
});
