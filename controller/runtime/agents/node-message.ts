/** Converts a declared node to the message that agents receive. */
import type { Cluster, ClusterNode } from "../../../shared/cluster/cluster.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { memoizeLast } from "../../../shared/memoize-last.ts";
import type { NodeInput } from "../../../shared/wire/generated/muster/agent/v1/Node.ts";

/**
 * Builds the message with only the options that the cluster file sets: the same digest of the definition means the same defaults, and a
 * host may pin its own.
 */
export function nodeMessage(
  cluster: Cluster,
  definition: Definition,
  node: ClusterNode,
  digest = definition.digest,
): NodeInput {
  return {
    cluster: cluster.name,
    node: node.name,
    product: cluster.product,
    roles: [...node.roles],
    digest,
    optionsJson: node.options
      ? JSON.stringify({ ...JSON.parse(optionsOf(cluster, definition)), ...node.options })
      : optionsOf(cluster, definition),
    keysJson: keysOf(node),
  };
}

// Memoized because every probe and every command carries the keys.
const keysOf = memoizeLast((node: ClusterNode) =>
  JSON.stringify({ id: node.id, port: node.port, member: node.member }),
);
const optionsOf = memoizeLast((cluster: Cluster, definition: Definition) => {
  const options = Object.entries(cluster.options).filter(
    ([name, value]) =>
      cluster.stated?.includes(name) || JSON.stringify(value) !== JSON.stringify(definition.options[name]?.default),
  );
  return JSON.stringify(Object.fromEntries(options));
});
