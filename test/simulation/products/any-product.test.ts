/** The start of an older copy is excused only while the loss of a running node cannot be known. */
import { expect, test } from "vitest";
import { SimClock } from "../kernel/clock.ts";
import { dice } from "../kernel/dice.ts";
import { loadProduct } from "./all.ts";
import { AnyHosts } from "./any-product.ts";
import { NOBODY_KNEW_MS } from "./running-model.ts";

test.each([
  { when: "right after the power loss", afterMs: 1_000, isBack: false, inStorm: true, harms: [] },
  {
    when: "after the observation expired",
    afterMs: NOBODY_KNEW_MS,
    isBack: false,
    inStorm: true,
    harms: ["stale-first"],
  },
  { when: "once the host is back", afterMs: 1_000, isBack: true, inStorm: true, harms: ["stale-first"] },
  { when: "outside a storm", afterMs: 1_000, isBack: false, inStorm: false, harms: ["stale-first"] },
])("an older copy is started $when", async ({ afterMs, isBack, inStorm, harms }) => {
  const clock = new SimClock();
  const { measured } = await loadProduct("patroni");
  const hosts = measured.world(clock, dice(1));
  if (!(hosts instanceof AnyHosts)) throw new TypeError("not the generic model");
  hosts.inStorm = inStorm;
  const pass = (ms: number) => clock.until(() => false, ms);
  const nodes = Object.keys(measured.hosts);
  const replicas = nodes.filter((node) => !hosts.leads(node));
  const leader = nodes.find(hosts.leads) ?? "";
  for (const node of replicas) void hosts.run(node, "stop");
  await pass(60_000);
  hosts.takeWrite();
  hosts.killed(leader);
  if (isBack) hosts.revived(leader);
  await pass(afterMs);
  void hosts.run(replicas[0] ?? "", "start");
  await pass(1_000);
  expect(hosts.harms.map(({ harm }) => harm).filter((harm) => harm === "stale-first")).toEqual(harms);
});
