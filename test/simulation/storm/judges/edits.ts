/** Lets a task give a stopped node another node's name, and judges that Muster neither starts it nor overlooks it as a second leader. */

import { AnyHosts } from "../../products/any-product.ts";
import type { StormSite } from "../storm-site.ts";

export class EditJudge {
  readonly #site: StormSite;
  /** By node: whether it has been down ever since the edit. */
  readonly #renamed = new Map<string, boolean>();

  constructor(site: StormSite) {
    this.#site = site;
    site.world.onCommand.add(({ node, kind, log }) => {
      if (node === null || kind !== "start" || !this.#renamed.get(node)) return;
      const { nats, witness } = site.stage;
      // A journal that has lost the task does not know of the change.
      const isKnown = nats.losses === 0 && witness.restoredMs === null;
      if (log !== null && isKnown && !this.#hasRun(node))
        site.fault(`unchecked: ${log} starts ${node}, to which a task has given another name`);
      this.#renamed.set(node, false);
    });
  }

  #findHosts(node: string): AnyHosts | undefined {
    const { world, definition } = this.#site.world.findCluster(node);
    return world instanceof AnyHosts && definition.identity ? world : undefined;
  }

  #hasRun = (node: string): boolean => this.#findHosts(node)?.world.hosts[node]?.wasStartedRenamed === true;

  rename(node: string): void {
    const hosts = this.#findHosts(node);
    if (!hosts || !this.#site.world.isStopped(node)) return;
    hosts.fault(`${node}:renamed`);
    this.#renamed.set(node, true);
  }

  repair(node: string): void {
    if (this.#renamed.delete(node)) this.#findHosts(node)?.fault(`${node}:renamed`, false);
  }

  repairByHand(screen: string): string | undefined {
    if (this.#renamed.size === 0 || !/another\s+name|writes\s+apart/.test(screen)) return undefined;
    for (const node of this.#renamed.keys()) this.repair(node);
    return "by hand: a node gets its own name again";
  }

  /** The status is green. */
  async judgeEnd(): Promise<void> {
    const { world } = this.#site;
    const isRival = (node: string): boolean => {
      const hosts = this.#findHosts(node);
      const { nodes, definition } = world.findCluster(node);
      const hasLeader = nodes.some((other) => other !== node && world.isRunning(other) && hosts?.leads(other));
      return Boolean(definition.writers) && hasLeader && world.isRunning(node) && this.#hasRun(node);
    };
    if ([...this.#renamed.keys()].some(isRival)) {
      // An alarm needs a hand-over's moment, and two heartbeats.
      await this.#site.pass(120_000);
      const { exit, screen } = await this.#site.read("status --check");
      const rivals = [...this.#renamed.keys()].filter(isRival);
      if (exit === 0 && rivals.length > 0)
        this.#site.fault(`two leaders: the status is green beside ${rivals}\n${screen}`);
    }
    for (const node of this.#renamed.keys()) this.repair(node);
  }
}
