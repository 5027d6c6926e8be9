/** What happens to a data volume while Postgres is down, and what a start makes of it. */
import { chance } from "../../../world/chance.ts";
import { removeFault } from "../../../world/faults.ts";
import { hasFault } from "./faults.ts";
import { harm, hostOf, postgresOf, type Scene } from "./scene.ts";
import type { Fault, World } from "./state.ts";
import { postgresNodes } from "./topology.ts";

const HOUR_MS = 3_600_000;
/** Before the cluster's first write. */
const NO_WRITES_MS = -48 * HOUR_MS;
/** Older snapshots were taken on the timeline before. */
const TIMELINE_HOURS = 12;
const WITHOUT_DATA = ["volume-unmounted", "volume-empty", "volume-foreign"];

export function damageVolume(world: World, node: string, { name, value }: Fault): void {
  const { postgres } = hostOf(world, node);
  if (postgres?.phase !== "off") return;
  world.store.mayFailOver = true;
  world.store.hasDamagedVolume = true;
  if (name === "volume-empty" || name === "volume-foreign")
    Object.assign(postgres, { asOfMs: NO_WRITES_MS, timeline: 1, wasLeader: true });
  if (value === null) return;
  const { seed } = world.setup;
  postgres.asOfMs = Math.max(NO_WRITES_MS, Math.min(postgres.asOfMs, -value * HOUR_MS));
  postgres.crashed = chance(seed, node, "snapshot") < 0.5;
  if (value <= TIMELINE_HOURS) return;
  const copies = postgresNodes(world);
  postgres.timeline = Math.max(1, postgres.timeline - 1);
  postgres.wasLeader = node === copies[Math.floor(chance(seed, "former leader") * copies.length)];
}

/** The first copy starts from what its volume shows; a later one follows the first. */
export function startFromVolume(scene: Scene, node: string): void {
  const { world } = scene;
  const { postgres } = hostOf(world, node);
  if (!postgres || !world.store.hasDamagedVolume) return;
  const copies = postgresNodes(world);
  const asOfMs = WITHOUT_DATA.some((name) => hasFault(world, node, name)) ? NO_WRITES_MS : postgres.asOfMs;
  const newer = copies.find((one) => postgresOf(world, one).asOfMs > asOfMs);
  if (newer !== undefined && copies.every((one) => hostOf(world, one).supervisor === "down"))
    harm(scene, "writes-lost", node, `${node} starts first without writes that the copy on ${newer} has`);
  postgres.asOfMs = asOfMs;
  for (const name of WITHOUT_DATA) removeFault(world, { node, name, value: null });
}
