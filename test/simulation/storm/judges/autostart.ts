/** In any history, autostart starts no cluster that a person has stopped. Its episode has a stricter judge. */

import type { StormSite } from "../storm-site.ts";
import { forgetLostOrders } from "./reused-ids.ts";

/** Autostart waits for the boot itself, and between its tries. */
const BACK_WITHIN_MS = 600_000;

export class StoppedClusterJudge {
  readonly #site: StormSite;
  readonly #ownRuns = new Set<string>();
  /** Nodes whose cluster a person has stopped, and that nobody has asked back. */
  readonly #stopped = new Set<string>();

  constructor(site: StormSite, noteActive: () => void) {
    const { stage, world } = site;
    this.#site = site;
    const stops = new Map<string, string[]>();
    const ofStops = new Set<string>();
    forgetLostOrders(stage, ofStops);
    stage.witness.onJobEvent.add((event, log) => "steps" in event && event.verb === "stop" && ofStops.add(log));
    stage.witness.onEvent.add((log, _n, event) => {
      if (event.type === "run-ended" && event.how === "done")
        for (const node of stops.get(log) ?? []) this.#stopped.add(node);
      if (event.type !== "run-created") return;
      const by = event.approval?.is;
      if (by === "autostart") this.#ownRuns.add(log);
      if (by === "autostart" || by === "armed") return;
      const nodes = event.plan.nodes.flatMap(({ node }) => (event.plan.without.includes(node) ? [] : node));
      if (event.plan.verb === "stop" && (!event.parentJob || ofStops.has(event.parentJob.id))) stops.set(log, nodes);
      else for (const node of nodes) this.#stopped.delete(node);
    });
    // A unit that starts at boot, or a person, has brought it back.
    world.onFall.add((node) => world.isRunning(node) && this.#stopped.delete(node));
    world.onCommand.add(({ node, kind, log }) => {
      if (!this.#ownRuns.has(log ?? "")) return;
      noteActive();
      if (kind === "start" && this.#stopped.has(node ?? ""))
        site.fault(`unwanted: autostart started ${node}, although a person has stopped its cluster`);
    });
  }

  /** Lets autostart do what it is about to. */
  async judgeRest(): Promise<void> {
    const site = this.#site;
    const isWaiting = () =>
      site.world.clusters.some(({ name }) => {
        const decision = site.office?.autostart.describe(name);
        return decision?.state === "waiting" && !decision.waitsForPerson && !decision.isStuck;
      });
    await site.passUntil(() => !isWaiting() && !site.isMoving(), BACK_WITHIN_MS);
  }
}
