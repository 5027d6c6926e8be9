/**
 * Adds clusters to the inventory, and removes them. A removed cluster keeps its history, its run numbers and what is still to restore, and
 * no command goes to a host.
 */

import { type Clock, systemClock } from "../../shared/clock.ts";
import type { Cluster } from "../../shared/cluster/cluster.ts";
import { parseAhead } from "../../shared/cluster/inspect-cluster-file.ts";
import { findLayoutProblems, listBrokenRules } from "../../shared/cluster/layout.ts";
import { readCluster, readNeeds } from "../../shared/cluster/load-cluster.ts";
import { missingKeys } from "../../shared/cluster/missing-keys.ts";
import { clusterName } from "../../shared/cluster/schema.ts";
import type { Definition } from "../../shared/definition/schema.ts";
import { InputError, MusterError, type Problem, tryOr } from "../../shared/errors.ts";
import { LIMITS } from "../../shared/limits.ts";
import { memoizeLast } from "../../shared/memoize-last.ts";
import { visitInSlices, yieldIfLarge } from "../../shared/slices.ts";
import { agentPresence } from "../cluster/observations/agent-presence.ts";
import { forgetMovedNodes } from "../cluster/observations/observation-store.ts";
import type { HoldsChoice } from "../cluster/plan/unfinished/holds.ts";
import { listRemovedNodes } from "../cluster/plan/unfinished/renamed-nodes.ts";
import { type Needs, needsProblems } from "../cluster/related/needs.ts";
import { encodeBody } from "../journal/journal-entry.ts";
import { findForeignChanges, listNodeEdits } from "../runtime/follow-servers.ts";
import { applyHoldsChoice, mustChooseForHolds } from "../runtime/holds/end-holds.ts";
import { needsAmong } from "../runtime/planning/related-clusters.ts";
import type { ClusterRegistry, FilePreview } from "../store/cluster-registry.ts";
import type { EventStore } from "../store/event-store.ts";
import { type InventoryEvent, inventoryLog } from "../store/projection.ts";
import { listDroppedRealMembers } from "./dropped-members.ts";
import type { OrchestratorParts } from "./orchestrator-parts.ts";

export interface ClusterFilesDependencies {
  readonly store: EventStore;
  readonly clusters: ClusterRegistry;
  readonly definitions: ReadonlyMap<string, Definition>;
  readonly clock: Pick<Clock, "wall">;
}

/** What the journal adds to the text of a file: its path, who applied it, the writer and a hash. */
const ENVELOPE_BYTES = 8_192;
/** The most clusters that are reported as missing. The names come from agents, and each becomes an alarm. */
const MAX_MISSING = 100;

/**
 * Parses large cluster files ahead in another thread. Call it before reading the stored files or these `texts`. If the thread fails, they
 * are parsed on the event loop.
 */
export async function prepareClusterFiles(
  { store, thread, log }: OrchestratorParts,
  ...texts: string[]
): Promise<void> {
  if (!thread) return;
  const stored = [...store.state.files.values()].map(({ text }) => text);
  await parseAhead(stored, texts, (text, isNew) => thread.parse(text, isNew)).catch((err: unknown) =>
    log.warn({ err }, "cannot read a large cluster file in another thread"),
  );
}

/**
 * Does the slow parts of checking a file in another thread or in slices, and caches their results. Call it before the file is applied or
 * previewed.
 */
export async function prepareNewFile(parts: OrchestratorParts, file: string, text: string): Promise<void> {
  await prepareClusterFiles(parts, text);
  if (!parts.thread || parts.store.state.files.values().some((stored) => stored.text === text)) return;
  const read = tryOr(() => readCluster(file, text, parts.definitions), null);
  if (!read) return;
  const { cluster, definition } = read;
  await visitInSlices(systemClock, cluster.nodes, (node) => listBrokenRules(node, cluster, definition));
  await yieldIfLarge(systemClock, cluster);
  findSizeProblems(cluster, file, text);
  await yieldIfLarge(systemClock, cluster);
}

/** Returns what `storeClusterFile` would do, given which clusters need which (`needs`). Throws InputError if it would refuse the file. */
export function previewClusterFile(
  { store, definitions }: ClusterFilesDependencies,
  file: string,
  text: string,
  needs: Needs,
): FilePreview {
  const { cluster, definition } = readCluster(file, text, definitions);
  const stored = store.state.files.get(cluster.name);
  const changed = stored?.text !== text;
  const problems = changed
    ? [
        ...missingKeys(file, text, cluster, definition),
        ...findLayoutProblems(file, text, cluster, definition),
        ...needsProblems(file, text, cluster, needs),
        ...findSizeProblems(cluster, file, text),
        ...findForeignChanges(store.state, file, cluster),
      ]
    : [];
  if (problems.length > 0) throw new InputError(problems);
  const version = (stored?.version ?? store.state.removed.get(cluster.name) ?? 0) + Number(changed);
  return { known: { cluster, definition, text, version, warning: "", behind: [] }, changed, storedText: stored?.text };
}

const findSizeProblems = memoizeLast((_: Cluster, file: string, text: string): Problem[] => {
  const body = encodeBody({ instance: " ".repeat(ENVELOPE_BYTES), epoch: 0 }, { text });
  if (Buffer.byteLength(body) <= LIMITS.messageBytes) return [];
  return [
    {
      file,
      line: 0,
      message: "it is too large for the journal, even when compressed",
      fix: "remove long comments and values",
    },
  ];
});

/**
 * Stores a cluster file that an operator applies, and uses it from then on.
 * Writes nothing if the file is stored already. Throws InputError if it is not valid.
 */
export async function storeClusterFile(
  dependencies: OrchestratorParts,
  file: string,
  text: string,
  who: string,
): Promise<{ readonly name: string; readonly changed: boolean }> {
  const { store, clusters, clock } = dependencies;
  const { known, changed } = previewClusterFile(dependencies, file, text, needsAmong(clusters.known));
  const { name } = known.cluster;
  if (!changed) {
    await store.confirmHead(inventoryLog(name));
    return { name, changed };
  }
  const dropped = await listDroppedRealMembers(dependencies, known);
  await store.write(inventoryLog(name), {
    type: "applied",
    atMs: clock.wall(),
    who,
    file,
    text,
    ...(dropped.length > 0 && { dropped }),
    ...listNodeEdits(store.state, clusters.known.get(name)?.cluster, known.cluster),
  });
  const stored = store.state.files.get(name);
  if (stored) clusters.add(name, stored);
  forgetMovedNodes(dependencies.observations, name, (node) => clusters.hostOf(name, node));
  return { name, changed: true };
}

/**
 * Removes a cluster, and returns sentences that say what has become of its holds. Throws not-found, run-open, in-order, cluster-needed,
 * units-held.
 */
export async function removeCluster(
  parts: OrchestratorParts,
  name: string,
  { who, reason }: { readonly who: string; readonly reason: string },
  holds: HoldsChoice,
): Promise<string[]> {
  const { store, clusters, starter, clock } = parts;
  // A cluster whose definition is gone is stored but not loaded, and can be removed too. So can one that only agents know.
  const probing = listMissingClusters(parts).get(name);
  if (!store.state.files.has(name) && !probing) clusters.get(name);
  parts.jobRegistry.mustBeFree(name, "a removal");
  if (starter.isStarting(name)) throw new MusterError("run-open", `someone is starting a run of ${name} right now`);
  const dependents = [...store.state.files].flatMap(([other, { file, text }]) => {
    const needs = clusters.known.get(other)?.cluster.needs ?? readNeeds(file, text);
    return other !== name && needs.includes(name) ? [other] : [];
  });
  if (dependents.length > 0) throw new MusterError("cluster-needed", `${name} is needed by ${dependents.join(", ")}`);
  mustChooseForHolds(parts, name, holds);
  const hosts = probing ?? new Set(clusters.known.get(name)?.cluster.nodes.map(({ host }) => host));
  const cluster = clusters.known.get(name)?.cluster;
  const edits = cluster && { former: listRemovedNodes(cluster, store.state.clusterRecords.get(name)?.former) };
  // The cluster is dropped before the write, so that no run starts during the write.
  clusters.delete(name);
  try {
    const event: InventoryEvent = { type: "cluster-removed", atMs: clock.wall(), who, reason, ...edits };
    await store.write(inventoryLog(name), event);
  } finally {
    clusters.load(store.state.files);
  }
  for (const host of hosts) releaseNodes(parts, host, [name]);
  parts.announce();
  return await applyHoldsChoice(parts, name, holds, { who, reason });
}

/**
 * Lists the clusters that agents were told to probe but that the journal has neither as stored nor as removed, each with the hosts that
 * probe it.
 */
export function listMissingClusters({
  store,
  observations,
  leadership,
  clock,
}: OrchestratorParts): Map<string, Set<string>> {
  const missing = new Map<string, Set<string>>();
  // A standby may not have read the newest events.
  if (!leadership.mayIssue()) return missing;
  const { files, removed } = store.state;
  for (const [host, { heartbeat }] of observations.agents)
    for (const node of heartbeat.nodes) {
      const [cluster = ""] = node.split("/", 1);
      if (files.has(cluster) || removed.has(cluster) || !clusterName.safeParse(cluster).success) continue;
      if (agentPresence(observations, host, clock.now()).is !== "present") continue;
      if (missing.has(cluster) || missing.size < MAX_MISSING)
        missing.set(cluster, (missing.get(cluster) ?? new Set<string>()).add(host));
    }
  return missing;
}

/**
 * Tells an agent to stop probing the removed clusters that its heartbeat or `also` names. If the call fails, it is repeated at the next
 * heartbeat.
 */
export function releaseNodes(
  { store, observations, leadership, agents }: OrchestratorParts,
  host: string,
  also: readonly string[] = [],
): void {
  const { removed } = store.state;
  if (removed.size === 0 || !leadership.mayIssue()) return;
  const probed = new Set(observations.agents.get(host)?.heartbeat.nodes.map((node) => node.split("/")[0] ?? ""));
  const forget = [...new Set([...probed, ...also])].filter((cluster) => removed.has(cluster));
  if (forget.length === 0) return;
  const token = leadership.mustLead().nextToken();
  agents.probe(host, { token, looks: [], beatMs: 0, raw: false, once: false, routine: true, forget }).catch(() => {});
}
