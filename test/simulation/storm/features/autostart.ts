/** Autostart, with the reboots that wake it. */

import { addToClusterFile, type Feature } from "../feature.ts";
import { AutostartJudge } from "../judges/autostart.ts";
import { listPowerLosses } from "./faults.ts";

/** Until a leader has surely seen what runs: one idle heartbeat, and the probe that confirms it. */
const NOTICED_MS = 40_000;

export const autostart: Feature = {
  chance: 0.4,
  disturbs: true,
  setUp({ clusters }) {
    for (const member of clusters) addToClusterFile(member, "autostart: true");
    return (site, noteActive) => {
      const judge = new AutostartJudge(site, noteActive);
      return {
        prepare: () => site.pass(NOTICED_MS),
        disturbances: listPowerLosses(site, () => undefined),
        tick: () => site.world.clusters.some(({ name }) => site.office?.autostart.describe(name)?.state === "starting"),
        judgeRest: () => judge.judgeRest(),
      };
    };
  },
};
