/** Patches, drains and returns of hosts. */

import { canDrain } from "../../../../controller/plan/drain/roll-halves.ts";
import { REBOOT_POLICIES } from "../../../../shared/plan-options.ts";
import type { Dice } from "../../kernel/dice.ts";
import { type Feature, withoutSetup } from "../feature.ts";
import { judgeHostCommands } from "../judges/hosts.ts";
import { drawSome, listNodes } from "./jobs.ts";

export const patches: Feature = {
  chance: 0.5,
  disturbs: true,
  setUp: withoutSetup((site, noteActive) => {
    const { world, stage } = site;
    let failsNext = false;
    world.patch = () => {
      const exit = failsNext ? 100 : 0;
      failsNext = false;
      return exit;
    };
    stage.witness.onEvent.add((_log, _n, event) => {
      if (event.type === "run-created" && ["drain", "return"].includes(event.plan.verb)) noteActive();
    });
    world.onCommand.add(({ action }) => action === "patch" && noteActive());
    judgeHostCommands(site);
    const listHosts = (cluster: string): string[] => [...new Set(listNodes(site, cluster).map(world.findHost))];
    const canRoll = canDrain(site.main.definition);
    const drawPatch = (dice: Dice, cluster: string): string => {
      const isOutage = !canRoll || dice.chance(0.25);
      const flags = [
        `--reboot ${dice.pick(REBOOT_POLICIES)}`,
        isOutage && `--outage ${site.main.name}`,
        dice.chance(0.6) && `--hosts ${drawSome(dice, listHosts(cluster))}`,
        dice.chance(0.3) && `--parallel ${dice.between(2, 5)}`,
      ];
      return [`patch ${cluster}`, ...flags.filter(Boolean)].join(" ");
    };
    return {
      jobs: {
        patch: drawPatch,
        "another patch": drawPatch,
        drain: (dice, cluster) =>
          canRoll ? `host drain ${dice.pick(listHosts(cluster))}${dice.chance(0.3) ? " --job kernel" : ""}` : undefined,
        return(dice) {
          const drained = [...(site.office?.drainedHosts("").keys() ?? [])];
          return drained.length > 0 ? `host return ${dice.pick(drained)}` : undefined;
        },
      },
      disturbances: {
        "the next patch fails"() {
          site.say("the next patch fails");
          failsNext = true;
        },
      },
      calm() {
        failsNext = false;
      },
    };
  }),
};
