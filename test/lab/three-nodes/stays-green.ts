/** No false alarms: a healthy cluster is watched for ten minutes under writes, while it is rolled and then backed up again and again. */
import { setTimeout as after } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import type { Hosts } from "../hosts.ts";
import { ADMIN, type Database } from "./database.ts";
import { judge, untilItWrites } from "./judge.ts";
import { muster, restore, sharedCluster } from "./shared-cluster.ts";
import { readStatus, untilGreen } from "./status.ts";

/** Two rounds of the slow probes, and longer than any problem waits before it is notified. */
const GREEN_FOR_MS = 10 * 60_000;
const POLL_MS = 5_000;
/** Longer than an idle agent's round, so that its probes meet every backup. MySQL drops a client that does not read for a minute. */
const BACKUP_SECONDS = 45;
const BETWEEN_BACKUPS_MS = 20_000;
const WITHIN_MS = 30 * 60_000;

const CONFIGURATION = "/etc/muster/controller.yaml";
const RECEIVED = "/root/notifications";
const RECEIVER_PORT = 7499;

export interface Watched {
  /** The clusters to roll. Left out: that of the database. */
  readonly clusters?: readonly string[];
  /** One backup by the product's own means. Rejects unless that has yielded a backup. */
  backUp(hosts: Hosts): Promise<unknown>;
}

interface Notification {
  readonly at: string;
  readonly event: string;
  readonly cluster: string;
  readonly severity: string;
}

export function testStaysGreen(database: Database, { clusters = [database.cluster], backUp }: Watched): void {
  const title = "a roll notifies of no problem, and the status stays green for ten minutes under writes and backups";
  test(title, { timeout: WITHIN_MS }, async ({ task }) => {
    const hosts = sharedCluster(database);
    await restore(hosts, database);
    const beganMs = Date.now();
    await startReceiver(hosts);
    await untilGreen(hosts);
    const alarms: string[] = [];
    const poll = async (): Promise<void> => {
      const { isGreen, problems } = await readStatus(hosts);
      const alarm = isGreen ? "" : JSON.stringify(problems);
      if (alarm !== "" && !alarms.includes(alarm)) console.log(`${new Date().toISOString()} not green: ${alarm}`);
      if (alarm !== "") alarms.push(alarm);
    };

    const endMs = performance.now() + GREEN_FOR_MS;
    const rollAndBackUp = async (): Promise<number> => {
      for (const cluster of clusters) {
        const { exitCode, stdout, stderr } = await muster(hosts, `roll ${cluster} --yes`, WITHIN_MS);
        expect(exitCode, stdout + stderr).toBe(0);
      }
      // A notification of the roll would have come by the end.
      expect(endMs - performance.now(), "the time left after the roll").toBeGreaterThan(GREEN_FOR_MS / 2);
      return await repeatUntil(endMs - BACKUP_SECONDS * 1000, BETWEEN_BACKUPS_MS, () => backUp(hosts));
    };
    const [polls, backups] = await Promise.all([repeatUntil(endMs, POLL_MS, poll), rollAndBackUp()]);
    await untilItWrites(hosts);
    const { acknowledged, missing, twice } = await judge(hosts, database);
    console.log(`${polls} polls, ${alarms.length} not green, ${backups} backups, ${acknowledged} writes`);
    Object.assign(task.meta, { writes: { acknowledged, missing: missing.length } });

    expect({ alarms: [...new Set(alarms)], missing, twice }).toEqual({ alarms: [], missing: [], twice: [] });
    // A new receiver is also told of the runs that earlier tests have ended within the last hour.
    const received = (await readNotifications(hosts)).filter(
      ({ event, at }) => event !== "finished" || Date.parse(at) >= beganMs,
    );
    expect(received.filter(({ event, severity }) => event !== "finished" || severity !== "info")).toEqual([]);
    // The end of each roll shows that notifications do arrive.
    expect([...new Set(received.map(({ cluster }) => cluster))]).toEqual(expect.arrayContaining([...clusters]));
  });
}

/** Returns how often the work was done. */
async function repeatUntil(endMs: number, pauseMs: number, work: () => Promise<unknown>): Promise<number> {
  let count = 0;
  for (; performance.now() < endMs; count += 1) {
    await work();
    await after(Math.max(0, Math.min(pauseMs, endMs - performance.now())));
  }
  return count;
}

/** On the controller's own host, until the end of the test. */
async function startReceiver(hosts: Hosts): Promise<void> {
  const runShell = (script: string): Promise<string> =>
    hosts.run(ADMIN, ["sh", "-ec", script], { deadlineMs: 120_000 });
  const receiver = `{ type: json, url: "http://127.0.0.1:${RECEIVER_PORT}/" }`;
  await hosts.copy(fileURLToPath(new URL("receiver.py", import.meta.url)), ADMIN, "/root/receiver.py");
  await runShell(
    `: >${RECEIVED}; systemd-run --collect --unit=receiver python3 /root/receiver.py ${RECEIVER_PORT} ${RECEIVED}`,
  );
  onTestFinished(async () => {
    await runShell(
      `sed -i /^notifications:/d ${CONFIGURATION}; systemctl restart muster-controller; systemctl stop receiver`,
    );
  }, WITHIN_MS);
  await runShell(
    `echo 'notifications: { receivers: { lab: ${receiver} } }' >>${CONFIGURATION}; systemctl restart muster-controller`,
  );
}

async function readNotifications(hosts: Hosts): Promise<Notification[]> {
  const lines = (await hosts.run(ADMIN, ["cat", RECEIVED])).split("\n");
  return lines.filter(Boolean).map((line) => JSON.parse(line));
}

/** Fails with any command of a pipe. */
export const runBackup = (hosts: Hosts, host: string, script: string): Promise<string> =>
  hosts.run(host, ["bash", "-eo", "pipefail", "-c", script], { deadlineMs: 5 * 60_000 });

/** For the end of a pipe: a slow target, which keeps the backup and its locks waiting. */
export const SLOW_TARGET = `{ sleep ${BACKUP_SECONDS}; cat >/var/tmp/backup; }; test -s /var/tmp/backup`;
