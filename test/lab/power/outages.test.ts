/** Power cuts under constant writes. After `muster ups arm`, the tests only read from Muster. */
import { setTimeout } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import type { Ups } from "../../../shared/wire/generated/muster/controller/v1/Ups.ts";
import { MEMBERS, SCOPE } from "../patroni/hosts.ts";
import { database, hosts } from "../patroni/operator.ts";
import { STORE } from "../patroni-etcd/cluster.ts";
import { ADMIN } from "../three-nodes/database.ts";
import { LIMIT } from "../three-nodes/patching.ts";
import { muster } from "../three-nodes/shared-cluster.ts";
import { until } from "../until.ts";
import { BMC_LOGIN, listHostsOff, RACK } from "./bmcs.ts";
import { BMC_PASSWORD_FILE, expectExit, writeSecret } from "./configure.ts";
import { CHARGED, readShutdownMs, restartNut, setBattery } from "./nut.ts";
import {
  checkAccount,
  FED,
  forAllMembers,
  holdStop,
  listLogTimes,
  listPowerEvents,
  listRunning,
  releaseStops,
  useSite,
  WITHIN_MS,
  waitForLogins,
  waitForUps,
} from "./site.ts";

const AMPLE = { status: "OB DISCHRG", charge: 95, runtime: 3000 };
/** Within the reserve. */
const SHORT = { status: "OB DISCHRG", charge: 40, runtime: 180 };
/** The primary answers this with a forced shutdown. */
const LOW = { status: "OB LB", charge: 10, runtime: 170 };
/** systemd's ids of its messages. */
const STOPPING = "MESSAGE_ID=de5b426a63be47a7b6ac3eaac82e2f6f";
const STOPPED = "MESSAGE_ID=9d1aaa27d60140bd96365438aad20286";
/** For a host's shutdown on a busy machine. The deadline of `after-stop` is several times as long. */
const SOON_MS = 90_000;
/** Longer than any of NUT's default delays. */
const HELD_MS = 30_000;
const BOTH = "pg-(prod, pg-store|store, pg-prod)";

useSite();

const arm = () => expectExit(hosts, 0, "ups arm --reason lab");
const hasAlarm = (name: string) => (ups: Ups) => ups.alarms.some(({ reason }) => reason === name);
const waitForPower = (source: string) => waitForUps(`the power is ${source}`, ({ power }) => power === source);
const waitForPrimary = () => until("NUT's primary shuts down", WITHIN_MS, () => readShutdownMs(hosts));
const cutAllPower = () => Promise.all(FED.map((host) => hosts.crash(host)));
const expectUntouched = async () =>
  expect(await listLogTimes(STOPPING, "UNIT=patroni.service", "UNIT=etcd.service")).toEqual([]);

const waitUntilAllOff = () =>
  until("every host has halted", SOON_MS, async () => (await listHostsOff(hosts)).length === FED.length);

async function waitForOrder(wanted: string): Promise<string> {
  const { orders } = await waitForUps(`it is ${wanted}`, (ups) => ups.phase === wanted && ups.orders.length > 0);
  return orders[0] ?? "";
}

async function expectSiteOff(order: string, power = "off"): Promise<void> {
  const { sentence } = await waitForUps("the stop has ended", ({ phase }) => phase === "stopped");
  expect(sentence).toMatch(new RegExp(`Stopped: ${BOTH}`));
  expect(await checkAccount(order)).toMatchObject(forAllMembers(power));
  expect(await listHostsOff(hosts)).toEqual(MEMBERS);
}

async function expectSiteBack(started = BOTH): Promise<void> {
  const { lastVerdict, alarms } = await waitForUps("the outage has ended", ({ phase }) => phase === "idle");
  expect(lastVerdict).toMatch(new RegExp(`Started: ${started}`));
  expect(alarms).toEqual([]);
}

/** By the hosts' own journals: PostgreSQL everywhere, then etcd, then the hosts. */
async function expectOrderlyStop(): Promise<void> {
  for (const [first, next] of [
    ["patroni", "etcd"],
    ["etcd", "muster-agent"],
  ]) {
    const ended = await listLogTimes(STOPPED, `UNIT=${first}.service`);
    const begun = await listLogTimes(STOPPING, `UNIT=${next}.service`);
    expect([ended.length, begun.length], `stops of ${first} and ${next}`).toEqual([MEMBERS.length, MEMBERS.length]);
    expect(Math.max(...ended), `${first} before ${next}`).toBeLessThan(Math.min(...begun));
  }
}

test("unattended: the site stops on battery, loses all power, and is back after the recharge", LIMIT, async () => {
  await arm();
  await setBattery(hosts, AMPLE);
  await waitForPower("battery");
  await expectUntouched();
  await setBattery(hosts, SHORT);
  const stop = await waitForOrder("stopping");
  await expectSiteOff(stop);
  await setBattery(hosts, LOW);
  await waitForPrimary();
  await waitUntilAllOff();

  await restartNut(hosts, { status: "OL CHRG", charge: 15, runtime: 200 });
  await hosts.start(ADMIN);
  await waitForUps("it waits for the battery", ({ sentence }) => sentence.includes("now 15%"));
  await expectSiteOff(stop);
  await setBattery(hosts, CHARGED);
  const start = await waitForOrder("starting");
  await expectSiteBack();
  await checkAccount(start);
  await expectOrderlyStop();
});

test.for(["--before", "--while-down"])("the mains fail during a task under %s", LIMIT, async (flag) => {
  const readRecord = await installTask(hosts, database, "sleep 3600");
  await arm();
  await expectExit(hosts, 130, `roll ${SCOPE} ${flag} change --yes --detach`);
  const busy = await until("the task runs", WITHIN_MS, async () => (await readRecord())[0]?.split(" ")[1]);
  const emptyAtMs = Date.now() + SHORT.runtime * 1000;
  await setBattery(hosts, SHORT);
  const { sentence } = await waitForUps("the stop has ended", ({ phase }) => phase === "stopped");
  expect(Date.now()).toBeLessThan(emptyAtMs);
  expect(await listRunning()).toEqual({ [SCOPE]: [], [STORE]: [] });
  expect(sentence).toMatch(new RegExp(`Do not power off: the task change of .* on ${busy}`));
  expect(await listHostsOff(hosts)).toEqual(MEMBERS.filter((host) => host !== busy));
  await hosts.run(busy, ["pgrep", "-fx", "sleep 3600"]);
  await cutAllPower();

  await restartNut(hosts, CHARGED);
  await hosts.start(ADMIN);
  await waitForUps("the outage has ended", ({ phase }) => phase === "idle");
  const isHeld = flag === "--while-down";
  expect(await listRunning()).toEqual({
    [SCOPE]: MEMBERS.filter((host) => !isHeld || host !== busy),
    [STORE]: MEMBERS,
  });
  const stopped = await listLogTimes(STOPPED, "UNIT=patroni.service");
  expect(Math.max(...stopped)).toBeLessThan(Math.min(...(await listLogTimes(STOPPING, "UNIT=etcd.service"))));
  const status = (await expectExit(hosts, 1, "status --check")).replaceAll(/\s+/g, " ");
  console.log(status);
  expect(status).toContain(isHeld ? `may be half done on ${busy}` : `failed on ${busy}`);
  await expectExit(hosts, 0, `abort ${/task change of (\S+)/.exec(status)?.[1]} --undo`);
});

test("power returns half-way: only what was stopped is started", LIMIT, async () => {
  await arm();
  await holdStop("patroni", () => setBattery(hosts, SHORT));
  const stop = await waitForOrder("stopping");
  await setBattery(hosts, CHARGED);
  await waitForUps("the stop is called off", ({ orders }) => !orders.includes(stop));
  await checkAccount(stop);
  await releaseStops();
  await expectSiteBack(`${SCOPE}; left alone: ${STORE}`);
  expect(await listLogTimes(STOPPING, "UNIT=etcd.service")).toEqual([]);
  expect(await listPowerEvents("off")).toEqual([]);
});

test(
  "a battery that is too small is reported beforehand, and the stop that it cuts short is not called done",
  LIMIT,
  async () => {
    await arm();
    await setBattery(hosts, { ...CHARGED, runtime: 20 });
    expect((await waitForUps("it warns", hasAlarm("ups-battery-short"))).fits).toBe("no");
    await holdStop("patroni", () => setBattery(hosts, { ...SHORT, runtime: 20 }));
    const stop = await waitForOrder("stopping");
    await checkAccount(stop);
    expect((await listRunning())[SCOPE]).toEqual(MEMBERS);
    await cutAllPower();
    await releaseStops();

    await restartNut(hosts, { status: "OL CHRG", charge: 5, runtime: 1 });
    await hosts.start(ADMIN);
    const { sentence } = await waitForUps("it gives its account", ({ phase }) => phase === "stopped");
    expect(sentence).not.toMatch(/Stopped: [^;]*pg-prod/);
    expect(sentence).toMatch(/not (seen )?stopped[^;]*pg-prod/);
    await expectExit(hosts, 1, `watch ${stop}`);
    await checkAccount(stop);
    await setBattery(hosts, CHARGED);
    await expectSiteBack();
    expect(await listPowerEvents("off"), "no power-off fires late").toHaveLength(FED.length);
  },
);

test("power flaps: before the stop, during it, and while hosts are powered on", LIMIT, async () => {
  await arm();
  for (const battery of [AMPLE, CHARGED, AMPLE, CHARGED]) {
    await setBattery(hosts, battery);
    await waitForPower(battery === AMPLE ? "battery" : "mains");
  }
  await expectUntouched();
  await holdStop("patroni", () => setBattery(hosts, SHORT));
  for (const battery of [CHARGED, SHORT, CHARGED, SHORT]) await setBattery(hosts, battery);
  const stop = await waitForOrder("stopping");
  await releaseStops();
  await expectSiteOff(stop);

  await setBattery(hosts, CHARGED);
  await until("a host is powered on", WITHIN_MS, async () => (await listPowerEvents("on")).length > 0);
  await setBattery(hosts, SHORT);
  // etcd starts at boot, which Muster can see only once the agent is up.
  await until("the host is off again", WITHIN_MS, async () => {
    const { sentence } = await waitForUps("a stop has ended", ({ phase }) => phase === "stopped");
    if (/Stopped: [^;]*pg-store/.test(sentence)) expect(await listRunning()).toEqual({ [SCOPE]: [], [STORE]: [] });
    return (await listHostsOff(hosts)).length === MEMBERS.length;
  });
  await setBattery(hosts, CHARGED);
  await expectSiteBack();
  expect(await listPowerEvents("cut")).toEqual([]);
});

test("the controller dies during the stop and during the start", LIMIT, async () => {
  const kill = () => hosts.run(ADMIN, ["systemctl", "kill", "--signal=KILL", "muster-controller"]);
  await arm();
  await holdStop("patroni", () => setBattery(hosts, SHORT));
  const stop = await waitForOrder("stopping");
  await kill();
  await releaseStops();
  await until("a host is off", WITHIN_MS, async () => (await listHostsOff(hosts)).length > 0);
  await kill();
  await expectSiteOff(stop);

  await setBattery(hosts, CHARGED);
  await until("a host is powered on", WITHIN_MS, async () => (await listPowerEvents("on")).length > 0);
  await kill();
  await expectSiteBack();
  await expectOrderlyStop();
});

test("a wrong BMC password does not hinder the stop, and the start says what it waits for", LIMIT, async () => {
  await arm();
  await writeSecret(hosts, BMC_PASSWORD_FILE, "wrong");
  await setBattery(hosts, SHORT);
  await expectSiteOff(await waitForOrder("stopping"), "unconfirmed");
  await setBattery(hosts, CHARGED);
  const start = await waitForOrder("starting");
  const namesCause = async () => /Unable to obtain/.test((await muster(hosts, `explain ${start} -o json`)).stdout);
  await until("the order names the fence agent's error", WITHIN_MS, namesCause);
  await checkAccount(start);
  expect(await listHostsOff(hosts)).toEqual(MEMBERS);
  await writeSecret(hosts, BMC_PASSWORD_FILE, BMC_LOGIN.password);
  await expectSiteBack();
});

test("upsd goes away: an alarm on mains, a stop on battery", LIMIT, async () => {
  const stopUpsd = () => hosts.run(RACK, ["systemctl", "stop", "nut-server"]);
  await arm();
  await stopUpsd();
  expect(await waitForUps("it raises the alarm", hasAlarm("ups-unreachable"))).toMatchObject({
    power: "unknown",
    phase: "idle",
  });
  const since = `--since=@${Math.floor(Date.now() / 1000)}`;
  await restartNut(hosts, AMPLE);
  await waitForPower("battery");
  // upsmon polls every 5 s, and gives up only on a UPS that it last saw on battery.
  await until("upsmon sees the cut on the controller's host", WITHIN_MS, async () =>
    (await hosts.run(ADMIN, ["journalctl", "--unit=nut-monitor", since])).includes("on battery"),
  );
  await expectUntouched();
  await stopUpsd();
  await expectSiteOff(await waitForOrder("stopping"));
  const isWaiting = async () => (await hosts.exec(ADMIN, ["pgrep", "-x", "after-stop"])).exitCode === 0;
  await until("upsmon gives up on the controller's host", WITHIN_MS, isWaiting);
  await restartNut(hosts);
  await expectSiteBack();
  expect(await isWaiting(), "mains power calls the halt off").toBe(false);
  await waitForLogins(RACK, ADMIN, ...FED);
  await expectOrderlyStop();
});

/** Takes upsd's place. It accepts the login, and gives each question the next of these answers. */
const GARBAGE = String.raw`
import itertools, socketserver
answers = itertools.cycle([b"FSD OB LB\n", b'VAR other ups.status "FSD OB LB"\n', bytes(range(256)), b"OB " * 500000, b"HTTP/1.1 400 No\r\n\r\n", b'VAR ups ups.status "FSD'])
class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            self.wfile.write(next(answers) if line.startswith((b"GET", b"LIST")) else b"OK\n")
socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer(("${RACK}", 3493), Handler).serve_forever()`;

import { installTask } from "../three-nodes/tasks.ts";

test("upsd answers garbage: an alarm, and nothing is stopped", LIMIT, async () => {
  const stopGarbage = async () => void (await hosts.exec(RACK, ["systemctl", "stop", "garbage"]));
  const readPid = () => hosts.run(ADMIN, ["systemctl", "show", "--property=MainPID", "muster-controller"]);
  onTestFinished(stopGarbage);
  await arm();
  const pid = await readPid();
  await hosts.write(RACK, "/root/garbage.py", GARBAGE);
  await Promise.all(FED.map((host) => hosts.run(host, ["systemctl", "stop", "nut-monitor"])));
  await hosts.run(RACK, ["systemctl", "stop", "nut-monitor", "nut-server"]);
  await hosts.run(RACK, ["systemd-run", "--collect", "--unit=garbage", "python3", "/root/garbage.py"]);
  const ups = await waitForUps("it raises the alarm", hasAlarm("ups-unreachable"));
  expect(ups).toMatchObject({ power: "unknown", fits: "unknown", phase: "idle" });
  expect(ups.sentence).not.toMatch(/refused/i);
  await stopGarbage();
  await restartNut(hosts);
  await waitForUps("the alarm has ended", ({ alarms, loggedIn }) => alarms.length === 0 && loggedIn);
  await expectUntouched();
  expect(await readPid()).toBe(pid);
});

test("forced shutdown: hosts and NUT's primary halt soon after the stop has ended, and not before", LIMIT, async () => {
  await arm();
  await holdStop("patroni", () => setBattery(hosts, LOW));
  await waitForPower("forced");
  // Every secondary has run its SHUTDOWNCMD.
  await waitForLogins(RACK, ADMIN);
  await setTimeout(HELD_MS);
  expect([await listHostsOff(hosts), await readShutdownMs(hosts)]).toEqual([[], null]);
  expect(await listLogTimes(STOPPING, "UNIT=muster-agent.service")).toEqual([]);
  await releaseStops();
  const shutdownMs = await waitForPrimary();
  await waitUntilAllOff();
  const halts = await listPowerEvents("off");
  expect(halts.at(-1)?.host).toBe(ADMIN);
  const [stoppedMs = 0, haltedMs = 0] = halts.slice(-2).map(({ atMs }) => atMs);
  console.log(
    `after the last database host: ${ADMIN} ${haltedMs - stoppedMs} ms, primary ${shutdownMs - stoppedMs} ms`,
  );
  expect(shutdownMs).toBeGreaterThan(stoppedMs);
  expect(Math.max(shutdownMs, haltedMs)).toBeLessThan(stoppedMs + SOON_MS);
  expect(await listPowerEvents("cut")).toEqual([]);

  await restartNut(hosts);
  await Promise.all(FED.map((host) => hosts.start(host)));
  await expectSiteBack();
  await expectOrderlyStop();
});

test("until it is armed, it only reports, and NUT halts the hosts without waiting", LIMIT, async () => {
  await setBattery(hosts, SHORT);
  await waitForUps("it reports", ({ lastVerdict }) => lastVerdict.includes("would have stopped"));
  await expectUntouched();
  await expectExit(hosts, 0, "stop --all --yes");
  await setBattery(hosts, LOW);
  await waitUntilAllOff();
  await waitForPrimary();

  await restartNut(hosts);
  await Promise.all(FED.map((host) => hosts.start(host)));
  const start = async () => (await muster(hosts, "start --all --yes", WITHIN_MS)).exitCode === 0;
  await until("the site is started", WITHIN_MS, start);
});
