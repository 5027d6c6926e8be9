import { onTestFinished } from "vitest";
import type { Hosts } from "../hosts.ts";

/** Drops the traffic of one port between two hosts, until the end of the test. Returns what repairs it earlier. */
export async function breakLink(
  hosts: Hosts,
  first: string,
  second: string,
  port: number,
): Promise<() => Promise<void>> {
  const formatRules = (verb: string): string =>
    ["sport", "dport"]
      .map((end) => `ip rule ${verb} to ${hosts.address(second)} ipproto tcp ${end} ${port} blackhole`)
      .join(";");
  const repair = async (): Promise<void> => void (await hosts.exec(first, ["sh", "-c", formatRules("del")]));
  onTestFinished(repair);
  await hosts.run(first, ["sh", "-ec", formatRules("add")]);
  return repair;
}
