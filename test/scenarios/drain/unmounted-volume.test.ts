/** The drain of a host whose next boot would not bring back a path that its node needs. */
import { expect, test } from "vitest";
import type { BootFinding } from "../../../shared/state/boot-needs.ts";
import { openHistorySite } from "../../simulation/histories/history-site.ts";
import type { ModelHosts } from "../../simulation/products/model-hosts.ts";

const UNMOUNTED: BootFinding = { check: "mounted-at-boot", known: true, says: "nothing mounts /data at boot" };

async function openFaultySite(finding: BootFinding) {
  const site = await openHistorySite({ product: "singlestore" });
  (site.stage.world as ModelHosts<never>).bootFindings.set("l1", [finding]);
  return site;
}

test("a volume that nothing mounts refuses the drain of its host, unless a person overrides", async () => {
  const site = await openFaultySite(UNMOUNTED);
  expect(await site.exits(3, "host drain l1 --yes")).toContain("--override mounted-at-boot:l1");
  expect(site.listRunning()).toEqual(site.nodes);
  await site.exits(0, "host drain l2 --dry-run");
  await site.exits(0, "host drain l1 --yes --override mounted-at-boot:l1 --reason known");
  await site.exits(0, "host return l1 --yes");
});

test.for([
  { ...UNMOUNTED, known: false },
  { check: "created-at-boot", known: true, says: "nothing creates /run/db at boot" },
] as const)("it only warns of %o", async (finding) => {
  const site = await openFaultySite(finding);
  expect(await site.exits(0, "host drain l1 --dry-run")).toContain(
    finding.check === "created-at-boot" ? "would lack" : "cannot tell whether a reboot mounts",
  );
});
