/**
 * A simulated AtScale cluster with a virtual clock, and the vendor's way to stop and start it.
 */
import { beginWorld } from "../../../../../../controller/rehearsal/simulator/products/atscale/world/begin.ts";
import { faults } from "../../../../../../controller/rehearsal/simulator/products/atscale/world/faults.ts";
import type { Setup, World } from "../../../../../../controller/rehearsal/simulator/products/atscale/world/state.ts";
import { step } from "../../../../../../controller/rehearsal/simulator/products/atscale/world/step.ts";
import { VirtualModel } from "../../virtual-model.ts";

export const standardSetup: Setup = {
  cluster: "bi",
  seed: 1,
  nodes: {
    c1: { roles: ["coordinator"], member: "c1" },
    e1: { roles: ["engine"], member: "e1" },
    e2: { roles: ["engine"], member: "e2" },
    q1: { roles: ["query-engine"], member: "q1" },
    q2: { roles: ["query-engine"], member: "q2" },
  },
  leader: "e1",
  start: "up",
  layout: "stock",
  columns: "old",
  replicaState: "running",
  epochMs: Date.UTC(2026, 10, 21, 20, 0, 0),
};

export class VirtualWorld extends VirtualModel<World> {
  constructor(setup: Partial<Setup> = {}) {
    super({ faults, step }, beginWorld({ ...standardSetup, ...setup }));
  }
}

/** Stops and waits as the vendor says: the command, then until nothing is left. */
export function stopWholly(virtual: VirtualWorld, ...nodes: string[]): void {
  for (const node of nodes) {
    virtual.run(node, "atscale_stop");
    virtual.until(() => {
      const phase = virtual.world.hosts[node]?.postgres?.phase;
      return phase !== "lingering" && phase !== "running" && virtual.world.hosts[node]?.leftover === null;
    }, `${node} is wholly stopped`);
  }
}

/** Starts and waits for two minutes, as the vendor says. */
export function startWholly(virtual: VirtualWorld, ...nodes: string[]): void {
  for (const node of nodes) {
    virtual.run(node, "atscale_start");
    virtual.pass(120_000);
  }
}
