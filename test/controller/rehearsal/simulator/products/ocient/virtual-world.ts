/**
 * A simulated Ocient system with a virtual clock, and the vendor's way to stop and start it.
 */
import { beginWorld } from "../../../../../../controller/rehearsal/simulator/products/ocient/world/begin.ts";
import { faults } from "../../../../../../controller/rehearsal/simulator/products/ocient/world/faults.ts";
import {
  isReady,
  type LogEffect,
} from "../../../../../../controller/rehearsal/simulator/products/ocient/world/scene.ts";
import type {
  Role,
  Setup,
  World,
} from "../../../../../../controller/rehearsal/simulator/products/ocient/world/state.ts";
import { step } from "../../../../../../controller/rehearsal/simulator/products/ocient/world/step.ts";
import { type Told, VirtualModel } from "../../virtual-model.ts";

const node = (name: string, ...roles: Role[]) => ({ [name]: { roles, names: [name] } });

/** Three administrators, two of them also SQL nodes; one separate SQL node; three Foundation nodes; two Loaders. */
export const standardSetup: Setup = {
  cluster: "dw",
  seed: 1,
  nodes: {
    ...node("adm", "administrator"),
    ...node("sql1", "sql", "administrator"),
    ...node("sql2", "sql", "administrator"),
    ...node("sql3", "sql"),
    ...node("fnd1", "foundation"),
    ...node("fnd2", "foundation"),
    ...node("fnd3", "foundation"),
    ...node("ldr1", "loader"),
    ...node("ldr2", "loader"),
  },
  start: "up",
  epochMs: Date.UTC(2026, 10, 21, 20, 0, 0),
  units: { rolehostd: "rolehostd", lat: "lat" },
  ports: { sql: 4050, lat: 8080, stats: 9090 },
  parityWidth: 1,
  stopTimeoutMs: 1_800_000,
  lat: true,
};

export const KILL = ["kill", "-s", "SIGKILL", "rolehostd"] as const;

export class VirtualWorld extends VirtualModel<World, LogEffect> {
  constructor(setup: Partial<Setup> = {}) {
    super({ faults, step }, beginWorld({ ...standardSetup, ...setup }));
  }

  /** The node's rolehostd.log since the world began or the log was rotated. */
  log(node: string): string {
    const mine = this.effects.filter((effect) => "node" in effect && effect.node === node);
    const rotated = mine.findLastIndex(({ type }) => type === "rotated");
    return mine
      .slice(rotated + 1)
      .flatMap((effect) => (effect.type === "logged" ? [effect.text] : []))
      .join("");
  }

  systemctl(node: string, ...argv: string[]): Told {
    return this.run(node, "systemctl", ...argv);
  }

  /** The properties that `systemctl show` prints. */
  show(node: string, unit = "rolehostd"): Record<string, string> {
    const { out } = this.systemctl(node, "show", unit);
    return Object.fromEntries(
      out
        .trimEnd()
        .split("\n")
        .map((line) => line.split(/=(.*)/s).slice(0, 2)),
    );
  }

  /** As `state/sub result`. */
  state(node: string, unit = "rolehostd"): string {
    const { ActiveState, SubState, Result } = this.show(node, unit);
    return `${ActiveState}/${SubState} ${Result}`;
  }

  /** Runs pyocient on the node itself, pinned to the given host. */
  sql(node: string, statement: string, server = "sql1?force=true"): Told {
    const [host, query] = server.split("?");
    const url = `ocient://admin:secret@${host}:4050/system${query ? `?${query}` : ""}`;
    return this.run(node, "pyocient", url, statement);
  }
}

export const FOUNDATION = ["fnd1", "fnd2", "fnd3"];
export const LOADERS = ["ldr1", "ldr2"];
export const ADMINISTRATORS = ["adm", "sql1", "sql2"];

/** Stops the whole system as on the vendor's page. */
export function stopSystem(virtual: VirtualWorld): void {
  for (const node of LOADERS) virtual.systemctl(node, "stop", "lat");
  for (const node of [...LOADERS, ...FOUNDATION, "sql3", ...ADMINISTRATORS]) virtual.systemctl(node, ...KILL);
}

/** Starts it as on the vendor's page: group by group, each when the previous one is ready. */
export function startSystem(virtual: VirtualWorld): void {
  for (const group of [[...ADMINISTRATORS, "sql3"], FOUNDATION, LOADERS]) startReady(virtual, ...group);
  for (const node of LOADERS) virtual.systemctl(node, "start", "lat");
}

export function startReady(virtual: VirtualWorld, ...nodes: string[]): void {
  for (const node of nodes) virtual.systemctl(node, "start", "rolehostd");
  virtual.until(() => nodes.every((node) => isReady(virtual.world, node)), `${nodes} ready`);
}

/** Runs a quiesce to its end. */
export function quiesce(virtual: VirtualWorld, ...nodes: string[]): void {
  for (const node of nodes) virtual.systemctl(node, "stop", "rolehostd");
}
