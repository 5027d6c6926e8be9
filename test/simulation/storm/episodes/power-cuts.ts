/** The mains fail up to four times, and nobody answers. The UPS must stop everything in time, and bring back what ran. */

import type { Rack } from "../../hosts/rack.ts";
import { PowerJudge } from "../../judge/power.ts";
import type { HostRecord } from "../../judge/power-causes.ts";
import type { Dice } from "../../kernel/dice.ts";
import { AnyHosts } from "../../products/any-product.ts";
import type { StormSite } from "../storm-site.ts";

const HEARD_WITHIN_MS = 30_000;
const MOMENT_MS = 10_000;
const TURN_MS = 4_000;

export class PowerEpisode {
  readonly #site: StormSite;
  readonly #rack: Rack;
  readonly #dice: Dice;
  readonly #judge: PowerJudge;

  constructor(site: StormSite, rack: Rack, dice: Dice) {
    const clusters = site.world.clusters.map(({ name }) => ({
      name,
      needs: name === site.main.name ? site.needs : [],
    }));
    this.#site = site;
    this.#rack = rack;
    this.#dice = dice;
    this.#judge = new PowerJudge(recordHosts(site), clusters);
    this.#judge.causes.unswitchable = site.devices.failing;
  }

  /** `hasTime`: the battery lasts long enough for a stop. */
  async play(hasTime: boolean): Promise<void> {
    const [site, rack, dice, judge] = [this.#site, this.#rack, this.#dice, this.#judge];
    const { name } = site.main;
    let cuts = 0;
    judge.isTooSlow = (cluster) => !hasTime && (site.stage.scene.isRealTime === true || this.#isCutShort(cluster));
    rack.onLogout = () => judge.judgeLogout();
    rack.onCut = () => judge.judgeCut(hasTime && cuts === 1);
    if (dice.chance(0.3) && !site.main.nodes.some(site.world.startsAtBoot) && (await site.begin(`stop ${name}`))) {
      await site.settle();
      judge.idle.add(name);
    }
    await site.passUntil(() => rack.isFull, 60_000);
    for (let left = dice.pick([1, 1, 2, 4]); left > 0 && !site.hasFailed; left -= 1) {
      cuts += 1;
      judge.hasPowerFailed = true;
      if (dice.chance(0.15)) rack.forceShutdown();
      await this.#setMains(false);
      await this.#setMains(true);
    }
    rack.answers = true;
    await site.passUntil(() => rack.isSafe && !judge.isInOutage, 70_000);
    await site.passUntil(() => rack.isSafe, 900_000);
    for (const feature of site.weather) await feature.calm?.();
    site.world.clearFaults();
    await site.settle();
    // Autostart may go on where the UPS has given up, once it has heard of the hosts that have just booted.
    await site.pass(Math.max(0, site.world.bootedMs + HEARD_WITHIN_MS - site.stage.clock.nowMs));
    for (const feature of site.features) await feature.judgeRest?.();
    if (!site.hasFailed) judge.judgeEnd();
    rack.onLogout = rack.onCut = () => undefined;
  }

  /** Its stop still sends commands, and the battery is about to end. */
  #isCutShort(cluster: string): boolean {
    const { clock, witness } = this.#site.stage;
    const last = witness.starts.findLast(({ id }) => id.startsWith(`${cluster}.`));
    return last !== undefined && clock.nowMs - last.atMs < MOMENT_MS && this.#rack.leftMs < MOMENT_MS;
  }

  /** For a moment, until Muster is half-way, or for longer than the battery lasts. */
  async #setMains(hasMains: boolean): Promise<void> {
    const [site, dice] = [this.#site, this.#dice];
    const { clock, witness } = site.stage;
    site.say(hasMains ? "the mains are back" : "the mains fail");
    this.#rack.hasMains = hasMains;
    const endMs = clock.nowMs + dice.pick([dice.between(1_000, 12_000), 90_000, hasMains ? 40_000 : 200_000]);
    const moment = witness.starts.length + (dice.chance(0.4) ? dice.between(1, 10) : 1_000);
    const isOver = (): boolean => clock.nowMs >= endMs || witness.starts.length >= moment;
    while (!(await clock.until(isOver, TURN_MS)))
      if (site.weather.length > 1 && !this.#rack.isDark && dice.chance(0.1)) await this.#strike();
  }

  async #strike(): Promise<void> {
    const [site, rack, dice, judge] = [this.#site, this.#rack, this.#dice, this.#judge];
    const { world, devices, stage } = site;
    const node = dice.pick(world.listNodes());
    const host = world.findHost(node);
    const own: Record<string, () => unknown> = {
      "upsd goes or comes": () => Object.assign(rack, { answers: !rack.answers }),
      [`the BMC of ${host} fails`]: () => dice.pick([devices.failing, devices.unanswered]).add(host),
      [`${host} will hang at shutdown`]: () => world.hangsAtShutdown.add(host),
      [`${node} is stuck`]: () => {
        world.setFault(node, dice.pick(["command-fails", "never-reaches"]), true);
        judge.causes.noteStuck(node);
      },
      [`${host} crashes`]: () => {
        judge.noteCrash(host);
        stage.hosts.get(host)?.losePower(dice.between(5_000, 120_000));
      },
    };
    judge.isCalm = false;
    site.calmSinceMs = Number.POSITIVE_INFINITY;
    if (dice.chance(0.5) && (await site.strike(dice))) return;
    const [name, strike] = dice.pick(Object.entries(own));
    site.say(name);
    strike();
  }
}

function recordHosts({ stage, world }: StormSite): HostRecord {
  const record: HostRecord = {
    stage,
    onCommand: () => undefined,
    onOwnStart: () => undefined,
    findClusterOf: (node) => world.findCluster(node).name,
    countWrites(node) {
      const model = world.findCluster(node).world;
      return model instanceof AnyHosts ? (model.world.hosts[node]?.writes ?? 0) : 0;
    },
    isStuck: (node) => world.hasStormFault(node, "never-reaches"),
    nodesOn: world.listNodesOn,
    isUp: (node) => world.isUp(node),
    isStopped: (node) => world.isStopped(node),
  };
  world.onCommand.add(({ host, kind, node, action }) => {
    if (node === null || kind !== "other") record.onCommand(host, kind, node, action);
  });
  world.onBoot.add((node) => world.startsAtBoot(node) && record.onOwnStart(node));
  return record;
}
