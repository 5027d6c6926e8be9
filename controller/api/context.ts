/** What all API handlers share. */
import type { MethodDefinition } from "@grpc/proto-loader";
import type { Clock } from "../../shared/clock.ts";
import { parseSelector } from "../../shared/cluster/labels.ts";
import { oneOf } from "../../shared/document/nearest.ts";
import { MusterError, NotLeaderError } from "../../shared/errors.ts";
import type { FleetMethod } from "../../shared/wire/fleet-client.ts";
import type { StreamMethod } from "../../shared/wire/fleet-methods.ts";
import type { FleetDefinition } from "../../shared/wire/generated/muster/controller/v1/Fleet.ts";
import type { Plan, PlanOptions } from "../cluster/plan/plan-types.ts";
import type { KnownCluster } from "../store/cluster-registry.ts";
import type { OrchestratorApi } from "./orchestrator-api.ts";

/** A handler of each call. That of a stream must end when `signal` aborts. */
export type Answers = {
  [M in FleetMethod]: FleetDefinition[M] extends MethodDefinition<infer _Q, infer Answer, infer Request, infer _S>
    ? M extends StreamMethod
      ? (request: Request, signal: AbortSignal) => AsyncIterable<Answer>
      : (request: Request, hasLeft?: () => boolean) => Answer | Promise<Answer>
    : never;
};

export interface ApiContext {
  readonly orchestrator: OrchestratorApi;
  /** Wall time for people, and the timers of streams. */
  readonly clock: Clock;
  /**
   * The newest refused plan of each cluster, until a plan passes. Kept in memory only, so that `explain` can repeat it.
   */
  readonly refusals: Map<string, RefusedPlan>;
  /** Aborts when the server stops, which ends all streams. */
  readonly stopping: AbortSignal;
}

export interface RefusedPlan {
  readonly plan: Plan;
  readonly options: PlanOptions;
  readonly title: string;
  /** Milliseconds since 1970. */
  readonly atMs: number;
}

/** Runs `write` only if this controller leads. A standby throws NotLeaderError, which names the leader. */
export async function leading<T>(orchestrator: OrchestratorApi, write: () => Promise<T>): Promise<T> {
  if (!orchestrator.leading().leads) await orchestrator.awaitRenewal();
  if (!orchestrator.leading().leads) throw notLeading(orchestrator);
  return await namingLeader(orchestrator, write);
}

/**
 * Adds the leader's address to a NotLeaderError of the orchestrator, for example when leadership was lost while
 * planning.
 */
export async function namingLeader<T>(orchestrator: OrchestratorApi, work: () => Promise<T>): Promise<T> {
  if (orchestrator.whyUnwritable?.()) throw notLeading(orchestrator);
  try {
    return await work();
  } catch (error) {
    if (error instanceof MusterError && error.code === "not-leader") throw notLeading(orchestrator);
    throw error;
  }
}

/** Throws MusterError("bad-input") that names every empty field. */
export function requireFields(fields: Readonly<Record<string, string>>): void {
  const empty = Object.entries(fields).flatMap(([name, value]) => (value.trim() === "" ? [name] : []));
  if (empty.length > 0) throw new MusterError("bad-input", `missing in the request: ${empty.join(", ")}`);
}

/** Without NATS no controller can lead for long, so that is the problem to report. */
function notLeading(orchestrator: OrchestratorApi): MusterError {
  const lead = orchestrator.leading();
  const leader = lead.leads ? null : lead.leader;
  const unavailable = natsUnavailable(orchestrator);
  const unwritable = orchestrator.whyUnwritable?.();
  if (leader === null && unwritable) return new MusterError("journal-unwritable", unwritable);
  return leader === null && unavailable !== "" ? new MusterError("bus-away", unavailable) : new NotLeaderError(leader);
}

/**
 * The message that NATS is unavailable: since when, what still works, what to do. Agents report through NATS, so their
 * silence then says nothing. Empty while NATS is connected.
 */
export function natsUnavailable(orchestrator: Pick<OrchestratorApi, "natsUnavailableSince">): string {
  const since = orchestrator.natsUnavailableSince();
  if (since === null) return "";
  return [
    `NATS has not answered since ${new Date(since).toISOString().slice(11, 19)}Z.`,
    "Running commands continue; no new one is issued. The status shown may be out of date.",
    "Start it on its host: systemctl start muster-nats. Muster then continues automatically.",
  ].join(" ");
}

/** A misspelt filter must not read as "there are none". Throws MusterError("bad-input"). */
export function requireChoices(field: string, values: readonly string[], choices: readonly string[]): void {
  const wrong = values.find((value) => value !== "" && !choices.includes(value));
  if (wrong !== undefined)
    throw new MusterError("bad-input", `${field} is "${wrong.slice(0, 100)}"; ${oneOf(wrong, choices)}`);
}

/** Throws MusterError: bad-input, or not-found for an unknown `cluster`. */
export function selectClusters(
  orchestrator: OrchestratorApi,
  { cluster = "", selector = "" }: { readonly cluster?: string; readonly selector?: string },
): readonly KnownCluster[] {
  const matches = parseSelector(selector);
  return (cluster === "" ? orchestrator.clusters() : [orchestrator.cluster(cluster)]).filter((known) =>
    matches(known.cluster.labels),
  );
}
