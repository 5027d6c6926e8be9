/** A stop with a deadline is sent in time, whatever else was going on. */

import type { StormSite } from "../storm-site.ts";

/** Call it when the time begins to run, and the function that it returns when the time is up. Only a calm site is judged. */
export function watchDeadline(site: StormSite, end: string): () => void {
  const { world, stage } = site;
  const beganMs = stage.clock.nowMs;
  const reached = new Set<string>();
  const noteStop: Parameters<typeof world.onCommand.add>[0] = ({ node, kind }) => {
    if (node && kind === "stop") reached.add(world.findCluster(node).name);
  };
  world.onCommand.add(noteStop);
  return () => {
    world.onCommand.delete(noteStop);
    if (site.calmSinceMs > beganMs) return;
    for (const { name, nodes } of world.clusters)
      if (!reached.has(name) && nodes.some(world.isRunning)) site.fault(`late: ${name} got no stop before ${end}`);
  };
}
