/**
 * A simulated SingleStore cluster with a virtual clock, and the vendor's way to stop and start it.
 */
import { beginWorld } from "../../../../../../controller/rehearsal/simulator/products/singlestore/world/begin.ts";
import { faults } from "../../../../../../controller/rehearsal/simulator/products/singlestore/world/faults.ts";
import type { OwnEffect } from "../../../../../../controller/rehearsal/simulator/products/singlestore/world/scene.ts";
import type { SqlAnswer } from "../../../../../../controller/rehearsal/simulator/products/singlestore/world/sql/answer.ts";
import type {
  NodeSetup,
  Setup,
  World,
} from "../../../../../../controller/rehearsal/simulator/products/singlestore/world/state.ts";
import { step } from "../../../../../../controller/rehearsal/simulator/products/singlestore/world/step.ts";
import {
  summarize,
  type WorldSummary,
} from "../../../../../../controller/rehearsal/simulator/products/singlestore/world/summary.ts";
import { type Told, textOf, VirtualModel } from "../../virtual-model.ts";

const node = (role: NodeSetup["role"], digit: string, host: string, last: number, port = 3306): NodeSetup => ({
  role,
  id: digit.repeat(40),
  config: `/var/lib/memsql/${role}-${digit}/memsql.cnf`,
  host,
  address: `127.9.9.${last}`,
  port,
});

/** Two aggregators and two pairs of leaves; l3 and l4 share a host. */
const standardSetup: Setup = {
  cluster: "dwh",
  seed: 1,
  nodes: {
    m1: node("master-aggregator", "A", "m1", 11),
    c1: node("child-aggregator", "B", "c1", 12),
    l1: node("leaf", "1", "l1", 13),
    l2: node("leaf", "2", "l2", 14),
    l3: node("leaf", "3", "l3", 15, 3306),
    l4: node("leaf", "4", "l3", 15, 3307),
  },
  start: "up",
  redundancy: 2,
  fanout: "paired",
  replicaShownAs: "replica",
  databases: { sales: 8, hr: 4 },
  snapshotted: true,
  pendingShownAs: "Recovering",
  password: "",
  epochMs: Date.UTC(2026, 10, 21, 20, 0, 0),
};

export const LEAVES = ["l1", "l2", "l3", "l4"];

export class VirtualWorld extends VirtualModel<World, OwnEffect> {
  constructor(setup: Partial<Setup> = {}) {
    super({ faults, step }, beginWorld({ ...standardSetup, ...setup }));
  }

  /** Questions that commands asked. */
  get prompts(): string[] {
    return this.effects.flatMap((effect) => (effect.type === "prompted" ? [textOf(effect)] : []));
  }

  get logged(): string[] {
    return this.effects.flatMap((effect) => (effect.type === "logged" ? [`${effect.node} ${effect.line}`] : []));
  }

  see(name: string): WorldSummary["nodes"][string] {
    const seen = summarize(this.world).nodes[name];
    if (!seen) throw new Error(`no node ${name}`);
    return seen;
  }

  get databases() {
    return summarize(this.world).databases;
  }

  /** `memsqlctl VERB` of one node, on its host, with --yes. */
  ctl(name: string, verb: string, ...more: string[]): Told {
    const { host = "", id = "" } = this.world.setup.nodes[name] ?? {};
    return this.run(host, "memsqlctl", verb, "--memsql-id", id, "--yes", ...more);
  }

  sql(name: string, text: string): SqlAnswer {
    this.run(name, "sql-port", text);
    const answered = this.effects.findLast((effect) => effect.type === "answered");
    if (!answered) throw new Error(`no answer to ${text}`);
    return answered.answer;
  }

  rows(name: string, text: string) {
    const answer = this.sql(name, text);
    if (answer.kind !== "rows") throw new Error(JSON.stringify(answer));
    return answer.rows;
  }

  stop(...names: string[]): void {
    for (const name of names) this.ctl(name, "stop-node");
  }

  start(...names: string[]): void {
    for (const name of names) this.ctl(name, "start-node");
  }

  recovered(...names: string[]): void {
    this.until(() => names.every((name) => this.see(name).recovered), `${names.join(", ")} have recovered`);
  }

  /** The vendor's order, with a wait at each gate. */
  stopAll(): void {
    this.stop("m1", "c1", ...LEAVES);
  }

  startAll(): void {
    this.start(...LEAVES);
    this.recovered(...LEAVES);
    this.start("c1", "m1");
  }

  healthy(): void {
    this.until(() => Object.values(this.databases).every((state) => state === "healthy"), "every database is healthy");
  }

  died(name: string): void {
    const { run = 0 } = this.world.nodes[name] ?? {};
    this.step({ type: "died", node: name, service: "memsqld", run });
  }
}
