/** Whatever a command has switched off is owed, until it is on again. */

import { findSubject } from "../../judge/relied.ts";
import type { StormSite } from "../storm-site.ts";

/** Call it while no command runs. What a lost run or one after the backup has switched off is on no record, as the next plan says. */
export function judgeDebts({ stage: { witness, nats }, main, office, fault }: StormSite): void {
  if (!office || nats.losses > 0 || witness.restoredMs !== null || witness.findOpenRun()) return;
  const owed = office.readClusterRecord(main.name).debts.map(({ node }) => node);
  const isOwing = (id: string): boolean => main.definition.actions[id.split("/")[3] ?? ""]?.owes !== undefined;
  for (const node of main.world.switchedOff?.() ?? [])
    if (!owed.includes(node) && witness.starts.some(({ id }) => findSubject(id) === node && isOwing(id)))
      fault(`debt: ${node} was switched off, and nobody owes it`);
}
