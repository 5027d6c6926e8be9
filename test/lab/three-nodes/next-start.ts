/** Breaks a node's next start, and shows that Muster stops nothing. */
import { expect } from "vitest";
import type { Hosts } from "../hosts.ts";
import { until } from "../until.ts";
import { CLIENT, type Database } from "./database.ts";
import { listCommands, untilItWrites } from "./judge.ts";
import { muster } from "./shared-cluster.ts";

const REFUSED = 3;
const DETACHED = 130;
const WITHIN_MS = 5 * 60_000;

export interface StartFault {
  readonly host: string;
  /** Shell scripts, run as root there. */
  readonly cause: string;
  readonly repair: string;
  /** What the refusal and doctor must quote. */
  readonly says: string;
  /** What doctor must quote instead, where another check than the refusal's finds the fault. */
  readonly doctorSays?: string;
  /** Default: restart and roll. */
  readonly verbs?: readonly string[];
}

export async function expectRefusedBeforeStop(hosts: Hosts, database: Database, fault: StartFault): Promise<void> {
  const { cluster, nodes } = database;
  const { host, cause, repair, says, doctorSays = says, verbs = ["restart", "roll"] } = fault;
  // The client prints a line for each write that fails.
  const readHarm = async () => ({
    commands: await listCommands(hosts, nodes),
    failedWrites: await hosts.run(CLIENT, ["journalctl", "--unit=writer", "--output=cat"]),
  });
  await untilItWrites(hosts);
  const before = await readHarm();
  try {
    await hosts.run(host, ["sh", "-ec", cause]);
    for (const verb of verbs) {
      const { exitCode, stdout, stderr } = await muster(hosts, `${verb} ${cluster} --yes`, WITHIN_MS);
      expect(`${stdout} ${stderr}`.replaceAll(/\s+/g, " ")).toContain(says);
      expect(exitCode, `${stdout}\n${stderr}`).toBe(REFUSED);
    }
    expect((await muster(hosts, `doctor ${cluster} -o json`, WITHIN_MS)).stdout).toContain(doctorSays);
  } finally {
    await hosts.run(host, ["sh", "-ec", repair]);
  }
  await untilItWrites(hosts);
  expect(await readHarm()).toEqual(before);
  await expectAllChecked(hosts, database);
}

/** The fault arises after the plan's checks have passed. Its host must be the last of the roll. */
export async function expectHeldAfterPlan(hosts: Hosts, { cluster, unit }: Database, fault: StartFault): Promise<void> {
  const { host, cause, repair, says } = fault;
  const readPid = () => hosts.run(host, ["systemctl", "show", unit, "--property=MainPID"]);
  const before = await readPid();
  expect(await muster(hosts, `roll ${cluster} --yes --detach`, WITHIN_MS)).toMatchObject({ exitCode: DETACHED });
  try {
    await hosts.run(host, ["sh", "-ec", cause]);
    await until("the run names the fault", WITHIN_MS, async () =>
      (await muster(hosts, `why ${cluster}`)).stdout.replaceAll(/\s+/g, " ").includes(says),
    );
    expect(await readPid()).toBe(before);
  } finally {
    await muster(hosts, `abort ${cluster}`);
    await hosts.run(host, ["sh", "-ec", repair]);
  }
}

/** A healthy cluster is not refused, and every check could run. */
export async function expectAllChecked(hosts: Hosts, { cluster }: Database): Promise<void> {
  const { exitCode, stdout, stderr } = await muster(hosts, `plan roll ${cluster} -o json`, WITHIN_MS);
  expect(exitCode, `${stdout} ${stderr}`).toBe(0);
  expect(stdout).not.toContain("could not be made");
}
