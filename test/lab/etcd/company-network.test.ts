/** A firewall, a web proxy and a cloned image, on real hosts. */
import { expect, onTestFinished, test } from "vitest";
import { expectNoLoss } from "../three-nodes/changes.ts";
import { ADMIN } from "../three-nodes/database.ts";
import { LIMIT } from "../three-nodes/patching.ts";
import { expectExit } from "../three-nodes/proxied.ts";
import { muster, restore, sharedCluster } from "../three-nodes/shared-cluster.ts";
import { readVariant } from "../variant.ts";
import { etcd } from "./database.ts";

const database = etcd(readVariant());
const hosts = sharedCluster(database);
const IN_A_MINUTE = { timeout: 65_000, interval: 2_000 };
const runShell = (host: string, script: string, input = "") => hosts.run(host, ["sh", "-ec", script], { input });
const awaitGreen = () => expect.poll(() => expectExit(hosts, 0, "status --check"), IN_A_MINUTE).toContain("3/3");
const unwrap = (screen: string) => screen.replaceAll(/\s+/g, " ");

async function expectFault(cause: RegExp) {
  await expect.poll(() => expectExit(hosts, 1, "status --check").then(unwrap), IN_A_MINUTE).toMatch(cause);
  const plan = await expectExit(hosts, 3, `plan roll ${database.cluster}`);
  expect(unwrap(plan)).toMatch(cause);
  expect(plan.trim().split("\n").length, plan).toBeLessThanOrEqual(10);
}

test("a blocked port is an alarm and one refusal, until it is opened", LIMIT, async () => {
  await restore(hosts, database);
  const rule = "ipproto tcp sport 7420 blackhole";
  await runShell("etcd-2", `ip rule add ${rule}`);
  await expectFault(/cannot be called at etcd-2:7420/).finally(() => runShell("etcd-2", `ip rule del ${rule}`));
  await awaitGreen();
});

test("a copy of an agent is an alarm with both addresses, until it is stopped", LIMIT, async () => {
  const files = await runShell("etcd-1", "tar -C /var/lib/muster/agent -cz . | base64");
  await runShell("etcd-3", "mkdir /root/copy; base64 -d | tar -C /root/copy -xz", files);
  await hosts.write("etcd-3", "/root/copy.yaml", "host: etcd-1\nstate: /root/copy\nlisten: 0.0.0.0:7421\n");
  await runShell("etcd-3", "systemd-run --unit copy muster-agent --config /root/copy.yaml");
  await expectFault(/two agents report as etcd-1, from [\d.]+ and [\d.]+/).finally(() =>
    runShell("etcd-3", "systemctl stop copy; rm -r /root/copy"),
  );
  await awaitGreen();
});

test("a web proxy in the controller's environment does not hinder a roll", LIMIT, async () => {
  const restart = "systemctl restart muster-controller";
  await runShell(ADMIN, `systemctl set-environment https_proxy=http://127.0.0.1:9; ${restart}`);
  onTestFinished(
    async () => void (await runShell(ADMIN, `systemctl unset-environment https_proxy; ${restart}`)),
    60_000,
  );
  await awaitGreen();
  await expectExit(hosts, 0, `roll ${database.cluster} --yes`);
  await expectNoLoss(hosts, database);
  expect(await runShell(ADMIN, "bash -c 'exec 3</dev/tcp/::1/7410 && echo connected'")).toContain("connected");
});

test("a silent agent and a frozen server are each said once", LIMIT, async () => {
  await awaitGreen();
  for (const unit of ["muster-agent", "etcd"]) {
    await runShell("etcd-2", `systemctl kill --kill-who=main -s STOP ${unit}`);
    const plan = await expectExit(hosts, 3, `plan roll ${database.cluster}`).finally(() =>
      runShell("etcd-2", `systemctl kill -s CONT ${unit}`),
    );
    expect.soft(plan).toContain("REFUSED by 1 rule");
    expect.soft(plan).not.toMatch(/could not be made|undefined/);
    await awaitGreen();
  }
});

test("a full disk is an alarm, and every refusal names it, until there is room", LIMIT, async () => {
  const units = "muster-nats muster-controller";
  await runShell(
    ADMIN,
    `systemctl stop ${units}; cp -a /var/lib/muster /root/state; mount -t tmpfs -o size=600m none /var/lib/muster; cp -aT /root/state /var/lib/muster; systemctl start ${units}`,
  );
  await awaitGreen();
  await runShell(ADMIN, "cat /dev/zero >/var/lib/muster/filler || true");
  const cause = /no space left on device/;
  await expect.poll(() => expectExit(hosts, 1, "status --check").then(unwrap), IN_A_MINUTE).toMatch(cause);
  for (const line of ["plan roll keys", "stop keys --yes", "host drain etcd-1 --yes"]) {
    const { stderr } = await muster(hosts, line);
    expect.soft(unwrap(stderr)).toMatch(cause);
    expect(stderr.split("\n").length).toBeLessThanOrEqual(10);
  }
  await runShell(ADMIN, "rm /var/lib/muster/filler");
  await awaitGreen();
});
