/**
 * A run of Muster on the cluster, from its JSON.
 */
import type { RunDocument } from "../../../controller/cli/output/run/shown-run.ts";
import type { Hosts } from "../hosts.ts";
import { until } from "../until.ts";
import { CLUSTER } from "./hosts.ts";
import { muster } from "./muster.ts";

/** The open run, or the last one. */
export async function currentRun(hosts: Hosts): Promise<RunDocument> {
  const { stdout, stderr } = await muster(hosts, `explain ${CLUSTER} -o json`);
  if (!stdout) throw new Error(`muster why: ${stderr}`);
  return JSON.parse(stdout) as RunDocument;
}

/** The command for ending maintenance mode that the run shows, as a person would copy it; none if there is none. */
export function advisedResume(run: RunDocument): string | undefined {
  return /\/opt\/atscale\/\S*patronictl [^"]*\bresume\b/.exec(JSON.stringify(run))?.[0];
}

/** The command by which a run says that a Postgres left running is shut down. */
export function advisedShutdown(run: RunDocument): string | undefined {
  return /kill -INT \$\([^)]*\)/.exec(JSON.stringify(run))?.[0];
}

/** Returns the run as soon as it no longer continues by itself. */
export async function untilItRests(hosts: Hosts, deadlineMs: number): Promise<RunDocument> {
  let run = await currentRun(hosts);
  await until(`${run.run} ends or pauses`, deadlineMs, async () => {
    run = await currentRun(hosts);
    return run.state !== "running";
  });
  return run;
}
