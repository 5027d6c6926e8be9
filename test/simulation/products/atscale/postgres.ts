/**
 * Postgres in a simulated AtScale cluster: which copy leads, which writes each one has, and what Patroni does about it.
 */
import type { Yield } from "../../../../shared/state/observation.ts";
import type { AnyWorld } from "../any-world.ts";
import { seen, unknown } from "../look-yields.ts";
import type { AtscaleNode } from "./node.ts";
import { SYSTEM_ID } from "./shown.ts";

const ELECTION_MS = 2_000;
const STALE_ELECTION_MS = 20_000;
/** Patroni's ttl, after which a dead leader's key expires. */
const TTL_MS = 15_000;
/** The definition's limit for the listing, which never answers without its store. Shortened like other times if only the node is down. */
const GIVEN_UP_MS = 15_000;
const SHORTENED = 10;
/** A row in the listing for a copy that Patroni does not start. */
const STOPPED = { role: "replica", state: "stopped", timeline: null, lagMb: "unknown" };

export const FIRST_TIMELINE = 3;

export interface PostgresOptions {
  readonly leader: string;
  readonly up: boolean;
  /** It led after `leader`, and only it has the last rows; then power was lost. */
  readonly overtakenBy: string | null;
}

export class Postgres {
  leader: string | null;
  readonly #world: AnyWorld<AtscaleNode>;
  #lastLeader: string;
  /** How the last leader ended: whoever stopped it is responsible for the failover, and nobody is for a power loss. */
  #wentBy: "a stop" | "a power loss" | "a damaged disk" = "a stop";
  #timeline = FIRST_TIMELINE;

  constructor(world: AnyWorld<AtscaleNode>, { leader, up, overtakenBy }: PostgresOptions) {
    this.#world = world;
    this.leader = up ? leader : null;
    this.#lastLeader = leader;
    if (overtakenBy !== null) this.#overtaken(leader, overtakenBy);
  }

  #overtaken(leader: string, by: string): void {
    this.#timeline += 1;
    this.#lastLeader = by;
    this.#wentBy = "a power loss";
    Object.assign(this.#world.node(leader), { crashed: true, asOfMs: -60_000 });
    Object.assign(this.#world.node(by), { crashed: true, asOfMs: -500, led: true, timeline: this.#timeline });
  }

  /** Patroni starts each copy as a standby first. */
  start(node: AtscaleNode): void {
    if (node.role === "engine" && !this.inMaintenance())
      Object.assign(node, { postgres: true, led: false, crashed: false });
    this.elect();
  }

  went(node: AtscaleNode, by: "a stop" | "a power loss"): void {
    if (this.leader !== node.name) return;
    this.leader = null;
    this.#wentBy = by;
    this.elect(by === "a stop" ? 0 : TTL_MS);
  }

  /** The last leader may have lost its data, so the newest copy may lead in its place. */
  allowFailover(): void {
    this.#wentBy = "a damaged disk";
  }

  /** Another copy takes over from a leader that runs. */
  switchOver(): void {
    const heir = this.#copies().find((one) => one.name !== this.leader);
    if (!heir || this.leader === null) return;
    this.#world.disturb();
    this.#lead(heir.name);
  }

  /** Applies to the whole cluster, whatever node was named. Storms never use it; maintenance.test.ts does. */
  inMaintenance = (): boolean => this.#world.all().some((one) => one.faults.has("maintenance-mode"));

  /** Ending maintenance mode handles what it left running; Patroni starts what it left stopped. */
  endMaintenance(): void {
    if (this.inMaintenance()) return;
    for (const node of this.#world.all()) {
      if (node.phase === "down") Object.assign(node, { lingers: false, postgres: false });
      if (node.phase === "up" && node.role === "engine" && node.warm && !node.postgres)
        Object.assign(node, { postgres: true, led: false, crashed: false });
    }
    this.elect();
  }

  /** An up-to-date copy leads soon; a stale one only after waiting for the others, and then writes are lost. */
  elect(afterMs = 0): void {
    if (this.leader !== null || !this.#hasQuorum() || this.inMaintenance()) return;
    const [best] = this.#copies().toSorted((a, b) => b.asOfMs - a.asOfMs);
    if (!best) return;
    const engines = this.#world.all().filter((one) => one.role === "engine");
    const stale = best.asOfMs < Math.max(...engines.map((one) => one.asOfMs));
    this.#world.clock.after(afterMs + (stale ? STALE_ELECTION_MS : ELECTION_MS), () => {
      if (this.leader !== null || !this.#hasQuorum() || this.inMaintenance()) return;
      // It has stopped meanwhile, or there is a better one.
      const copies = this.#copies();
      if (!copies.includes(best) || copies.some((one) => one.asOfMs > best.asOfMs)) return this.elect();
      if (stale) this.#world.blame(best, [["stale-copy-leads", `${best.name} leads with a stale copy`]]);
      else if (best.name !== this.#lastLeader && this.#wentBy === "a stop")
        this.#world.blame(best, [["failover", `${this.#lastLeader} went away and ${best.name} leads`]]);
      this.#lead(best.name);
    });
  }

  #lead(name: string): void {
    this.settleCopies();
    this.leader = name;
    this.#lastLeader = name;
    this.#timeline += 1;
    for (const one of this.#world.all()) if (one.postgres) one.led = one.name === name;
    this.settleCopies();
  }

  /** Running copies have the same writes as their leader. */
  settleCopies(): void {
    const leader = this.leader === null ? null : this.#world.node(this.leader);
    if (leader?.postgres)
      for (const one of this.#world.all())
        if (one.postgres) Object.assign(one, { asOfMs: this.#world.clock.nowMs, timeline: this.#timeline });
  }

  /** Hangs if its store is down: the agent's timeout ends it. */
  async listing(node: AtscaleNode): Promise<Yield> {
    if (node.role !== "engine") return unknown("this node has no Postgres");
    if (node.phase === "down" || node.faults.has("store-down") || !this.#hasQuorum()) {
      await this.#world.clock.sleep(node.faults.has("store-down") ? GIVEN_UP_MS : GIVEN_UP_MS / SHORTENED);
      return unknown("no answer within 15000 ms, killed");
    }
    const members = this.#copies().map((one) => {
      const leads = one.name === this.leader;
      const state = leads || this.leader !== null ? "running" : "starting";
      const about = { member: one.name, host: `${one.name}:10520`, timeline: this.#timeline, lagMb: leads ? null : 0 };
      return { ...about, role: leads ? "leader" : "replica", state };
    });
    const paused = this.inMaintenance();
    const idle = this.#world.all().filter((one) => one.role === "engine" && one.phase === "up" && !one.postgres);
    const stopped = paused ? idle.map(({ name: member }) => ({ ...STOPPED, member, host: member })) : [];
    return seen({ cluster: "bi", systemId: SYSTEM_ID, paused, members: [...members, ...stopped] });
  }

  #copies = (): AtscaleNode[] => this.#world.all().filter((one) => one.postgres && one.phase === "up");

  /** Two voters are necessary and sufficient (controller/simulator/products/atscale/world/quorum.ts). */
  #hasQuorum(): boolean {
    const voters = this.#world.all().filter((one) => one.role !== "query-engine");
    return voters.filter((one) => one.phase === "up" && !one.faults.has("store-down")).length >= 2;
  }
}
