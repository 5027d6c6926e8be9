/** Patch nights with an outage, on hosts whose units start at boot. The simulator records any harm. */

import { expect, onTestFinished, test } from "vitest";
import { hostsAt, type Place } from "../hosts.ts";
import { arePatchedTogether, awaitGreen, installPatch, readHostTimes, runPatch } from "../patch-outage.ts";
import { ADMIN } from "../three-nodes/database.ts";
import { LIMIT } from "../three-nodes/patching.ts";
import { SHARED, SIMULATOR } from "./begin.ts";
import { recordedHarm } from "./harm.ts";

const PATCH_SECONDS = 15;
const ESTIMATE_WITHIN = 0.2;
/** Less than hosts that take turns would need, or Ocient's stagger. */
const TOGETHER_MS = PATCH_SECONDS * 1_000;

/** `fault`: of the simulator, during all nights. */
export function testPatchNights(cluster: string, unit: string, nodes: readonly string[], fault?: string): void {
  const place: Place = JSON.parse(process.env.MUSTER_LAB ?? "");
  const site = { hosts: hostsAt(place), admin: ADMIN, cluster, nodes };
  const runOnAll = (argv: string[]): Promise<string[]> => Promise.all(nodes.map((host) => site.hosts.run(host, argv)));

  const prepare = async (): Promise<void> => {
    const was = await site.hosts.exec(nodes[0] ?? "", ["systemctl", "is-enabled", unit]);
    const setFault = async (...flags: string[]) =>
      fault && site.hosts.run(SIMULATOR, [`${SHARED}/fault`, ...flags, fault]);
    onTestFinished(async () => {
      await runOnAll(["systemctl", was.exitCode === 0 ? "enable" : "disable", "--quiet", unit]);
      await setFault("--clear");
    });
    await runOnAll(["systemctl", "enable", "--quiet", unit]);
    await setFault();
    await installPatch(site, PATCH_SECONDS);
  };

  const patch = async (flags: string) => {
    const result = await runPatch(site, `--reboot always ${flags}`);
    const times = await readHostTimes(site, result.beganMs);
    const bootsMs = times.flatMap((one) => one.bootsMs.map((ms) => Math.round(ms - result.beganMs)));
    console.log(`${result.output}\ntook ${result.totalMs} ms, estimate ${result.estimateMs}; boots at ${bootsMs}`);
    await awaitGreen(site);
    expect(await recordedHarm(place)).toEqual([]);
    expect(bootsMs).toHaveLength(nodes.length);
    for (const log of await runOnAll(["journalctl", "--quiet", "--boot", "--unit", unit]))
      expect(log).toMatch(/(was|being) skipped|Condition check resulted/);
    expect((await runOnAll(["find", "/etc/systemd/system.control", "-type", "f"])).join("")).toBe("");
    return { ...result, times, spreadMs: Math.max(...bootsMs) - Math.min(...bootsMs) };
  };

  test(
    "one host is patched and rebooted first, then the others together, and no boot starts a unit",
    LIMIT,
    async () => {
      await prepare();
      const { times } = await patch("");
      const [first, ...others] = times.toSorted((a, b) => (a.patchesMs[0] ?? 0) - (b.patchesMs[0] ?? 0));
      expect(first?.bootsMs[0]).toBeLessThan(others[0]?.patchesMs[0] ?? 0);
      expect(arePatchedTogether(others), JSON.stringify(times)).toBe(true);
    },
  );

  test("with --parallel 1 the hosts are patched one after the other", LIMIT, async () => {
    await prepare();
    expect((await patch("--parallel 1")).spreadMs).toBeGreaterThan((nodes.length - 1) * PATCH_SECONDS * 1_000);
  });

  test("all hosts are patched and rebooted at once, and the second plan knows its time", LIMIT, async () => {
    await prepare();
    const flags = `--parallel ${nodes.length}`;
    const [first, second] = [await patch(flags), await patch(flags)];
    for (const { times, spreadMs } of [first, second]) {
      expect(arePatchedTogether(times), JSON.stringify(times)).toBe(true);
      expect(spreadMs).toBeLessThan(TOGETHER_MS);
    }
    expect(Math.abs((second.estimateMs ?? 0) / second.totalMs - 1)).toBeLessThanOrEqual(ESTIMATE_WITHIN);
  });
}
