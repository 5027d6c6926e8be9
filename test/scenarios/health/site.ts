/** A running cluster `db` of one of the three simulators, seen through the status. */
import { type HistorySetup, openHistorySite } from "../../simulation/histories/history-site.ts";

/** Longer than the beat of the slow probes. */
export const SIX_MINUTES = 360_000;

export async function openHealthSite(setup: HistorySetup) {
  const site = await openHistorySite(setup);
  await site.pass(60_000);
  const readStatus = () => site.session.call("GetStatus", {});
  return {
    ...site,
    readStatus,
    /** As CODE or CODE:NAME, the worst first. */
    listProblems: async () =>
      (await readStatus()).attention.map(({ reason, name }) => (name ? `${reason}:${name}` : reason)),
    async suffer(...faults: string[]) {
      for (const fault of faults) site.setFault(fault);
      await site.pass(SIX_MINUTES);
    },
    async loseHost(host: string) {
      site.stage.hosts.get(host)?.switchOff();
      await site.pass(180_000);
    },
  };
}
