/** The options that agents have found or pinned, so that plans and logs show the commands as they run. Pure. */
import type { Cluster } from "../../../shared/cluster/cluster.ts";
import { readSite } from "../../../shared/state/found-server.ts";
import { sameValue } from "../../../shared/state/same-value.ts";
import type { ConditionInput } from "../observations/condition-input.ts";
import { findNodeOptions, ROLL_CALL_PROBE } from "../observations/node-evaluation.ts";
import type { Reading } from "../observations/observation-reader.ts";

/** By node, the options whose values differ from the cluster's. */
export type FoundOptions = Readonly<Record<string, Cluster["options"]>>;

export function listFoundOptions(
  input: Pick<ConditionInput, "cluster" | "definition" | "readObservation">,
): FoundOptions {
  const { cluster, definition, readObservation } = input;
  const found = (definition.servers ? cluster.nodes : []).flatMap((node) => {
    const readings = [{ probe: ROLL_CALL_PROBE, reading: readObservation(node.name, ROLL_CALL_PROBE) }];
    const own = Object.entries(findNodeOptions({ ...input, node }, readings)).filter(
      ([name, value]) => !sameValue(value, cluster.options[name]),
    );
    return own.length > 0 ? [[node.name, Object.fromEntries(own)]] : [];
  });
  return Object.fromEntries(found);
}

/** Adds the found options to the cluster's nodes. For display only: an agent would take them for values that the cluster file states. */
export function withFound(cluster: Cluster, found: FoundOptions = {}): Cluster {
  if (Object.keys(found).length === 0) return cluster;
  const nodes = cluster.nodes.map((node) => ({ ...node, options: { ...node.options, ...found[node.name] } }));
  return { ...cluster, nodes };
}

/** Reads from a node's roll call where its host differs from the cluster file. */
export const readDrift = (rollCall: Reading): readonly string[] =>
  (rollCall.seen && readSite(rollCall.value)?.drift) || [];
