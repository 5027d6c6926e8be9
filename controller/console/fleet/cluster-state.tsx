/** The state of a cluster. The API says "stopping" for as long as a stop is open, even while it is paused. */
import { describeShutdowns, nameClusterState } from "../../../shared/wire/shown-states.ts";
import { isStale } from "../live/tab-stream.ts";
import type { ClusterStatus } from "../messages.ts";
import { dateAndTime } from "../parts/sentence.ts";
import { State } from "../parts/state.tsx";

type Shown = Pick<ClusterStatus, "state" | "runState" | "up"> & Partial<Pick<ClusterStatus, "health">>;

export function ClusterState({ of: cluster }: { readonly of: Shown }) {
  const { runState, health } = cluster;
  if (isStale.value) return <State is="unknown" />;
  if (runState === "paused" || runState === "aborting") return <State is={runState} />;
  const state = nameClusterState(cluster);
  // A cluster with a problem is never green.
  return <State is={state} as={state === "up" ? health?.severity : undefined} />;
}

/** What is down on purpose, and what Muster cannot check. */
export function HealthNotes({ cluster: { health } }: { readonly cluster: ClusterStatus }) {
  if (!health) return null;
  return (
    <>
      {[...describeShutdowns(health, dateAndTime).map((text) => `${text}.`), ...health.unchecked].map((text) => (
        <p key={text} class="dim">
          {text}
        </p>
      ))}
    </>
  );
}
