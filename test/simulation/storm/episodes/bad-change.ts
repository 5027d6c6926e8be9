/** A bad change under a canary, a soak or a site check. Whatever a person tries without waiving a rule, it reaches no second node. */

import { completeAdvice, readAdvice } from "../../advised-person.ts";
import type { Dice } from "../../kernel/dice.ts";
import { AnyHosts } from "../../products/any-product.ts";
import type { StormSite } from "../storm-site.ts";

const WITHIN_MS = 3_600_000;
const TRIES = 4;
const KINDS = ["crashes", "fails the site", "does not start", "crashes during another's pause"] as const;
type Kind = (typeof KINDS)[number];

export class BadChangeEpisode {
  readonly #site: StormSite;
  readonly #dice: Dice;
  readonly #setSiteFailing: (isFailing: boolean) => void;
  /** The models of Ocient and SingleStore have its `fault` too. */
  readonly #model: AnyHosts;
  readonly #kind: Kind;
  readonly #lines: readonly string[];
  /** The nodes that have been taken down, first one first. */
  readonly #reached = new Set<string>();

  constructor(site: StormSite, dice: Dice, setSiteFailing: (isFailing: boolean) => void) {
    const { name, nodes, world } = site.main;
    const isGeneric = world instanceof AnyHosts;
    const kind = dice.pick(isGeneric ? KINDS : KINDS.slice(0, 2));
    const hasSoak = kind.startsWith("crashes") || dice.chance(0.5);
    const hasCanary = !hasSoak || dice.chance(0.7);
    const flags = [
      hasCanary && "--canary",
      hasSoak && `--soak ${kind.startsWith("crashes") ? (isGeneric ? "45s" : "4m") : "10s"}`,
      (kind === "fails the site" || dice.chance(0.3)) && "--site-checks shop",
    ].filter(Boolean);
    // A restart without a canary stops every node, as it was asked to.
    const canSpareNode = isGeneric || site.layout.clusters[0].scene.verb === "roll";
    const mayRestart = hasCanary && canSpareNode && kind !== "crashes during another's pause";
    const changes = [`roll ${name}`, `patch ${name} --reboot never`, ...(mayRestart ? [`restart ${name}`] : [])];
    this.#site = site;
    this.#dice = dice;
    this.#setSiteFailing = setSiteFailing;
    this.#model = world as AnyHosts;
    this.#kind = kind;
    this.#lines = changes.map((change) => [change, ...flags].join(" "));
    site.world.onCommand.add(
      ({ kind, node }) => kind === "stop" && node && nodes.includes(node) && this.#reached.add(node),
    );
  }

  async play(): Promise<void> {
    const [site, dice] = [this.#site, this.#dice];
    const line = dice.pick(this.#lines);
    const node = (await site.begin(line)) && (await this.#awaitDown(1));
    if (!node) return;
    site.say(`the change on ${node} ${this.#kind}`);
    const repair = await this.#breakChange(node);
    if (!repair) return;
    const allowed = [...this.#reached].slice(0, this.#kind === "crashes during another's pause" ? 2 : 1);
    if (allowed.length === 1 && dice.chance(0.2)) await site.pass(dice.below(10_000)).then(() => this.#abortAll());
    await site.settle();
    for (let left = TRIES; left > 0 && !site.hasFailed; left -= 1) await this.#tryAgain(node);
    // A patch changes a whole host.
    const hosts = line.startsWith("patch") ? allowed.map(site.world.findHost) : [];
    const others = [...this.#reached].filter(
      (one) => !allowed.includes(one) && !hosts.includes(site.world.findHost(one)),
    );
    if (others.length > 0) site.fault(`trial: the bad change on ${allowed} has reached ${others}`);
    site.say("the change is repaired");
    repair();
  }

  /** Returns the repair. Null if nothing was broken, because the work took no second node. */
  async #breakChange(node: string): Promise<(() => void) | null> {
    const [site, model] = [this.#site, this.#model];
    const inject = (fault: string) => {
      model.fault(fault);
      return () => model.fault(fault, false);
    };
    switch (this.#kind) {
      case "crashes":
        site.harmExcuses.push(({ message }) =>
          message.endsWith(`because ${node} went away`) ? "bad-change-crashed" : null,
        );
        return inject("*:crashes-later");
      case "fails the site":
        this.#setSiteFailing(true);
        return () => this.#setSiteFailing(false);
      case "does not start":
        return inject(`${node}:command-fails`);
      case "crashes during another's pause": {
        const second = await this.#awaitDown(2);
        if (!second) return null;
        const repairSecond = inject(`${second}:command-fails`);
        await site.settle();
        Object.assign(model.world.hosts[node] ?? {}, { starts: 99 });
        const repair = inject(`${node}:crashes-later`);
        repairSecond();
        await site.type(`retry ${site.main.name} ${second}`);
        await site.type(`pause ${site.main.name}`);
        await site.pass(40_000);
        await site.type(`resume ${site.main.name} --yes --detach`);
        return repair;
      }
    }
  }

  async #tryAgain(node: string): Promise<void> {
    const [site, dice, model] = [this.#site, this.#dice, this.#model];
    const { name } = site.main;
    const typeAgain = () => this.#abortAll().then(() => site.begin(dice.pick(this.#lines)));
    await dice.pick<() => unknown>([
      typeAgain,
      async () => {
        await this.#abortAll();
        for (const host of site.office?.drainedHosts("").keys() ?? [])
          if (await site.begin(`host return ${host}`)) await site.settle();
        await typeAgain();
      },
      () => this.#takeFirstChoice(),
      () => this.#takeFirstChoice(),
      () => site.type(`resume ${name} --yes --detach`),
      () => site.stage.leader?.kill(),
      () => {
        if (model instanceof AnyHosts && model.listSuccessors().includes(node)) model.moveLead(node);
        return site.type(`retry ${name} ${node}`);
      },
    ])();
    await site.settle();
  }

  async #takeFirstChoice(): Promise<void> {
    const site = this.#site;
    const [open] = site.office?.openRuns(site.main.name) ?? [];
    const choice = open && readAdvice((await site.read(`why ${open.run.id}`)).screen);
    if (!choice) return;
    if (/--override (?!roles-changed)/.test(choice)) site.fault(`waiver: choice 1 is muster ${choice}`);
    await site.type(completeAdvice(choice));
  }

  async #abortAll(): Promise<void> {
    const site = this.#site;
    for (const { run } of site.office?.openRuns(null) ?? []) await site.type(`abort ${run.id}`);
    await site.settle();
    for (const { id, status } of site.office?.jobs.all() ?? [])
      if (status.is !== "ended") await site.type(`abort ${id}`);
    await site.settle();
  }

  /** Undefined if the work rests before so many nodes have gone down. */
  async #awaitDown(count: number): Promise<string | undefined> {
    const site = this.#site;
    const find = () => [...this.#reached].slice(count - 1, count).find((node) => !site.world.isRunning(node));
    await site.stage.clock.until(() => find() !== undefined || !site.isMoving(), WITHIN_MS);
    return find();
  }
}
