/** Two patch nights with `--parallel`, on hosts whose units start at boot. The simulator records any harm. */

import { expect, test } from "vitest";
import { hostsAt, type Place } from "../hosts.ts";
import { arePatchedTogether, awaitGreen, installPatch, readHostTimes, runPatch } from "../patch-outage.ts";
import { ADMIN } from "../three-nodes/database.ts";
import { LIMIT } from "../three-nodes/patching.ts";
import { recordedHarm } from "./harm.ts";

const PATCH_SECONDS = 15;
const ESTIMATE_WITHIN = 0.2;

/** `tiers`: the hosts in the vendor's order of a start. */
export function testPatchNights(cluster: string, unit: string, tiers: readonly (readonly string[])[]): void {
  const place: Place = JSON.parse(process.env.MUSTER_LAB ?? "");
  const site = { hosts: hostsAt(place), admin: ADMIN, cluster, nodes: tiers.flat() };
  const switchUnits = (how: string) =>
    Promise.all(site.nodes.map((host) => site.hosts.run(host, ["systemctl", how, "--quiet", unit])));

  /** Returns the tier of each host, in the order of their boots. */
  const patch = async (): Promise<{ booted: number[]; totalMs: number; estimateMs: number | null; output: string }> => {
    const result = await runPatch(site, `--reboot always --parallel ${site.nodes.length}`);
    const times = await readHostTimes(site, result.beganMs);
    const boots = times.flatMap(({ host, bootsMs }) => bootsMs.map((ms) => ({ host, ms: ms - result.beganMs })));
    boots.sort((a, b) => a.ms - b.ms);
    const sequence = boots.map(({ host, ms }) => `${host} ${(ms / 1000).toFixed(1)}`).join(", ");
    console.log(`${result.output}\ntook ${result.totalMs} ms, estimate ${result.estimateMs}; boots: ${sequence}`);
    expect(arePatchedTogether(times), JSON.stringify(times)).toBe(true);
    await awaitGreen(site);
    expect(await recordedHarm(place)).toEqual([]);
    return { ...result, booted: boots.map(({ host }) => tiers.findIndex((tier) => tier.includes(host))) };
  };

  test(
    "all hosts are patched at once and boot in order, and the second plan knows its time",
    LIMIT,
    async ({ onTestFinished }) => {
      const was = await site.hosts.exec(site.nodes[0] ?? "", ["systemctl", "is-enabled", unit]);
      onTestFinished(async () => void (await switchUnits(was.exitCode === 0 ? "enable" : "disable")));
      await switchUnits("enable");
      await installPatch(site, PATCH_SECONDS);
      const [first, second] = [await patch(), await patch()];
      const inOrder = tiers.flatMap((tier, i) => tier.map(() => i));
      expect([first.booted, second.booted]).toEqual([inOrder, inOrder]);
      expect(Math.abs((second.estimateMs ?? 0) / second.totalMs - 1)).toBeLessThanOrEqual(ESTIMATE_WITHIN);

      await switchUnits("disable");
      const third = await patch();
      expect(third.booted.toSorted()).toEqual(inOrder);
      expect(third.output).toContain("Its units are disabled");
    },
  );
}
