/** A cluster that another needs is stopped after it, and started before it. */

import type { StormSite } from "../storm-site.ts";
import { forgetLostOrders } from "./reused-ids.ts";

/** Only drains, and a person's whole stops and starts, on a calm site are judged. A stop with a deadline gives up a cluster that holds it up. */
export function judgeNeeds(site: StormSite, needed: string): void {
  const { stage, world, main } = site;
  const own = world.clusters.find(({ name }) => name === needed)?.nodes ?? [];
  const whole = new Map<string, number>();
  const drains = new Map<string, number>();
  /** By run: the nodes of the first cluster that its file had then. */
  const declared = new Map<string, string[]>();
  /** Orders that stop the whole first cluster, whose nodes a boot may start again meanwhile. */
  const outages = new Set<string>();
  const hurried = new Set<string>();
  forgetLostOrders(stage, outages, hurried);
  stage.witness.onJobEvent.add((event, log) => "steps" in event && event.options.outage?.length && outages.add(log));
  stage.witness.onJobEvent.add((event, log) => "steps" in event && event.deadline && hurried.add(log));
  stage.witness.onEvent.add((log, _n, event) => {
    if (event.type !== "run-created" || hurried.has(event.parentJob?.id ?? "")) return;
    if (event.plan.verb === "drain" && !outages.has(event.parentJob?.id ?? "")) drains.set(log, stage.clock.nowMs);
    const known = site.office?.clusters().find(({ cluster }) => cluster.name === main.name);
    if (known)
      declared.set(
        log,
        known.cluster.nodes.map(({ name }) => name),
      );
    if (["stop", "start"].includes(event.plan.verb)) whole.set(log, stage.clock.nowMs);
  });
  world.onCommand.add(({ host, node, kind, log }) => {
    if (kind !== "stop" || !own.includes(node ?? "") || site.calmSinceMs > (drains.get(log ?? "") ?? -1)) return;
    const beside = world.listNodesOn(host).filter((one) => main.nodes.includes(one) && world.isRunning(one));
    const cause = `needs: ${node} was drained before ${beside}, on the same host`;
    if (beside.some((one) => declared.get(log ?? "")?.includes(one) ?? true)) site.fault(cause);
    else for (const one of beside) stage.witness.excuse("file-was-stale", { node: one, run: log, cause });
  });
  world.onCommand.add(({ node, kind, log }) => {
    if (!node || site.calmSinceMs > (whole.get(log ?? "") ?? -1)) return;
    const serving = main.nodes.filter(world.isRunning);
    if (kind === "stop" && own.includes(node) && serving.length > 0)
      site.fault(`needs: ${node} was stopped under ${serving}`);
    if (kind === "start" && main.nodes.includes(node) && !own.some(world.isRunning))
      site.fault(`needs: ${node} was started without ${needed}`);
  });
}
