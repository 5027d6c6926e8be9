/** The state of a cluster. The API says "stopping" for as long as a stop is open, even while it is paused. */
import { isStale } from "../live/tab-stream.ts";
import type { ClusterStatus } from "../messages.ts";
import { State } from "../parts/state.tsx";

export function ClusterState({ of: { state, runState } }: { readonly of: Pick<ClusterStatus, "state" | "runState"> }) {
  if (isStale.value) return <State is="unknown" />;
  return <State is={runState === "paused" || runState === "aborting" ? runState : state} />;
}
