/** An order finishes each piece that it has begun: no node that it has stopped waits for the next window. */

import type { PlannedRun, PlannedStep } from "../../../../controller/store/jobs/job-events.ts";
import type { StormSite } from "../storm-site.ts";
import { forgetLostOrders } from "./reused-ids.ts";

export function judgeRestBetweenWindows({ stage, world, fault }: StormSite): void {
  /** Of the orders that bring back what they stop. */
  const stepsOf = new Map<string, readonly PlannedStep[]>();
  const orderOf = new Map<string, string>();
  /** By node: the order that has stopped it, until its start is sent or a person gives it up. */
  const stoppedBy = new Map<string, string>();
  const listStopped = (order: string): string[] =>
    [...stoppedBy].flatMap(([node, by]) => (by === order && !world.isRunning(node) ? node : []));
  const giveUp = (order = ""): void => {
    for (const node of listStopped(order)) stoppedBy.delete(node);
  };
  const listNodes = ({ host, nodes, cluster }: Pick<PlannedRun, "host" | "nodes" | "cluster">): readonly string[] =>
    host ? world.listNodesOn(host) : (nodes ?? world.listNodesOf(cluster));
  stage.witness.onEvent.add((log, _n, event) => {
    if (event.type === "run-created" && event.parentJob) orderOf.set(log, event.parentJob.id);
    if (event.type === "skipped" || event.type === "abort-asked") giveUp(orderOf.get(log));
  });
  world.onCommand.add(({ node, kind, log }) => {
    const order = orderOf.get(log ?? "");
    if (node && kind === "stop" && order && stepsOf.has(order)) stoppedBy.set(node, order);
    if (node && kind === "start") stoppedBy.delete(node);
  });
  world.onFall.add((node) => world.isRunning(node) && stoppedBy.delete(node));
  forgetLostOrders(stage, stepsOf);
  stage.witness.onJobEvent.add((event, log) => {
    if ("steps" in event && ["patch", "roll", "restart"].includes(event.verb)) stepsOf.set(log, event.steps);
    if (event.type === "order-skipped") giveUp(log);
    const isWaiting = event.type === "order-waiting" && event.reason.startsWith("Waiting for the window");
    const step = isWaiting ? stepsOf.get(log)?.[event.step] : undefined;
    const isPaused = event.type === "order-paused" && event.rule === "window";
    const down = listStopped(log).filter((node) => isPaused || (step && listNodes(step).includes(node)));
    if (down.length > 0) fault(`rest: ${log} waits for a window, and has left ${down} down`);
  });
}
