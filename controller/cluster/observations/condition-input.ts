/** The input for evaluating a condition on one node. */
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
  /** If true, a probe that was not recorded drops its clauses instead of making everything unknown. This is for captures. */
  readonly forgiving?: boolean;
  /** The nodes that are about to stop together, and drained nodes. Expressions read them as `node.down`. */
  readonly down?: readonly string[] | undefined;
  /** Extra fields of `node`, for example the actions that a roll call checks. */
  readonly about?: Readonly<Record<string, unknown>>;
}
