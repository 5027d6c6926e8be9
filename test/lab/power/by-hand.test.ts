/** A person powers the site off and on, through the real fence_ipmilan. */
import { expect, test } from "vitest";
import { MEMBERS } from "../patroni/hosts.ts";
import { database, hosts } from "../patroni/operator.ts";
import { ADMIN } from "../three-nodes/database.ts";
import { LIMIT } from "../three-nodes/patching.ts";
import { muster } from "../three-nodes/shared-cluster.ts";
import { until } from "../until.ts";
import { BMC_LOGIN, listHostsOff } from "./bmcs.ts";
import { allowPowerOff, BMC_PASSWORD_FILE, expectExit, waitUntilWhole, writeSecret } from "./configure.ts";
import {
  checkAccount,
  FED,
  forAllMembers,
  HELD_STOP,
  holdStop,
  listPowerEvents,
  runJob,
  useSite,
  WITHIN_MS,
} from "./site.ts";

useSite();

test("the controller's host goes off last, and starts the site after its boot", LIMIT, async () => {
  const leader = await database.leader?.(hosts);
  const stop = await runJob(130, "stop --all --power-off --within 8m --detach");
  await until("every host is off", WITHIN_MS, async () => (await listHostsOff(hosts)).length === FED.length);
  expect((await listPowerEvents("off")).at(-1)?.host).toBe(ADMIN);

  await hosts.start(ADMIN);
  await until(
    "a controller leads",
    WITHIN_MS,
    async () => (await muster(hosts, "plan start --all --power-on")).exitCode === 0,
  );
  expect(await checkAccount(stop)).toEqual({ ...forAllMembers("off"), [ADMIN]: "unconfirmed" });
  await expectExit(hosts, 0, "status");
  expect(await checkAccount(await runJob(0, "start --all --power-on"))).toMatchObject(forAllMembers("on"));
  expect(await database.leader?.(hosts)).toBe(leader);
  expect(await listPowerEvents("off")).toHaveLength(FED.length);
  expect(await listPowerEvents("cut")).toEqual([]);
});

test("with a wrong BMC password no host is called off, and the start is refused", LIMIT, async () => {
  await writeSecret(hosts, BMC_PASSWORD_FILE, "wrong");
  const stop = await runJob(0, "stop pg-prod pg-store --power-off");
  expect(await checkAccount(stop)).toEqual(forAllMembers("unconfirmed"));
  expect(await expectExit(hosts, 3, "start --all --power-on --yes -o wide")).toContain("cannot-power-on");
  expect(await listHostsOff(hosts)).toEqual(MEMBERS);

  await writeSecret(hosts, BMC_PASSWORD_FILE, BMC_LOGIN.password);
  await checkAccount(await runJob(0, "start --all --power-on"));
});

test("a host whose shutdown hangs loses its power only when a person says so", LIMIT, async () => {
  const unit = `[Unit]\nBefore=muster-agent.service\n${HELD_STOP}Type=oneshot\nRemainAfterExit=yes\n`;
  await hosts.write("pg-2", "/run/systemd/system/hangs.service", unit);
  await hosts.run("pg-2", ["systemctl", "start", "hangs"]);
  await allowPowerOff(hosts, "pg-2", { powerOffWithin: "30s" });
  await waitUntilWhole(hosts);
  let stop = "";
  await holdStop("hangs", async () => (stop = await runJob(5, "stop pg-prod pg-store --power-off")));
  await checkAccount(stop);
  expect(await listHostsOff(hosts)).not.toContain("pg-2");

  await expectExit(hosts, 0, `retry ${stop} pg-2 --hard-off --reason hangs`);
  await expectExit(hosts, 0, `watch ${stop}`);
  expect(await checkAccount(stop)).toEqual(forAllMembers("off"));
  expect(await listPowerEvents("cut")).toMatchObject([{ host: "pg-2" }]);
  await checkAccount(await runJob(0, "start --all --power-on"));
});
