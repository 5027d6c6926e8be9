/** Breaks the next start of a node of a simulated product, on a real host. */
import { expect, test } from "vitest";
import { hostsAt } from "../hosts.ts";
import { expectExit, waitUntilWhole } from "../power/configure.ts";

const LIMIT = { timeout: 10 * 60_000 };
const REFUSED = 3;

/** `cause` and `repair` are shell scripts; `says` is what the refusal must quote. */
type Fault = readonly [says: string, cause: string, repair: string];

export function testNextStart(cluster: string, host: string, faults: readonly Fault[]): void {
  const hosts = hostsAt(JSON.parse(process.env.MUSTER_LAB ?? ""));

  test("a healthy cluster passes every check", LIMIT, async () => {
    await waitUntilWhole(hosts);
    expect(await expectExit(hosts, 0, `plan restart ${cluster}`)).not.toContain("could not be made");
  });

  test.for(faults)("a restart is refused: %s", LIMIT, async ([says, cause, repair]) => {
    await hosts.run(host, ["sh", "-ec", cause]);
    try {
      const screen = await expectExit(hosts, REFUSED, `restart ${cluster} --yes`);
      expect(screen.replaceAll(/\s+/g, " ")).toContain(says);
    } finally {
      await hosts.run(host, ["sh", "-ec", repair]);
    }
    await waitUntilWhole(hosts);
  });
}
