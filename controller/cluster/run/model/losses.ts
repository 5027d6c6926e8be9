/**
 * Records and describes losses: the nodes or the service that other clusters have lost during a run, although no job asked for that. Pure.
 */
import type { Loss } from "../../plan/neighbour-types.ts";
import type { Run } from "./run.ts";
import type { RunEvent } from "./run-events.ts";

export const NEIGHBOUR_DOWN = "neighbour-down";

const MAX_NAMED = 3;
/** At most this many losses are kept: a whole neighbouring cluster may fail at once, and the size of an event is limited. */
export const MAX_LOSSES = 1_000;

export const nameLoss = ({ cluster, node }: Loss): string => `${cluster}/${node ?? ""}`;

/** Merges lists of losses. Of two losses about the same node, the later one is kept. */
export const mergeLosses = (...lists: readonly (readonly Loss[] | undefined)[]): Loss[] =>
  [...new Map(lists.flatMap((list = []) => list.map((loss) => [nameLoss(loss), loss] as const))).values()].slice(
    0,
    MAX_LOSSES,
  );

/**
 * Records the losses that a pause names, and those that a resume accepts. An override accepts the losses that its pause named, and no later
 * ones.
 */
export function evolveLosses(before: Run, run: Run, event: RunEvent): Run {
  if (event.type === "paused" && event.losses) return { ...run, losses: mergeLosses(run.losses, event.losses) };
  const { status } = before;
  if (event.type !== "resumed" || status.is !== "paused" || !status.losses) return run;
  if (!event.accept.some((rule) => rule === NEIGHBOUR_DOWN)) return run;
  return { ...run, acceptedLosses: [...(run.acceptedLosses ?? []), ...status.losses] };
}

/** The clusters whose losses a person has answered, by accepting them or by ending the run. */
export function listAnsweredClusters({ status, losses, acceptedLosses }: Run): string[] {
  const answered = status.is !== "ended" ? [] : status.how === "aborted" ? losses : acceptedLosses;
  return [...new Set(answered?.map(({ cluster }) => cluster))];
}

const STATES: Readonly<Record<Loss["is"], string>> = {
  stopped: "has stopped",
  "not-up": "is no longer up",
  unknown: "is no longer seen up",
  "not-serving": "has stopped serving",
};

export function describeLosses(losses: readonly Loss[]): string {
  const named = losses.slice(0, MAX_NAMED).map(({ cluster, node, is, evidence }) => {
    const why = is === "stopped" || evidence === "" ? "" : ` (${evidence})`;
    return `${node === null ? cluster : `${node} of ${cluster}`} ${STATES[is]}${why}`;
  });
  return [...named, ...(losses.length > MAX_NAMED ? [`and ${losses.length - MAX_NAMED} more`] : [])].join("; ");
}

/** Summarizes the losses for a verdict, in words that stay true if the clusters recover. */
export function summarizeLosses(losses: readonly Loss[]): string[] {
  const parts = [...Map.groupBy(losses, ({ cluster }) => cluster)].map(([cluster, own]) => {
    const nodes = own.flatMap(({ node }) => node ?? []);
    const more = nodes.length > MAX_NAMED ? ` and ${nodes.length - MAX_NAMED} more nodes` : "";
    const lost = nodes.length > 0 ? [`lost ${nodes.slice(0, MAX_NAMED).join(", ")}${more}`] : [];
    return `${cluster} ${[...lost, ...(nodes.length < own.length ? ["stopped serving"] : [])].join(", and ")}`;
  });
  const rest = parts.length > MAX_NAMED ? `; so did ${parts.length - MAX_NAMED} more clusters` : "";
  return parts.length > 0 ? [`UNPLANNED: during this job ${parts.slice(0, MAX_NAMED).join("; ")}${rest}`] : [];
}
