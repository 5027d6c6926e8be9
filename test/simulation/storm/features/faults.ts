/** Faults of the power, the products, the network, the disks and the controllers. */

import { CALM, clear, drawWeather, ROUGH } from "../../blows.ts";
import type { Dice } from "../../kernel/dice.ts";
import { OcientHosts } from "../../products/ocient.ts";
import { type Action, type ActiveFeature, type Feature, withoutSetup } from "../feature.ts";
import type { StormSite } from "../storm-site.ts";

export function listPowerLosses(site: StormSite, noteActive: () => void): Record<string, Action> {
  const { stage, world } = site;
  const cut = async (dice: Dice, hosts: readonly string[]): Promise<void> => {
    site.say(`${hosts.length > 1 ? "every host" : hosts} loses power`);
    noteActive();
    site.calmSinceMs = Number.POSITIVE_INFINITY;
    for (const host of hosts) {
      stage.hosts.get(host)?.losePower(dice.between(5_000, 40_000));
      world.takeWrite();
    }
    await site.pass(dice.below(60_000));
  };
  return {
    "a host loses power": (dice) => cut(dice, [world.findHost(dice.pick(world.listNodes()))]),
    "a blackout": (dice) => cut(dice, [...stage.hosts.keys()]),
  };
}

export const powerLosses: Feature = {
  chance: 0.4,
  disturbs: true,
  setUp: withoutSetup((site, noteActive, dice) => {
    const { world } = site.main;
    // Ocient's units usually start at boot.
    if (world instanceof OcientHosts && dice.chance(0.5))
      for (const { units } of Object.values(world.world.hosts))
        for (const unit of Object.values(units)) if (unit) unit.enabled = true;
    return { disturbances: listPowerLosses(site, noteActive) };
  }),
};

/** The blows of `blows.ts` whose names match. */
function listBlows(site: StormSite, noteActive: () => void, names: RegExp): ActiveFeature {
  const blows = Object.entries({ ...CALM, ...ROUGH }).filter(([name]) => names.test(name));
  const actions = blows.map(([name, blow]): [string, Action] => [
    name,
    (dice) => {
      site.say(name);
      noteActive();
      site.rough ||= name in ROUGH;
      site.calmSinceMs = Number.POSITIVE_INFINITY;
      if (/network|NATS|cut off/.test(name)) site.stage.network.weather = drawWeather(dice);
      return blow({ stage: site.stage, operator: site.operator, rough: site.rough, dice });
    },
  ]);
  return { disturbances: Object.fromEntries(actions), calm: () => clear(site.stage) };
}

const defineFaults = (names: RegExp, controllers: readonly number[] = [1]): Feature => ({
  chance: 0.35,
  disturbs: true,
  setUp(layout, dice) {
    layout.controllers = Math.max(layout.controllers, dice.pick(controllers));
    return (site, noteActive) => listBlows(site, noteActive, names);
  },
});

export const productFaults = defineFaults(/product fails|node dies/);
export const networkFaults = defineFaults(/network|cut off|NATS (is|has)|stranger/);
export const diskFaults = defineFaults(/disk|systemd|units of/);
export const controllerFaults = defineFaults(/controller|process|agent|clock jumps/, [1, 2, 2]);
