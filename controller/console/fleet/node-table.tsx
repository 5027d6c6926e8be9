/** The nodes of a cluster: what is seen of each, and what autostart is about to do with it. */

import { nameNodeState } from "../../../shared/wire/shown-states.ts";
import type { ClusterStatus, NodeStatus } from "../messages.ts";
import { Evidence } from "../parts/evidence.tsx";
import { Ago } from "../parts/page-parts.tsx";
import { State } from "../parts/state.tsx";
import { type Column, Table } from "../parts/table.tsx";

const FIRST_NODES = 100;

const AUTOSTART: Readonly<Record<string, string>> = {
  starting: "autostart is starting it",
  waiting: "autostart waits",
  blocked: "autostart is blocked",
};

/** A state for `State`; empty unless autostart is to bring this node back. */
export const findAutostart = ({ autostart }: ClusterStatus, node: string): string =>
  (autostart?.nodes.includes(node) && AUTOSTART[autostart.state]) || "";

export function NodeState({ cluster, node }: { readonly cluster: ClusterStatus; readonly node: NodeStatus }) {
  const autostart = findAutostart(cluster, node.node);
  // Autostart knows of the reboot: that it was up is from before.
  const state = autostart && node.state === "up" ? "unknown" : nameNodeState(node);
  return (
    <>
      <State is={state} /> {autostart && <State is={autostart} />}
    </>
  );
}

const VERSION: Column<NodeStatus> = { heading: "Version", cell: ({ version }) => version };

export function NodeTable({ cluster }: { readonly cluster: ClusterStatus }) {
  const { nodes } = cluster;
  const columns: Column<NodeStatus>[] = [
    {
      heading: "Node",
      cell: ({ node, host }) => (
        <>
          {node} {host !== node && <span class="dim">on {host}</span>}
        </>
      ),
    },
    { heading: "State", class: "corner", cell: (node) => <NodeState cluster={cluster} node={node} /> },
    { heading: "Roles", cell: ({ roles, bindings }) => [roles.join(" + "), ...bindings].join(" · ") },
    ...(nodes.some(({ version }) => version !== "") ? [VERSION] : []),
    { heading: "Evidence", cell: describeEvidence },
    { heading: "Checked", class: "end", cell: ({ ageMs }) => <Ago ms={ageMs} /> },
  ];
  const isUp = ({ state }: NodeStatus) => Number(state === "up");
  const rows = nodes.length > FIRST_NODES ? nodes.toSorted((a, b) => isUp(a) - isUp(b)) : nodes;
  return <Table of="nodes" columns={columns} rows={rows} keyOf={({ node }) => node} first={FIRST_NODES} />;
}

function describeEvidence({ evidence, state, needsRestart, restartReason }: NodeStatus) {
  return (
    <div>
      <Evidence text={evidence} />
      {needsRestart === "yes" && <strong> · Needs a restart ({restartReason})</strong>}
      {needsRestart === "unknown" && state !== "unknown" && (
        <span class="dim"> · It is not known whether it needs a restart ({restartReason})</span>
      )}
    </div>
  );
}
