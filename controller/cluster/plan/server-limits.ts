/** The resource limits of a node's servers: what they are, and which of them are lower than before a stop. Pure. */
import { z } from "zod";
import type { ClusterNode } from "../../../shared/cluster/cluster.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import {
  type LimitsByNode,
  type ProcessLimits,
  RESOURCE_NAMES,
  type Resource,
} from "../../../shared/state/process-limits.ts";
import { type ClusterSnapshot, nodeStateNow } from "./node-states.ts";
import { issuesCommands } from "./phase-kinds.ts";
import type { PlannedPhase, PlanRequest } from "./plan-types.ts";
import { probesOf } from "./required-probes.ts";

export interface LoweredLimit {
  readonly process: string;
  readonly resource: Resource;
  /** Infinity if it was unlimited. */
  readonly before: number;
  readonly after: number;
}

const STOPPING_VERBS = ["stop", "restart", "roll", "drain"];
const STARTING_VERBS = ["start", "return"];
/**
 * A limit may fall by this fraction without being reported. Runtimes that raise their own limit stop just below the
 * hard limit in some versions, and at it in others.
 */
const TOLERANCE = 0.01;
const MAX_PROCESSES = 64;
const LONGEST_NAME = 64;

const limit = z.union([z.number().nonnegative(), z.literal("unlimited")]);
const processSchema = z.object({
  name: z.string().max(LONGEST_NAME).transform(sanitize),
  soft: z.object({ nofile: limit, nproc: limit, memlock: limit, as: limit, fsize: limit }),
  fromMemory: z.array(z.enum(RESOURCE_NAMES)).max(RESOURCE_NAMES.length),
  isRecent: z.literal(true).optional(),
});
const valueSchema = z.object({ limits: z.array(processSchema).max(MAX_PROCESSES) });

/** Lists the node's probes of the kind "replaced", which also report the limits of its processes. */
export const listLimitProbes = (definition: Definition, node: ClusterNode): string[] =>
  probesOf(definition, node).filter((probe) => "replaced" in (definition.probes[probe] ?? {}));

/** Returns the limits of the node's processes, or a string that says why they are unknown. */
export function readNodeLimits(
  { definition, readObservation }: Pick<ClusterSnapshot, "definition" | "readObservation">,
  node: ClusterNode,
): ProcessLimits[] | string {
  const found: ProcessLimits[] = [];
  for (const probe of listLimitProbes(definition, node)) {
    const reading = readObservation(node.name, probe);
    if (!reading.seen) return sanitize(reading.reason);
    const { data } = valueSchema.safeParse(reading.value);
    if (!data) return "its agent does not report them";
    found.push(...data.limits);
  }
  return found;
}

/**
 * Collects the limits that the run will compare with once its nodes are up again. A verb that stops nodes reads their
 * present limits; a verb that only starts them uses those that an earlier run recorded at their stop.
 */
export function recordLimits(
  snapshot: ClusterSnapshot,
  { verb, probing, clusterRecord, options }: PlanRequest,
  phases: readonly PlannedPhase[],
): { readonly limits?: LimitsByNode } {
  const stops = STOPPING_VERBS.includes(verb);
  if (probing !== "live" || !(stops || STARTING_VERBS.includes(verb))) return {};
  const actedOn = new Set(phases.flatMap((phase) => (issuesCommands(phase) ? [...phase.nodes, ...phase.already] : [])));
  const remembered = new Map(Object.entries(clusterRecord.limits ?? {}));
  // The result is null if the limits could not be read, and undefined if the node is not to be compared.
  const findLimitsBeforeStop = (node: ClusterNode): LimitsByNode[string] | undefined => {
    const recorded = remembered.get(node.name);
    if (!stops) {
      // A node that its host has started at boot gets no command, but is compared all the same.
      const isIncluded = !options.nodes?.length || options.nodes.includes(node.name);
      return isIncluded ? recorded : undefined;
    }
    if (!actedOn.has(node.name)) return undefined;
    const { isNow } = nodeStateNow(snapshot, node);
    if (isNow === "stopped" || (isNow !== "up" && recorded)) return recorded;
    const present = readNodeLimits(snapshot, node);
    // A process that started a moment ago may be a short-lived helper, so it is left out.
    return typeof present === "string" ? null : present.filter(({ isRecent }) => !isRecent);
  };
  const entries = snapshot.cluster.nodes.flatMap((node) => {
    const before = findLimitsBeforeStop(node);
    return before === undefined || before?.length === 0 ? [] : [[node.name, before] as const];
  });
  return entries.length > 0 ? { limits: Object.fromEntries(entries) } : {};
}

/**
 * Lists the limits that have fallen, comparing processes of the same name. Returns null if no name occurs both before
 * and after, so that nothing can be compared.
 */
export function findLoweredLimits(
  before: readonly ProcessLimits[],
  after: readonly ProcessLimits[],
): LoweredLimit[] | null {
  const running = Map.groupBy(after, ({ name }) => name);
  const common = [...Map.groupBy(before, ({ name }) => name)].filter(([name]) => running.has(name));
  if (common.length === 0) return null;
  return common.flatMap(([name, earlier]) =>
    RESOURCE_NAMES.flatMap((resource) => compareResource(resource, earlier, running.get(name) ?? [])),
  );
}

/**
 * Compares one resource among processes that share a name. Both sides are sorted by their limit and paired in that
 * order. If one side has more processes, the highest from before or the lowest from after stay unpaired, because those
 * would raise an alarm.
 */
function compareResource(
  resource: Resource,
  before: readonly ProcessLimits[],
  after: readonly ProcessLimits[],
): LoweredLimit[] {
  const read = ({ soft }: ProcessLimits): number => (soft[resource] === "unlimited" ? Infinity : soft[resource]);
  const sortByLimit = (all: readonly ProcessLimits[]): ProcessLimits[] =>
    all.toSorted((a, b) => read(a) - read(b) || 0);
  const highestAfter = sortByLimit(after).slice(-before.length);
  return sortByLimit(before).flatMap((old, index) => {
    const now = highestAfter[index];
    if (!now || read(now) >= read(old) * (1 - TOLERANCE)) return [];
    // A default that the host derives from its memory at each boot may vary, so it is not reported.
    if (old.fromMemory.includes(resource) && now.fromMemory.includes(resource)) return [];
    return [{ process: old.name, resource, before: read(old), after: read(now) }];
  });
}
