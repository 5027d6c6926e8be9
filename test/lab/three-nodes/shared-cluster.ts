/**
 * The booted cluster that a product's tests share, Muster's command line on it, and how each test finds it.
 */
import type { PlanDocument } from "../../../controller/cli/output/plan/plan-document.ts";
import type { RunDocument } from "../../../controller/cli/output/run/shown-run.ts";
import { type Finished, type Hosts, hostsAt, type Place } from "../hosts.ts";
import { muster as onAdmin } from "../install-muster.ts";
import { until } from "../until.ts";
import { ADMIN, type Database, getLabName } from "./database.ts";

const SEEN_WITHIN_MS = 3 * 60_000;
const RESTS_WITHIN_MS = 12 * 60_000;

export function sharedCluster(database: Pick<Database, "product" | "isProxied">): Hosts {
  const place = process.env.MUSTER_LAB;
  if (!place)
    throw new Error(`These tests need a cluster of real databases: npm run lab -- test ${getLabName(database)}`);
  return hostsAt(JSON.parse(place) as Place);
}

export const muster = (hosts: Hosts, line: string, deadlineMs?: number): Promise<Finished> =>
  onAdmin(hosts, ADMIN, line, deadlineMs);

/** All nodes up and no open run, without Muster's help and whatever the previous test left. */
export async function restore(hosts: Hosts, database: Database): Promise<void> {
  const { cluster, nodes } = database;
  for (const host of [ADMIN, ...nodes]) if ((await hosts.exec(host, ["true"])).exitCode !== 0) await hosts.start(host);
  await muster(hosts, `abort ${cluster}`);
  if (!(await database.inStep(hosts))) await database.revive(hosts);
  await until("Muster sees all nodes up", SEEN_WITHIN_MS, async () => {
    const { exitCode, stdout } = await muster(hosts, `status ${cluster} --check -o json`);
    return exitCode === 0 && JSON.parse(stdout).clusters[0].state === "up";
  });
}

/** After a failed test: boots and connects every host, ends open work, accepts what it has left, and lifts every hold. */
export async function closeWork(hosts: Hosts, cluster: string, nodes: readonly string[]): Promise<void> {
  for (const host of [ADMIN, ...nodes]) {
    await hosts.heal(host);
    if ((await hosts.exec(host, ["true"])).exitCode !== 0) await hosts.start(host);
  }
  await hosts.run(ADMIN, ["systemctl", "start", "muster-nats", "muster-controller"]);
  const readStatus = async () => JSON.parse((await muster(hosts, `status ${cluster} -o json`)).stdout || "{}");
  await until("no job is open", SEEN_WITHIN_MS, async () => {
    const [seen] = (await readStatus()).clusters ?? [];
    const open = seen?.order || (seen?.runState && seen.run);
    if (open) await muster(hosts, `abort ${open}`);
    return seen !== undefined && !open;
  });
  const alarms = JSON.stringify((await readStatus()).attention ?? []);
  for (const job of new Set(alarms.match(new RegExp(`\\b(order|${cluster})\\.\\d+`, "g"))))
    await muster(hosts, `tasks ${cluster} --accept ${job} --reason failed-test`);
  const lift =
    "rm -f /etc/systemd/system.control/*.d/zz-held-by-muster-*; systemctl daemon-reload; systemctl start muster-agent";
  for (const host of nodes) await hosts.run(host, ["sh", "-c", lift]);
}

/** The open run, or the last one, as soon as it no longer continues by itself. */
export async function untilItRests(hosts: Hosts, { cluster }: Database): Promise<RunDocument> {
  return await until("the run ends or pauses", RESTS_WITHIN_MS, async () => {
    const { stdout, stderr } = await muster(hosts, `explain ${cluster} -o json`);
    if (!stdout) throw new Error(`muster why: ${stderr}`);
    const run: RunDocument = JSON.parse(stdout);
    if (run.state !== "running") return run;
    // Waits in one process, which costs far less than starting the command line again and again.
    await muster(hosts, `watch ${cluster}`, RESTS_WITHIN_MS);
    return null;
  });
}

/** Once all agents are heard: right after a boot they are not. */
export async function planOfStart(hosts: Hosts, { cluster }: Database): Promise<PlanDocument> {
  return await until("every agent answers", SEEN_WITHIN_MS, async () => {
    const { stdout } = await muster(hosts, `plan start ${cluster} -o json`, RESTS_WITHIN_MS);
    const plan: PlanDocument | null = stdout ? JSON.parse(stdout) : null;
    // A controller that does not lead yet answers with an error document.
    if (!plan?.refused) return null;
    return plan.refused.some(({ rule }) => rule === "agent-silent" || rule === "probe-running") ? null : plan;
  });
}
