/** Faults of the power, the products, the network, the disks and the controllers. */

import { CALM, clear, drawWeather, ROUGH } from "../../blows.ts";
import type { Dice } from "../../kernel/dice.ts";
import { OcientHosts } from "../../products/ocient.ts";
import { armRecoveryFaults } from "../../recovery-faults.ts";
import { playTwoLeaders } from "../episodes/two-leaders.ts";
import { damageVolumes } from "../episodes/volumes.ts";
import { type Action, type ActiveFeature, type Feature, withoutSetup } from "../feature.ts";
import { RivalJudge } from "../judges/rivals.ts";
import type { StormSite } from "../storm-site.ts";

/** Longer than an agent is frozen, plus its next heartbeat. */
const ALARM_WITHIN_MS = 180_000;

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
    "all hosts lose power": (dice) => cut(dice, [...stage.hosts.keys()]),
    async "a blackout"(dice) {
      noteActive();
      await blackOut(site, dice);
    },
  };
}

/** The controllers and NATS go too. Hosts die one after the other, so their copies differ, and boot in any order. */
export async function blackOut(site: StormSite, dice: Dice, meanwhile?: () => unknown): Promise<void> {
  const { stage, world } = site;
  const { controllers, nats } = stage;
  site.say("a blackout");
  site.calmSinceMs = Number.POSITIVE_INFINITY;
  for (const one of controllers) one.stop();
  nats.available = false;
  const ranked = [...stage.hosts.values()].map((host) => ({ host, rank: dice.below(1_000) }));
  for (const { host } of ranked.toSorted((a, b) => a.rank - b.rank)) {
    host.switchOff();
    world.takeWrite();
  }
  meanwhile?.();
  for (const { host } of ranked) host.switchOn(dice.chance(0.05) ? 240_000 : dice.between(3_000, 60_000));
  await site.pass(dice.pick([dice.below(60_000), 65_000]));
  clear(stage);
  for (const one of controllers) one.start();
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
    const { disturbances } = listBlows(site, noteActive, /loses power at a call/);
    return { disturbances: { ...listPowerLosses(site, noteActive), ...disturbances }, calm: () => clear(site.stage) };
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
      site.calmSinceMs = Number.POSITIVE_INFINITY;
      if (name.includes("tail") && dice.chance(0.5))
        armRecoveryFaults({ stage: site.stage, operator: site.operator, dice }, true);
      if (/network parts|NATS|cut off/.test(name)) site.stage.network.weather = drawWeather(dice);
      return blow({ stage: site.stage, operator: site.operator, dice });
    },
  ]);
  return { disturbances: Object.fromEntries(actions), calm: () => clear(site.stage) };
}

const WEATHER = { chance: 0.4, disturbs: true, isWeather: true } as const;

export const productFaults: Feature = {
  ...WEATHER,
  // Only the generic model can have two leaders.
  hasEpisode: ({ definition }) => Boolean(definition.writers && definition.probes.simulated),
  setUp: withoutSetup((site, noteActive) => {
    const judge = new RivalJudge(site);
    return {
      ...listBlows(site, noteActive, /product fails|node dies/),
      episode: (dice) => playTwoLeaders(site, dice, judge, blackOut),
      beforeTyping: (line) => judge.noteTyped(line),
      judgeEnd: () => judge.judgeEnd(),
    };
  }),
};

export const networkFaults: Feature = {
  ...WEATHER,
  setUp: withoutSetup((site, noteActive) => ({
    ...listBlows(site, noteActive, /network|cut off|NATS|stranger|socket/),
    async calm() {
      clear(site.stage);
      if (site.stage.nats.losses > 0) await applyLostFiles(site);
    },
    async workByHand(screen) {
      if (site.stage.nats.losses === 0 || !screen.includes("the journal has no file of it")) return undefined;
      await applyLostFiles(site);
      return "by hand: the cluster file is corrected";
    },
  })),
};

/** NATS may lose the files before a controller without a copy takes over. People learn that from the alarm. */
async function applyLostFiles(site: StormSite): Promise<void> {
  const { stage, world } = site;
  await stage.someoneLeads();
  const isLost = (name: string): boolean => !site.office?.clusters().some(({ cluster }) => cluster.name === name);
  const lost = world.clusters.filter(({ name }) => isLost(name));
  for (const { name } of lost) {
    const isKnown = [...stage.hosts.values()].some(({ nodes }) =>
      [...nodes.values()].some(({ cluster }) => cluster === name),
    );
    const isReported = (): boolean =>
      site.readAlarms().some((one) => one.reason === "cluster-missing" && one.cluster === name);
    if (isKnown && !(await site.passUntil(() => isReported() || !isLost(name), ALARM_WITHIN_MS)))
      site.fault(`silence: the file of ${name} is lost, and nobody is told`);
    stage.witness.excuse("file-applied-again", { node: name, run: null, cause: "the leader has no file of it" });
  }
  if (lost.length > 0) await site.applyFiles();
}

export const diskFaults: Feature = {
  ...WEATHER,
  hasEpisode: ({ name }) => name === "atscale",
  setUp: withoutSetup((site, noteActive) => ({
    ...listBlows(site, noteActive, /disk|systemd|units of/),
    episode: (dice) => damageVolumes(site, dice, noteActive),
  })),
};

export const controllerFaults: Feature = {
  ...WEATHER,
  setUp(layout, dice) {
    layout.controllers = dice.pick([1, 2, 2, 3]);
    return (site, noteActive) => {
      const blows = listBlows(site, noteActive, /controller|process|agent|clock jumps/);
      const strikeRecovery: Action = (draw) => {
        armRecoveryFaults({ stage: site.stage, operator: site.operator, dice: draw }, false);
        return blows.disturbances?.["a controller is killed"]?.(draw);
      };
      return { ...blows, disturbances: { ...blows.disturbances, "faults strike during a recovery": strikeRecovery } };
    };
  },
};
