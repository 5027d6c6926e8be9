/** The packaged agent's resident memory under systemd, with TLS, after it has worked. */
import { expect, test } from "vitest";
import { readVariant } from "../variant.ts";
import type { DatabaseOf } from "./database.ts";
import { muster, restore, sharedCluster } from "./shared-cluster.ts";

const MINUTE = 60_000;
const STATUS = 'grep -E "^(VmHWM|VmRSS|RssAnon)" "/proc/$(systemctl show muster-agent -P MainPID)/status"';

export function testAgentMemory(of: DatabaseOf): void {
  test("after eight runs an agent rests within 75 MB of memory", { timeout: 30 * MINUTE }, async () => {
    const database = of(readVariant());
    const hosts = sharedCluster(database);
    await restore(hosts, database);
    for (const verb of ["stop", "start", "restart", "roll", "stop", "start", "restart", "roll"]) {
      const { exitCode, stdout, stderr } = await muster(hosts, `${verb} ${database.cluster} --yes`, 12 * MINUTE);
      expect(exitCode, stdout + stderr).toBe(0);
    }
    const readLargestMb = async () => {
      const all = await Promise.all(database.nodes.map((host) => hosts.run(host, ["sh", "-c", STATUS])));
      console.log(all.map((status) => status.replaceAll(/\s+/g, " ")).join("\n"));
      return Math.max(...all.map((status) => Number(/VmRSS:\s+(\d+)/.exec(status)?.[1]) / 1024));
    };
    await expect.poll(readLargestMb, { timeout: MINUTE, interval: 15_000 }).toBeLessThanOrEqual(75);
  });
}
