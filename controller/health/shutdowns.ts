/** What is down on purpose, and therefore not a problem: stopped clusters, drained hosts, and hosts that Muster has switched off. Pure. */
import { findLastDecisiveRun } from "../advice/fleet-state.ts";
import { readIntent } from "../autostart/wanted-record.ts";
import { agentPresence } from "../observations/agent-presence.ts";
import type { ObservationStore } from "../observations/observation-store.ts";
import { isPower, type Order, type PowerStep } from "../orders/order.ts";
import type { DrainedHost } from "../plan/plan-types.ts";
import type { ClusterView, Shutdown } from "./cluster-view.ts";

/** Longer than patching and rebooting take. A host that is drained for longer may have been forgotten. */
const EXPECTED_FOR_MS = 4 * 3_600_000;

/** While this holds, nobody is told that the host is silent or that its nodes are down. */
export const isExpectedDown = ({ state, atMs }: DrainedHost, wallMs: number): boolean =>
  state !== "incomplete" && wallMs - atMs < EXPECTED_FOR_MS;

/** The hosts whose last switch was off, and whose agents have not reported from a new boot since. `orders`: newest first. */
export function findHostsOff(
  orders: readonly Order[],
  observations: ObservationStore,
  now: number,
): Map<string, Shutdown> {
  const off = new Map<string, Shutdown>();
  const decided = new Set<string>();
  for (const order of orders)
    for (const step of order.steps) {
      if (!isPower(step) || decided.has(step.host) || !hasTakenEffect(order, step)) continue;
      decided.add(step.host);
      const presence = agentPresence(observations, step.host, now);
      const boot = presence.is === "never-seen" ? undefined : presence.sighting.heartbeat.boot;
      const hasBooted = Boolean(boot && step.boot && boot !== step.boot);
      if (step.verb === "power-on" || presence.is === "present" || hasBooted) continue;
      off.set(step.host, { who: order.who, job: order.id, sinceMs: step.work?.startedAtMs ?? order.lastAtMs });
    }
  return off;
}

/** A host counts as off while the job that switches it on is still waiting for its boot. */
function hasTakenEffect({ life }: Order, { verb, work, last }: PowerStep): boolean {
  if (verb === "power-on") return work !== null && life.is !== "running";
  // The host that runs Muster itself is told to shut down after the job has ended.
  return work !== null || (Boolean(last) && life.is === "ended" && life.how === "done");
}

/** Set if no node is seen running, and somebody has stopped those that are seen, or all if none is. */
export function findClusterStop({ nodes, wanted, listRuns }: ClusterView): Shutdown | null {
  if (nodes.some(({ isNow }) => isNow !== "stopped" && isNow !== "unknown")) return null;
  const seen = nodes.filter(({ isNow }) => isNow === "stopped");
  const intents = (seen.length > 0 ? seen : nodes).map(({ node }) => readIntent(wanted, node));
  const [first] = intents;
  if (!first || intents.some((intent) => intent.wanted !== "down")) return null;
  const run = findLastDecisiveRun(listRuns());
  const job = run?.verb === "stop" ? (run.order?.id ?? run.id) : "";
  return { who: first.who, job, sinceMs: first.sinceMs };
}
