/** Brings a simulated product back after a failed test. It has no commands but those that Muster knows, so Muster starts it. */
import type { Hosts } from "../hosts.ts";
import { muster } from "../install-muster.ts";
import { ADMIN } from "../three-nodes/database.ts";
import { closeWork } from "../three-nodes/shared-cluster.ts";
import { until } from "../until.ts";
import { SHARED, SIMULATOR } from "./begin.ts";

const WITHIN_MS = 8 * 60_000;

export async function makeWhole(hosts: Hosts, cluster: string, members: readonly string[]): Promise<void> {
  await closeWork(hosts, cluster, members);
  await until("the cluster is up again", WITHIN_MS, async () => {
    if ((await muster(hosts, ADMIN, `status ${cluster} --check`)).exitCode === 0) return true;
    await muster(hosts, ADMIN, `start ${cluster} --yes --override out-of-order`, WITHIN_MS);
    return false;
  });
  // The failed test has had its judgement.
  await hosts.run(SIMULATOR, ["truncate", "--no-create", "--size=0", `${SHARED}/harm.jsonl`]);
}
