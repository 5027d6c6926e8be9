/**
 * Tells agents which controllers were removed, and which servers the NATS group has. Every call to an agent carries both; this file makes a
 * call so that hosts that are called for nothing else learn them too.
 */
import type { MemberList } from "../../access/member-list.ts";
import { removedControllerKeys } from "../../access/members.ts";
import type { ObservationStore } from "../../cluster/observations/observation-store.ts";
import type { Agents } from "./agents.ts";

export interface TellRemovalsOptions {
  /** Null in a rehearsal. */
  readonly members: MemberList | null;
  readonly agents: Pick<Agents, "describe">;
  readonly observations: Pick<ObservationStore, "agents">;
  readonly hasGroup: boolean;
  /** Whether this controller leads. Agents obey only the leader. */
  readonly leads: () => boolean;
}

/** Returns a function that tells one host, or all that have reported. It is also called whenever a controller's membership changes. */
export function tellRemovals({
  members,
  agents,
  observations,
  leads,
  hasGroup,
}: TellRemovalsOptions): (host?: string) => void {
  const tell = (host?: string) => {
    if (!members || !leads() || (!hasGroup && removedControllerKeys(members.all).length === 0)) return;
    // A host that does not answer is told by the next call, or when its agent reports again.
    for (const one of host === undefined ? observations.agents.keys() : [host])
      agents.describe(one, true).catch(() => {});
  };
  members?.onChange((changed) => {
    if (changed.some(({ kind }) => kind === "controller")) tell();
  });
  return tell;
}
