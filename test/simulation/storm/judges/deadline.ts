/** A stop with a deadline is sent in time, whatever else was going on. */

import type { StormSite } from "../storm-site.ts";

/** Call it when the time begins to run, and the function that it returns when the time is up. Only a calm site is judged. */
export function watchDeadline(site: StormSite, end: string, mayOvertake = false): () => void {
  const { world, stage } = site;
  const beganMs = stage.clock.nowMs;
  // No stop reaches a node that a stale file lacks.
  const applied =
    site.office?.clusters().flatMap(({ cluster }) => cluster.nodes.map(({ name }) => name)) ?? world.listNodes();
  const reached = new Set<string>();
  const noteStop: Parameters<typeof world.onCommand.add>[0] = ({ node, kind }) => {
    if (node && kind === "stop") reached.add(world.findCluster(node).name);
  };
  world.onCommand.add(noteStop);
  return () => {
    world.onCommand.delete(noteStop);
    if (site.calmSinceMs > beganMs) return;
    const isDeclared = (node: string): boolean => applied.includes(node);
    // A cluster that another needs waits for the end of that one's stop.
    const awaitsMain = reached.has(site.main.name) && site.main.nodes.some(world.isRunning) && !mayOvertake;
    for (const { name, nodes } of world.clusters.filter((one) => !awaitsMain || !site.needs.includes(one.name)))
      if (!reached.has(name) && nodes.filter(isDeclared).some(world.isRunning))
        site.fault(`late: ${name} got no stop before ${end}`);
  };
}
