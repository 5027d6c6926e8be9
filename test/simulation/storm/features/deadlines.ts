/** Stops with a deadline, which come in the middle of other work, and hosts that are switched off and on. */

import { isUnattendedRequest } from "../../../../controller/cluster/plan/origin.ts";
import { type Feature, withoutSetup } from "../feature.ts";
import { watchDeadline } from "../judges/deadline.ts";
import { judgeHostCommands } from "../judges/hosts.ts";

const WITHIN_MS = 180_000;
const BOOT_MS = 8_000;

export const deadlines: Feature = {
  chance: 0.5,
  disturbs: true,
  setUp: withoutSetup((site, noteActive) => {
    const { stage, world } = site;
    judgeHostCommands(site);
    stage.witness.onJobEvent.add(
      (event) => "steps" in event && event.deadline && !isUnattendedRequest(event.options) && noteActive(),
    );
    const everything = world.clusters.map(({ name }) => name).join(" ");
    const listOff = () => [...stage.hosts.values()].filter(({ isOff, isBroken }) => isOff && !isBroken);
    return {
      jobs: { "power on": () => (listOff().length > 0 ? `start ${everything} --power-on` : undefined) },
      disturbances: {
        async "a stop with a deadline"(dice) {
          const flags = [
            `--within ${WITHIN_MS / 1_000}s`,
            dice.chance(0.3) &&
              `--power-off${dice.chance(0.3) ? ` --keep-on ${world.findHost(dice.pick(site.main.nodes))}` : ""}`,
            "--override window --reason emergency",
          ];
          const judgeSent = watchDeadline(site, "its deadline");
          const { exit, screen } = await site.type(
            `stop ${everything} ${flags.filter(Boolean).join(" ")} --yes --detach`,
          );
          if (exit !== 130 || /approv|is silent\. To go on without/.test(screen)) return;
          await site.passUntil(() => !site.isMoving(), WITHIN_MS);
          judgeSent();
          if (listOff().length === 0) return;
          await site.pass(10_000);
          if (dice.chance(0.6)) await site.type(`start ${everything} --power-on --yes --detach`);
        },
      },
      async workByHand(screen) {
        if (listOff().length === 0 || !/First switch on|(is|are) silent|silent for/.test(screen)) return undefined;
        for (const host of listOff()) host.switchOn(BOOT_MS);
        await site.pass(BOOT_MS + 30_000);
        return "by hand: hosts are switched on";
      },
      // Somebody presses the buttons.
      calm() {
        if (site.office?.jobs.all().every(({ status }) => status.is !== "running"))
          for (const host of listOff()) host.switchOn(BOOT_MS);
      },
    };
  }),
};
