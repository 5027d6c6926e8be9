/** A change with a task is aborted, and one `muster resume` finishes it. The task itself records where it ran. */

import { expect } from "vitest";
import type { RunDocument } from "../../controller/cli/output/run/shown-run.ts";
import { configureAgent } from "./agent-config.ts";
import type { Hosts } from "./hosts.ts";
import { muster, untilPresent } from "./install-muster.ts";
import { until } from "./until.ts";

const RECORD = "/root/tasks-ran";
const WITHIN_MS = 15 * 60_000;
const TASK_SECONDS = 6;

/** Each is told by the number of tasks that have begun, and by the action of the phase in progress. */
export const MOMENTS = {
  "the first stop": (begun: number, action: string): boolean => begun > 0 || action.includes("stop"),
  "the second task": (begun: number): boolean => begun >= 2,
  "a start after a task": (begun: number, action: string): boolean => begun > 0 && action.includes("start"),
};
export type Moment = keyof typeof MOMENTS;

export interface ChangedCluster {
  readonly hosts: Hosts;
  readonly admin: string;
  readonly cluster: string;
  /** Each has the name of its host. */
  readonly nodes: readonly string[];
}

export async function abortAndResume(site: ChangedCluster, verb: "roll" | "restart", moment: Moment): Promise<void> {
  const { hosts, admin, cluster, nodes } = site;
  const type = async (exit: number, line: string): Promise<string> => {
    const { exitCode, stdout, stderr } = await muster(hosts, admin, line, WITHIN_MS);
    expect(exitCode, stdout + stderr).toBe(exit);
    return stdout + stderr;
  };
  const readRun = async (): Promise<RunDocument> =>
    JSON.parse((await muster(hosts, admin, `why ${cluster} -o json`)).stdout);
  const readRecord = async (): Promise<string[]> =>
    (await Promise.all(nodes.map((host) => hosts.run(host, ["cat", RECORD])))).flatMap(
      (text) => text.match(/\S+/g) ?? [],
    );

  await installTask(site);
  await until(
    "the status is green",
    WITHIN_MS,
    async () => (await muster(hosts, admin, "status --check")).exitCode === 0,
  );
  await type(130, `${verb} ${cluster} --while-down change --yes --detach`);
  await until(moment, WITHIN_MS, async () => {
    const [run, record] = await Promise.all([readRun(), readRecord()]);
    expect(run.state, run.sentence).toBe("running");
    return MOMENTS[moment](record.length, run.phases.find(({ state }) => state === "begun")?.action ?? "");
  });
  await type(0, `abort ${cluster}`);
  const verdict = (await type(1, `watch ${cluster}`)).replace(/^.*(?=^Aborted)/ms, "");
  console.log(`Aborted during ${moment}:\n${verdict}`);
  await until("a resume is offered", 120_000, async () =>
    (await readRun()).next.some(({ command }) => command === `muster resume ${cluster}`),
  );
  console.log((await type(0, `resume ${cluster} --yes`)).replaceAll(/^\d\d:\d\d:\d\dZ .*\n/gm, ""));
  expect(await readRecord()).toEqual(nodes);
  await until(
    "the status is green",
    120_000,
    async () => (await muster(hosts, admin, "status --check")).exitCode === 0,
  );
}

async function installTask({ hosts, admin, nodes }: ChangedCluster): Promise<void> {
  const script = `#!/bin/sh -e\necho "$MUSTER_NODE" >>${RECORD}\nsleep ${TASK_SECONDS}\n`;
  for (const host of nodes) {
    await hosts.write(host, "/root/task-run", script, "700");
    await hosts.write(host, RECORD, "");
    await configureAgent(hosts, host, { tasks: { change: { run: ["/root/task-run"] } } });
  }
  await untilPresent(hosts, admin, nodes);
}
