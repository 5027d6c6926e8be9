/** The inventories of hosts as metrics. What is unknown has no sample of its host, and is counted instead. Pure. */
import type { HostInventory } from "../../../shared/wire/generated/muster/controller/v1/HostInventory.ts";
import { ANSWERS } from "../messages/host-inventory.ts";
import type { AllSamples, Sample } from "./exposition.ts";

type InventorySamples = Pick<AllSamples, keyof AllSamples & `muster_inventory_${string}`>;

export function inventorySamples(inventories: ReadonlyMap<string, HostInventory>): InventorySamples {
  const all = [...inventories];
  const byHost = (read: (inventory: HostInventory) => number): Sample<"muster_inventory_updates">[] =>
    all.map(([host, inventory]) => ({ labels: { host }, value: read(inventory) })).filter(({ value }) => value >= 0);
  const questions = { "has-updates": "hasUpdates", "needs-reboot": "needsReboot" } as const;
  return {
    muster_inventory_hosts: Object.entries(questions).flatMap(([question, key]) =>
      ANSWERS.map((answer) => ({
        labels: { question, answer },
        value: all.filter(([, inventory]) => inventory[key] === answer).length,
      })),
    ),
    muster_inventory_updates: byHost(({ updates }) => updates),
    muster_inventory_security_updates: byHost(({ securityUpdates }) => securityUpdates),
    muster_inventory_needs_reboot: byHost(({ needsReboot }) => ["no", "yes"].indexOf(needsReboot)),
    muster_inventory_kernel_info: all.flatMap(([host, { runningKernel: running, newestKernel: newest }]) =>
      running === "" ? [] : { labels: { host, running, newest }, value: 1 },
    ),
    muster_inventory_last_install_timestamp_seconds: byHost(({ lastInstallMs }) => lastInstallMs / 1000 || -1),
    muster_inventory_age_seconds: byHost(({ ageMs }) => ageMs / 1000),
  };
}
