/** What a condition is evaluated with on one node. */
import type { Cluster, ClusterNode } from "../../../shared/cluster/cluster.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import type { ObservationReader } from "./observation-reader.ts";

export type Baseline = Readonly<Record<string, unknown>>;

export interface ConditionInput {
  readonly cluster: Cluster;
  readonly definition: Definition;
  readonly node: ClusterNode;
  readonly readObservation: ObservationReader;
  readonly baseline: Baseline;
  /** Values recorded on this node right before its last command. */
  readonly marks?: Readonly<Record<string, unknown>>;
  /** For captures: a probe that was not recorded drops its clauses instead of making everything unknown. */
  readonly forgiving?: boolean;
  /** Read as `node.down`: the nodes that are about to stop together, and drained ones. */
  readonly down?: readonly string[] | undefined;
  /** Extra fields of `node`, for example the actions that a roll call checks. */
  readonly about?: Readonly<Record<string, unknown>>;
}
