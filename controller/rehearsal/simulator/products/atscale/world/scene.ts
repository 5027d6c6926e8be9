import { type Scene as AnyScene, hostOf } from "../../../world/scene.ts";
import type { Postgres, Service, World } from "./state.ts";

export { emit, endCall, harm, hostOf, say, schedule } from "../../../world/scene.ts";

export type Scene = AnyScene<World>;

export function postgresOf(world: World, node: string): Postgres {
  const { postgres } = hostOf(world, node);
  if (!postgres) throw new RangeError(`${node} has no Postgres`);
  return postgres;
}

/** The service, unless its host or the service itself has restarted since. */
export function currentService(
  world: World,
  due: { node: string; life: number; service: string; run?: number },
): Service | null {
  const host = hostOf(world, due.node);
  const service = host.services[due.service];
  if (!service || host.life !== due.life) return null;
  return due.run === undefined || due.run === service.run ? service : null;
}

export const isRunning = (world: World, node: string, service: string) =>
  hostOf(world, node).services[service]?.state === "RUNNING";

/** Every service RUNNING. */
export function isUp(world: World, node: string): boolean {
  const { supervisor, services } = hostOf(world, node);
  return supervisor === "up" && Object.values(services).every((service) => service.state === "RUNNING");
}

/** Returns what still runs of the product there, or null. */
export function aliveOn(world: World, node: string): string | null {
  const host = hostOf(world, node);
  if (host.job === "stopping") return "is still stopping";
  if (host.supervisor === "up") return "runs";
  if (host.postgres && (host.postgres.phase === "running" || host.postgres.phase === "lingering"))
    return "still has Postgres running";
  return host.leftover === null ? null : `still has a process of ${host.leftover}`;
}
