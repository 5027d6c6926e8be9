/** How rolehostd shuts down: what its quiesce waits for, and what ends it. */
import { between } from "../../../world/chance.ts";
import { hasFault } from "./faults.ts";
import { judgeLoaderEnd } from "./judge.ts";
import { isLoading } from "./lat.ts";
import { log } from "./log.ts";
import { hasRole, hostOf, isQuiescing, type Scene, schedule } from "./scene.ts";
import type { DueOf, World } from "./state.ts";
import { QUIESCE_MS } from "./timings.ts";
import { CLEAN, endUnit, enter, TIMED_OUT } from "./units.ts";

/** SIGTERM arrives. */
export function beginQuiesce(scene: Scene, node: string): void {
  const { world } = scene;
  const { rolehostd } = hostOf(world, node).units;
  const { run } = rolehostd;
  enter(world, rolehostd, "stopping");
  rolehostd.stopWanted = true;
  log(scene, node, ["host", "quiesce requested"]);
  schedule(scene, between(world.setup.seed, QUIESCE_MS, node, "quiesce", run), { kind: "may-quiesce", node, run });
  if (hasFault(world, node, "timeout-infinity")) return;
  schedule(scene, world.setup.stopTimeoutMs, { kind: "stop-times-out", node, unit: "rolehostd", run });
}

export function mayQuiesce(scene: Scene, { node, run }: DueOf<"may-quiesce">): void {
  if (hostOf(scene.world, node).units.rolehostd.run !== run) return;
  hostOf(scene.world, node).quiesced = true;
}

/** Ends every quiesce that nothing blocks any more. Called after each event, as any may have ended what blocked one. */
export function considerQuiesces(scene: Scene): void {
  const { world } = scene;
  const free = Object.keys(world.hosts).find(
    (node) => isQuiescing(world, node) && hostOf(world, node).quiesced && holdsOf(world, node).length === 0,
  );
  if (free === undefined) return;
  judgeLoaderEnd(scene, free);
  log(scene, free, ["host", "quiesce finished"]);
  endUnit(scene, free, "rolehostd", CLEAN);
  considerQuiesces(scene);
}

/** What a quiesce of the node waits for. Two at once wait for each other: "the quiesce process can freeze". */
export function holdsOf(world: World, node: string): string[] {
  const queries = world.queries.filter(({ nodes }) => nodes.includes(node)).map(({ id }) => `query ${id}`);
  const others = Object.keys(world.hosts).filter((other) => other !== node && isQuiescing(world, other));
  return [
    ...queries,
    ...(isLoading(world, node) ? ["loading"] : []),
    ...(hasRole(world, node, "foundation") && hasFault(world, node, "rebuild-running") ? ["a rebuild"] : []),
    ...(hasFault(world, node, "quiesce-times-out") ? ["itself"] : []),
    ...others.map((other) => `the quiesce of ${other}`),
  ];
}

/** TimeoutStopSec has passed: systemd sends SIGKILL. */
export function stopTimesOut(scene: Scene, { node, unit, run }: DueOf<"stop-times-out">): void {
  const one = hostOf(scene.world, node).units[unit];
  if (one?.run !== run || one.state !== "stopping") return;
  judgeLoaderEnd(scene, node);
  endUnit(scene, node, unit, TIMED_OUT);
}
