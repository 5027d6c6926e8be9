/**
 * Records which silent nodes the product itself lists as down. The cluster has then reacted to their absence, so a start need not wait for
 * them.
 */

import { agentPresence } from "../../cluster/observations/agent-presence.ts";
import { compareLayout } from "../../cluster/observations/layout/compare-layout.ts";
import { type ClusterSnapshot, nodeStateNow } from "../../cluster/plan/node-states.ts";
import { EMPTY_CLUSTER_RECORD } from "../../cluster/plan/plan-types.ts";
import { arrangeCluster, isNeededAtStart } from "../../cluster/plan/walk/members.ts";
import { isEveryRoleUp } from "../../cluster/run/model/ran-without.ts";
import { clusterRecordLog } from "../../store/projection.ts";
import type { BindingRecorderDependencies } from "./binding-recorder.ts";

export async function recordAbsences(
  { store, observations, clock }: BindingRecorderDependencies,
  snapshot: ClusterSnapshot,
): Promise<void> {
  const { cluster } = snapshot;
  const { ranWithout = [], isStoppedOnPurpose } = store.state.clusterRecords.get(cluster.name) ?? EMPTY_CLUSTER_RECORD;
  const { running } = compareLayout(snapshot);
  const changed = cluster.nodes.filter(({ name }) => running?.get(name) === ranWithout.includes(name));
  if (changed.length === 0) return;
  const order = arrangeCluster(snapshot);
  const needed = changed.filter((node) => isNeededAtStart(order, node));
  const back = needed.flatMap(({ name }) => (ranWithout.includes(name) ? name : []));
  const down = needed.flatMap(({ name, host }) =>
    !ranWithout.includes(name) && agentPresence(observations, host, clock.now()).is === "silent" ? name : [],
  );
  const isProven =
    down.length > 0 && !isStoppedOnPurpose && isEveryRoleUp(cluster.nodes.map((node) => nodeStateNow(snapshot, node)));
  if (back.length === 0 && !isProven) return;
  await store.write(clusterRecordLog(cluster.name), {
    type: "absences-listed",
    atMs: clock.wall(),
    ignorable: true,
    gone: isProven ? down : [],
    back,
  });
}
