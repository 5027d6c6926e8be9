/** Reads the problems that `muster status` reports. */
import { expect } from "vitest";
import type { Hosts } from "../hosts.ts";
import { until } from "../until.ts";
import { muster } from "./shared-cluster.ts";

/** An idle agent probes every 30 s. */
const SEEN_WITHIN_MS = 2 * 60_000;

interface Problem {
  readonly cluster: string;
  readonly reason: string;
  readonly name: string;
  readonly message: string;
}

export interface Status {
  readonly isGreen: boolean;
  readonly problems: readonly Problem[];
}

export async function readStatus(hosts: Hosts): Promise<Status> {
  const { exitCode, stdout, stderr } = await muster(hosts, "status --check -o json");
  const { attention } = JSON.parse(stdout || "{}");
  if (!attention) throw new Error(`muster status: ${stdout}${stderr}`);
  return { isGreen: exitCode === 0, problems: attention };
}

/** Waits for the definition's problem of that name, and expects no other. Returns its message. */
export async function expectOnlyProblem(hosts: Hosts, cluster: string, name: string): Promise<string> {
  const { isGreen, problems } = await until(`the status reports ${name}`, SEEN_WITHIN_MS, async () => {
    const status = await readStatus(hosts);
    return status.problems.some((problem) => problem.name === name) && status;
  });
  console.log((await muster(hosts, "status")).stdout);
  expect({ isGreen, problems }).toMatchObject({ isGreen: false, problems: [{ cluster, reason: "unhealthy", name }] });
  return problems[0]?.message ?? "";
}

export const untilGreen = (hosts: Hosts): Promise<true> =>
  until("the status is green", SEEN_WITHIN_MS, async () => (await muster(hosts, "status --check")).exitCode === 0);

/** Expects that Muster refuses the command line. Returns what it printed, on one line. */
export async function expectRefusal(hosts: Hosts, line: string): Promise<string> {
  const { exitCode, stdout, stderr } = await muster(hosts, line, SEEN_WITHIN_MS);
  expect(exitCode, `muster ${line}\n${stdout}${stderr}`).toBe(3);
  return `${stdout} ${stderr}`.replaceAll(/\s+/g, " ");
}
