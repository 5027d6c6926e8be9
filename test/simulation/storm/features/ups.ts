/** An armed UPS, whose mains fail at any moment. Nobody answers until the outage is over. */

import { isUnattendedRequest } from "../../../../controller/cluster/plan/origin.ts";
import { Rack } from "../../hosts/rack.ts";
import { PowerEpisode } from "../episodes/power-cuts.ts";
import { type Feature, withoutSetup } from "../feature.ts";
import { watchDeadline } from "../judges/deadline.ts";
import { judgeHostCommands } from "../judges/hosts.ts";

/** With so much battery, the stop must be sent. */
const ENOUGH_SECONDS = 180;
/** A model that runs in real time needs a minute for each tier. */
const ENOUGH_REAL_SECONDS = 400;
const NOTICED_MS = 5_000;

export const ups: Feature = {
  chance: 0.5,
  disturbs: true,
  hasEpisode: () => true,
  setUp: withoutSetup((site, noteActive, dice) => {
    const { stage } = site;
    const enough = stage.scene.isRealTime ? ENOUGH_REAL_SECONDS : ENOUGH_SECONDS;
    const seconds = dice.pick([8, 40, enough, enough]);
    const [powerOff, optimism] = [dice.chance(0.5), dice.pick([1, 1, 1, 4, null])];
    // The others are switched on by their BMCs.
    const booting = [...stage.hosts.keys()].filter(
      (host) => !powerOff || site.world.listNodesOn(host).length === 0 || dice.chance(0.5),
    );
    const rack = new Rack(stage, { seconds, optimism, powerOff, booting }, site.flaws.keepsLogin ?? true);
    const hasTime = seconds >= enough && optimism !== 4;
    stage.witness.onEvent.add((log, _n, event) => {
      const isOfAutostart = event.type === "run-created" && event.approval?.is === "autostart";
      const isNoticed =
        rack.onBatteryMs > NOTICED_MS && rack.answers && site.calmSinceMs < stage.clock.nowMs - rack.onBatteryMs;
      if (isOfAutostart && isNoticed) site.fault(`battery: ${log} began on battery`);
    });
    let isArmed = false;
    stage.witness.onUpsEvent.add(({ type }) => {
      if (type === "ups-stop-decided") noteActive();
      // A restore disarms it.
      if (type === "ups-armed" || type === "ups-disarmed") isArmed = type === "ups-armed";
    });
    judgeHostCommands(site);
    let waitingSinceMs: number | null = null;
    return {
      prepare: () => site.type("ups arm --reason storm"),
      disturbances: {
        async "the mains fail"(draw) {
          const forMs = draw.pick([draw.between(1_000, 12_000), 90_000, 90_000, 200_000]);
          const judgeSent = watchDeadline(site, "the battery ran out", true);
          const wasFull = rack.isFull;
          site.say(`the mains fail for ${Math.round(forMs / 1_000)} s, with a battery for ${seconds} s`);
          rack.hasMains = false;
          rack.onCut = () => isArmed && hasTime && wasFull && judgeSent();
          await site.pass(forMs);
          site.say("the mains are back");
          rack.hasMains = true;
          await site.passUntil(() => rack.isSafe, 900_000);
          rack.onCut = () => undefined;
        },
      },
      episode: (draw) => new PowerEpisode(site, rack, draw).play(hasTime),
      tick() {
        const phase = site.office?.ups.describe().phase ?? "idle";
        const isWaiting =
          phase === "starting" && !site.office?.openRuns(null).some(({ run }) => run.status.is === "running");
        waitingSinceMs = isWaiting ? (waitingSinceMs ?? stage.clock.nowMs) : null;
        // A start that waits for what does not come is given up after an hour.
        const isTimed = site.office?.jobs.all().some(({ status, verb }) => verb === "stop" && status.is === "running");
        if (!isTimed && waitingSinceMs !== null && stage.clock.nowMs - waitingSinceMs > 120_000)
          for (const one of stage.controllers) one.wallOffsetMs += 120_000;
        const waitsForPerson = site.office?.jobs
          .all()
          .some(({ status, options }) => isUnattendedRequest(options) && status.is === "paused");
        return !rack.isSafe || (phase !== "idle" && !waitsForPerson);
      },
      calm() {
        waitingSinceMs = null;
        for (const faulty of [site.devices.failing, site.devices.unanswered, site.world.hangsAtShutdown])
          faulty.clear();
        for (const host of rack.isSafe ? stage.hosts.values() : []) host.switchOn(8_000);
      },
    };
  }),
};
