/** Seats the person who follows the advice at the site of a storm, whose clock, windows and faults can overtake a screen. */

import { isRecovered } from "../../../controller/rehearsal/simulator/products/singlestore/world/cluster.ts";
import { type Desk, followAdvice, REFUSED, WAIT_MS } from "../advised-person.ts";
import { SingleStoreHosts } from "../products/singlestore.ts";
import type { StormSite } from "./storm-site.ts";

/** Returns the rules that had to be overridden, and the work that had to be done by hand. */
export async function recoverSite(site: StormSite): Promise<string[]> {
  // Agents reconnect, and report what has changed.
  await site.pass(Math.max(0, Math.max(site.calmSinceMs, site.world.bootedMs) + WAIT_MS - site.stage.clock.nowMs));
  site.isAdvised = true;
  const { helps, findings } = await followAdvice(openDesk(site));
  site.isAdvised = false;
  for (const finding of findings) site.fault(finding);
  return helps;
}

const openDesk = (site: StormSite): Desk => ({
  stage: site.stage,
  read: (line) => site.read(line),
  type: (line, user) => site.type(line, user),
  settle: () => site.settle(),
  async pass(ms) {
    for (const feature of site.features) await feature.repair?.();
    await site.pass(ms);
  },
  listRunning: () => site.world.listNodes().filter(site.world.isRunning),
  async workByHand(screen) {
    for (const feature of site.features) {
      const help = await feature.workByHand?.(screen);
      if (!help) continue;
      site.say(help);
      return help;
    }
    return undefined;
  },
  watchScreen(advice, screen) {
    const [wasInWindow, wasOnItsWay] = [site.isInWindow(), showsMovingNode(site, screen)];
    return (result) => {
      const mayHaveClosed = (wasInWindow && !site.isInWindow()) || result.screen.includes("may outlast the window");
      const hasWindowClosed = mayHaveClosed && /REFUSED by 1 rule\n[\s\S]*add --override window\b/.test(result.screen);
      // An approval lapses if the plan has changed since the request.
      const hasLapsed =
        (result.exit === 130 || /the plan is \w+ now/.test(result.screen)) &&
        /muster approve \S+ +# exit 3$/.test(site.story.at(-1) ?? "");
      if (!hasWindowClosed && !hasLapsed && !(result.exit === REFUSED && wasOnItsWay)) return undefined;
      site.stage.witness.excuse("advice-overtaken", { node: site.main.name, run: null, cause: advice });
      return hasWindowClosed || hasLapsed ? "read again" : "wait";
    };
  },
  excusePause(work, advice, screen) {
    const run = site.office?.openRuns(null).find((one) => [one.run.id, one.run.parentJob?.id].includes(work))?.run;
    if (run && /^After the change, \S+ would start with another name/m.test(screen)) {
      site.stage.witness.excuse("edit-found-by-check", { node: run.cluster.name, run: work, cause: advice });
      return true;
    }
    const hasTool = run?.plan.tasks?.some(({ moment }) => moment === "byTask");
    if (!run || !hasTool || run.cluster.nodes.every(({ name }) => site.world.isRunning(name)))
      return hasOutlastedWindow(screen);
    site.stage.witness.excuse("tool-left-nodes-down", { node: run.cluster.name, run: work, cause: advice });
    return true;
  },
});

/** A node starts by itself, has recovered since its last probe, or has not yet finished a recent start or stop. The next plan may see it in another state. */
function showsMovingNode({ stage: { witness, clock }, world }: StormSite, screen: string): boolean {
  const isUnfinished = ({ id, atMs }: (typeof witness.starts)[number]): boolean => {
    const [, , node, action = ""] = id.split("/");
    // The screen itself may be a heartbeat old.
    return (
      clock.nowMs - atMs < 2 * WAIT_MS && /^(start|stop)/.test(action) && screen.includes(`${node} is only partly up`)
    );
  };
  const hasRecovered = (node: string): boolean => {
    const hosts = world.findCluster(node).world;
    const wasRecovering = new RegExp(` ${node} is only partly up .*recovering`).test(screen);
    return wasRecovering && hosts instanceof SingleStoreHosts && isRecovered(hosts.world, node);
  };
  // An agent's first heartbeat may come before the node's unit has started it.
  const hasStartedAtBoot = (node: string): boolean =>
    clock.nowMs - world.bootedMs < 2 * WAIT_MS &&
    world.startsAtBoot(node) &&
    world.isRunning(node) &&
    screen.includes(` ${node} is stopped`);
  const hasChanged = world.listNodes().some((node) => hasRecovered(node) || hasStartedAtBoot(node));
  return / {2}starting {2}/.test(screen) || hasChanged || witness.starts.some(isUnfinished);
}

/** The window has closed after some of the work was done. */
const hasOutlastedWindow = (screen: string): boolean =>
  screen.includes("Resume when the next window opens") && / {2}done {2}/.test(screen);
