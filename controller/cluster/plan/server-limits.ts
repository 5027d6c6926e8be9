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
/** Runtimes that raise their own limit stop just below the hard one in some versions, and at it in others. */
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

export const listLimitProbes = (definition: Definition, node: ClusterNode): string[] =>
  probesOf(definition, node).filter((probe) => "replaced" in (definition.probes[probe] ?? {}));

/** The limits of the node's processes, or why they are unknown. */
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

/** The limits that each node of the plan has before it is stopped, or had when an earlier run stopped it. */
export function recordLimits(
  snapshot: ClusterSnapshot,
  { verb, probing, clusterRecord, options }: PlanRequest,
  phases: readonly PlannedPhase[],
): { readonly limits?: LimitsByNode } {
  const stops = STOPPING_VERBS.includes(verb);
  if (probing !== "live" || !(stops || STARTING_VERBS.includes(verb))) return {};
  const actedOn = new Set(phases.flatMap((phase) => (issuesCommands(phase) ? [...phase.nodes, ...phase.already] : [])));
  const remembered = new Map(Object.entries(clusterRecord.limits ?? {}));
  const findBefore = (node: ClusterNode): LimitsByNode[string] | undefined => {
    const earlier = remembered.get(node.name);
    // A node that its host has started at boot gets no command, and is compared all the same.
    if (!stops) return !options.nodes?.length || options.nodes.includes(node.name) ? earlier : undefined;
    if (!actedOn.has(node.name)) return undefined;
    const { isNow } = nodeStateNow(snapshot, node);
    if (isNow === "stopped" || (isNow !== "up" && earlier)) return earlier;
    const now = readNodeLimits(snapshot, node);
    return typeof now === "string" ? null : now.filter(({ isRecent }) => !isRecent);
  };
  const entries = snapshot.cluster.nodes.flatMap((node) => {
    const before = findBefore(node);
    return before === undefined || before?.length === 0 ? [] : [[node.name, before] as const];
  });
  return entries.length > 0 ? { limits: Object.fromEntries(entries) } : {};
}

/** Compares processes of the same name. Null if no name is on both sides. */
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

/** Namesakes are paired by the rank of their limit. Where one side has more of them, those that would raise an alarm stay unpaired. */
function compareResource(
  resource: Resource,
  before: readonly ProcessLimits[],
  after: readonly ProcessLimits[],
): LoweredLimit[] {
  const read = ({ soft }: ProcessLimits): number => (soft[resource] === "unlimited" ? Infinity : soft[resource]);
  const rank = (all: readonly ProcessLimits[]): ProcessLimits[] => all.toSorted((a, b) => read(a) - read(b) || 0);
  const highest = rank(after).slice(-before.length);
  return rank(before).flatMap((old, index) => {
    const now = highest[index];
    if (!now || read(now) >= read(old) * (1 - TOLERANCE)) return [];
    if (old.fromMemory.includes(resource) && now.fromMemory.includes(resource)) return [];
    return [{ process: old.name, resource, before: read(old), after: read(now) }];
  });
}
