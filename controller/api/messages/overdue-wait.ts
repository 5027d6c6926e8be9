/** Tells when a run that has not paused yet should be checked by a person. Pure. */
import { isLarge } from "../../../shared/cluster/cluster.ts";
import { inOneUnit } from "../../../shared/duration-text.ts";
import { formatCount } from "../../../shared/text.ts";
import type { ObservationReader } from "../../cluster/observations/observation-reader.ts";
import { nodeStateNow } from "../../cluster/plan/node-states.ts";
import { isRolling } from "../../cluster/plan/phases/turns.ts";
import { listShown } from "../../cluster/run/model/evolve-manual.ts";
import { findSoak, isInCanary } from "../../cluster/run/model/evolve-rollout.ts";
import { currentPhase } from "../../cluster/run/model/run.ts";
import { shortList } from "../../cluster/run/model/truncate-evidence.ts";
import type { RunRecord } from "../../runtime/run-requests.ts";
import { isActive } from "./step-message.ts";

/** Report a phase that takes more than this many times its typical duration. */
export const MUCH_LONGER = 2;
/** A shorter wait is over before anybody has logged in to a host. */
const WORTH_CHECKING_MS = 60_000;

/** What is wrong and where to look, in sentences. Empty while waiting is fine. */
export function describeOverdueWait(
  record: RunRecord,
  readObservation: ObservationReader,
  { now, wallMs }: { readonly now: number; readonly wallMs: number },
  usual: readonly (number | null)[],
): string {
  const { run, movedAt, speed = 1 } = record;
  const current = currentPhase(run);
  if (run.status.is !== "running" || !current || listShown(run).length > 0 || findSoak(run)) return "";
  // No probe shows the progress of a task, and it has its own deadline.
  if (current.phase.plan.kind === "task") return "";
  const elapsedMs = wallMs - (current.phase.beganAtMs ?? run.lastAtMs);
  const usualMs = usual[current.index] ?? null;
  if (elapsedMs < Math.max(WORTH_CHECKING_MS, usualMs ?? 0)) return "";
  const stillMs = Math.min(wallMs - run.lastAtMs, movedAt === undefined ? elapsedMs : (now - movedAt) / speed);
  const outage = stillMs < WORTH_CHECKING_MS ? "" : describeOutage(record, readObservation);
  const hosts = run.cluster.nodes.flatMap(({ name, host }) => (isActive(current.phase, name) ? [host] : []));
  const check = `Check the database's processes and log on ${shortList([...new Set(hosts)]) || "its hosts"}.`;
  if (outage !== "")
    return `Muster has seen no progress for ${inOneUnit(stillMs, Math.floor)}, and ${outage}. ${check}`;
  return usualMs !== null && elapsedMs > MUCH_LONGER * usualMs ? check : "";
}

/** Empty if all nodes are up, or in a roll any: a roll keeps the cluster in service. */
function describeOutage({ run, definition }: RunRecord, readObservation: ObservationReader): string {
  const { cluster, plan } = run;
  const snapshot = { cluster, definition, readObservation, baseline: plan.baseline };
  const nodes = cluster.nodes.filter(({ name }) => !plan.without.includes(name));
  const isRoll = isRolling(plan) || isInCanary(run);
  // Counting would evaluate every node for each view of the run.
  if (isLarge(cluster)) return isRoll ? "" : `muster status ${cluster.name} shows which nodes are up`;
  const up = nodes.filter((node) => nodeStateNow(snapshot, node).isNow === "up").length;
  if (up === 0) return "sees no node up";
  if (up === nodes.length || isRoll) return "";
  return `sees only ${up} of ${formatCount(nodes.length, "node")} up`;
}
