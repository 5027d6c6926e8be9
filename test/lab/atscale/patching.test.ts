/** A parallel outage on hosts where the site has written its own boot entries for AtScale. */
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { awaitGreen, installPatch, runPatch } from "../patch-outage.ts";
import { until } from "../until.ts";
import { ADMIN, CLUSTER, HOSTS } from "./hosts.ts";
import { muster } from "./muster.ts";
import { restore, sharedCluster } from "./shared-cluster.ts";
import { commandsSince } from "./vendor.ts";

const MINUTE = 60_000;
const FLAGS = `--reboot always --parallel ${HOSTS.length}`;
const UNIT = "/etc/systemd/system/bi.service";
const hosts = sharedCluster();
const site = { hosts, admin: ADMIN, cluster: CLUSTER, nodes: HOSTS };
const runOnAll = (script: string): Promise<string[]> =>
  Promise.all(HOSTS.map((host) => hosts.run(host, ["sh", "-ec", script])));

beforeAll(async () => {
  await restore(hosts);
  await installPatch(site, 1);
  await awaitGreen(site);
}, 10 * MINUTE);

test("a cron job that starts AtScale keeps the reboots in order", { timeout: 5 * MINUTE }, async () => {
  onTestFinished(async () => void (await hosts.run("at-qe1", ["rm", "/etc/cron.d/bi"])));
  await hosts.write("at-qe1", "/etc/cron.d/bi", "@reboot atscale /opt/atscale/bin/atscale_start\n");
  const { stdout } = await muster(hosts, `plan patch ${CLUSTER} --outage ${CLUSTER} ${FLAGS}`, 2 * MINUTE);
  expect(stdout.replace(/\s+/g, " ")).toMatch(
    /at-qe1: \/etc\/cron.d\/bi may start AtScale at boot.*in the order of a start/,
  );
});

const readCommands = async (name: string, sinceMs: number): Promise<string> =>
  (await commandsSince(hosts, sinceMs / 1000)).flatMap((one) => (one.name === name ? one.host : [])).join();

test("the site's unit is held, Muster starts the nodes in order, and a later shutdown stops them", {
  timeout: 20 * MINUTE,
}, async () => {
  const commands = "User=atscale\nExecStart=/opt/atscale/bin/atscale_start\nExecStop=/opt/atscale/bin/atscale_stop";
  const writeUnit = (host: string): Promise<void> => {
    const type = host === "at-qe2" ? "Type=forking\nRestart=on-failure" : "Type=oneshot\nRemainAfterExit=yes";
    return hosts.write(host, UNIT, `[Service]\n${type}\n${commands}\n[Install]\nWantedBy=multi-user.target\n`);
  };
  onTestFinished(
    async () => void (await runOnAll(`systemctl disable --quiet bi; rm ${UNIT}; systemctl daemon-reload`)),
  );
  await Promise.all(HOSTS.map(writeUnit));
  await runOnAll("systemctl enable --quiet bi");
  const { beganMs } = await runPatch(site, FLAGS);
  for (const log of await runOnAll("journalctl --quiet --boot --unit bi")) expect(log).toMatch(/skipped/);
  expect(await readCommands("atscale_start", beganMs)).toMatch(/^at-coord,at-eng1,at-eng2,at-qe\d,at-qe\d$/);
  const areActive = async () => (await runOnAll("systemctl show bi -P ActiveState")).every((one) => one === "active");
  await until("the skipped units are active", MINUTE, areActive);
  const listDropIns = "find /etc/systemd/system.control /run/systemd -name '*-by-muster*'";
  await until("no drop-in is left", MINUTE, async () => (await runOnAll(listDropIns)).join("") === "");
  await runOnAll("systemctl daemon-reload");
  expect(await areActive()).toBe(true);
  for (const command of await runOnAll("systemctl show bi -P ExecStart")) expect(command).toContain("atscale_start");

  const shutdownMs = Date.now();
  for (const host of ["at-qe1", "at-qe2"]) await hosts.reboot(host);
  await hosts.run("at-eng2", ["systemctl", "stop", "bi"]);
  expect(await readCommands("atscale_stop", shutdownMs)).toBe("at-qe1,at-qe2,at-eng2");
  expect(await readCommands("atscale_start", shutdownMs)).toBe("at-qe1,at-qe2");
});
