/**
 * The site as each test finds it, and the comparison of Muster's account with the hosts' processes and power.
 */
import { setTimeout } from "node:timers/promises";
import { afterEach, beforeAll, beforeEach, expect } from "vitest";
import type { Order } from "../../../shared/wire/generated/muster/controller/v1/Order.ts";
import type { Ups } from "../../../shared/wire/generated/muster/controller/v1/Ups.ts";
import { LONG } from "../patroni/database.ts";
import { MEMBERS, SCOPE } from "../patroni/hosts.ts";
import { database, hosts } from "../patroni/operator.ts";
import { STORE } from "../patroni-etcd/cluster.ts";
import { ADMIN } from "../three-nodes/database.ts";
import { judge, untilItWrites } from "../three-nodes/judge.ts";
import { LIMIT } from "../three-nodes/patching.ts";
import { muster } from "../three-nodes/shared-cluster.ts";
import { until } from "../until.ts";
import { BMC_LOGIN, listHostsOff, RACK, readPowerEvents } from "./bmcs.ts";
import { BMC_PASSWORD_FILE, configurePower, expectExit, waitUntilWhole, writeSecret } from "./configure.ts";
import { listLogins, restartNut, startSecondary, UPS } from "./nut.ts";

export const FED = [...MEMBERS, ADMIN];
export const WITHIN_MS = 10 * 60_000;
const PROGRAMS = { [SCOPE]: "postgres", [STORE]: "etcd" };
/** Each start of the command line takes CPU time from the hosts. */
const ASK_EVERY_MS = 2_000;
const HOLD = "/run/lab/hold";
/** While HOLD-UNIT exists, the unit's stop does not get as far as the signal. */
export const HELD_STOP = `[Service]
TimeoutStopSec=infinity
ExecStop=+/bin/sh -c 'while [ -e ${HOLD}-%N ]; do touch ${HOLD}-reached; sleep 0.5; done'
`;
const UPS_SETTINGS = {
  ...{ name: UPS.name, server: RACK, tls: false, user: UPS.username, passwordFile: "/etc/muster/ups-password" },
  ...{ reserve: "3m", onlineFor: "10s", onBatteryFor: "1h", powerOff: true },
};

let beganMs = 0;

/** Before each test everything runs, on mains and not armed. After it everything runs again, and no acknowledged write is missing. */
export function useSite(): void {
  beforeAll(configureSite, LIMIT.timeout);
  beforeEach(prepareSite, LIMIT.timeout);
  afterEach(async ({ task }) => {
    if (task.result?.state !== "fail") Object.assign(task.meta, { writes: await judgeSite() });
  }, LIMIT.timeout);
}

async function configureSite(): Promise<void> {
  for (const host of await listHostsOff(hosts)) await hosts.start(host);
  for (const host of MEMBERS) {
    await hosts.write(host, "/etc/systemd/system/patroni.service.d/hold.conf", HELD_STOP);
    await hosts.run(host, ["systemctl", "daemon-reload"], LONG);
  }
  await writeSecret(hosts, UPS_SETTINGS.passwordFile, UPS.password);
  await configurePower(hosts, FED, { ups: UPS_SETTINGS });
}

async function prepareSite(): Promise<void> {
  const disarm = async () => (await muster(hosts, "ups disarm")).exitCode === 0;
  await releaseStops();
  // Once mains is back, an armed Muster would boot the same hosts as the lab.
  await disarm();
  await restartNut(hosts);
  if ((await listHostsOff(hosts)).includes(ADMIN)) await hosts.start(ADMIN);
  await until("a controller leads", WITHIN_MS, disarm);
  for (const host of await listHostsOff(hosts)) await hosts.start(host);
  await Promise.all(FED.map((host) => startSecondary(hosts, host)));
  await writeSecret(hosts, BMC_PASSWORD_FILE, BMC_LOGIN.password);
  if (!(await database.inStep(hosts))) await endLeftovers();
  await waitForUps("it is logged in", ({ phase, loggedIn }) => phase === "idle" && loggedIn);
  await waitForLogins(RACK, ADMIN, ...FED);
  await waitUntilWhole(hosts);
  await untilItWrites(hosts);
  beganMs = Date.now();
}

export const waitForLogins = (...wanted: string[]): Promise<true> =>
  until(`upsd has logins of ${wanted}`, WITHIN_MS, async () => `${await listLogins(hosts)}` === `${wanted.sort()}`);

/** Of a test that failed. */
async function endLeftovers(): Promise<void> {
  const orders = new Set((await muster(hosts, "status -o json")).stdout.match(/order\.\d+/g));
  for (const name of [...orders, SCOPE, STORE]) await muster(hosts, `abort ${name}`);
  const start = async () => (await muster(hosts, "start --all --yes", WITHIN_MS)).exitCode === 0;
  await until("the site is started", WITHIN_MS, start);
}

async function judgeSite(): Promise<{ acknowledged: number; missing: number }> {
  expect(await listRunning()).toEqual({ [SCOPE]: MEMBERS, [STORE]: MEMBERS });
  await waitUntilWhole(hosts);
  await untilItWrites(hosts);
  const { acknowledged, missing, twice } = await judge(hosts, database);
  expect({ missing, twice }).toEqual({ missing: [], twice: [] });
  const search = `journalctl -o cat | grep -rlF -e ${BMC_LOGIN.password} -e ${UPS.password} - /var/lib/muster`;
  expect((await hosts.exec(ADMIN, ["sh", "-c", search], LONG)).stdout, "files with a password").toBe("");
  console.log(`${acknowledged} acknowledged writes, none missing`);
  return { acknowledged, missing: missing.length };
}

/** Hosts on which each cluster's server has a process. */
export async function listRunning(): Promise<Record<string, string[]>> {
  const running: Record<string, string[]> = {};
  for (const [cluster, program] of Object.entries(PROGRAMS)) {
    const found = await Promise.all(MEMBERS.map((host) => hosts.exec(host, ["pgrep", "-x", program])));
    running[cluster] = MEMBERS.filter((_, i) => found[i]?.exitCode === 0);
  }
  return running;
}

/** Since the test began. */
export const listPowerEvents = async (event: string) =>
  (await readPowerEvents(hosts, beganMs)).filter((one) => one.event === event);

/** When the members' journals have such an entry, since the test began. All hosts share one clock. */
export async function listLogTimes(...filter: readonly string[]): Promise<number[]> {
  const words = ["journalctl", "--quiet", "--output=short-unix", ...filter];
  const logs = await Promise.all(MEMBERS.map((host) => hosts.exec(host, words, LONG)));
  const times = logs.flatMap(({ stdout }) => stdout.split("\n")).map((line) => Number.parseFloat(line) * 1000);
  return times.filter((ms) => ms >= beganMs);
}

/** Resolves once a stop of the unit hangs. */
export async function holdStop(unit: string, cause: () => Promise<unknown>): Promise<void> {
  await hosts.write(RACK, `${HOLD}-${unit}`, "");
  await cause();
  const isHeld = async () => (await hosts.exec(RACK, ["test", "-e", `${HOLD}-reached`])).exitCode === 0;
  await until(`the stop reaches ${unit}`, WITHIN_MS, isHeld);
}

export const releaseStops = () => hosts.run(RACK, ["sh", "-c", `rm -f ${HOLD}-*`]);

export async function waitForUps(what: string, holds: (ups: Ups) => boolean): Promise<Ups> {
  const ups = await until(`UPS: ${what}`, WITHIN_MS, async () => {
    const { exitCode, stdout } = await muster(hosts, "ups -o json");
    const now: Ups | null = exitCode === 0 ? JSON.parse(stdout) : null;
    if (now && holds(now)) return now;
    await setTimeout(ASK_EVERY_MS);
    return null;
  });
  console.log(
    [`UPS: ${what}`, ups.sentence, ups.lastVerdict, ...ups.alarms.map(({ message }) => message)].join("\n  "),
  );
  return ups;
}

/** Fails if an order that has just ended says anything of a cluster or a host that is not so. Returns its word for each host's power. */
export async function checkAccount(id: string): Promise<Record<string, string>> {
  const job: Order = JSON.parse((await muster(hosts, `explain ${id} -o json`)).stdout);
  console.log((await muster(hosts, `explain ${id}`)).stdout);
  const [running, off] = [await listRunning(), await listHostsOff(hosts)];
  for (const { cluster, verb, state } of job.steps)
    if (cluster && state === "done")
      expect(running[cluster], `${verb} ${cluster}`).toEqual(verb === "stop" ? [] : MEMBERS);
  for (const { host, power } of job.hosts)
    if (power !== "unconfirmed") expect(power, host).toBe(off.includes(host) ? "off" : "on");
  return Object.fromEntries(job.hosts.map(({ host, power }) => [host, power]));
}

export const forAllMembers = (power: string) => Object.fromEntries(MEMBERS.map((host) => [host, power]));

/** Returns the order's id. */
export const runJob = async (code: number, line: string): Promise<string> =>
  /order\.\d+/.exec(await expectExit(hosts, code, `${line} --yes`))?.[0] ?? "";
