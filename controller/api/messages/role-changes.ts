/** Compares the roles of the plan with the current ones, node by node, for a run that paused because they changed. */

import type { Definition } from "../../../shared/definition/schema.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { RolesChangedInput } from "../../../shared/wire/generated/muster/controller/v1/RolesChanged.ts";
import { candidates, type ObservedBinding, resolveBinding } from "../../observations/bindings.ts";
import { latestObservations, type ObservationStore } from "../../observations/observation-store.ts";
import type { Run } from "../../run/model/run.ts";
import { wireAge } from "./age.ts";

/** Null if nothing changed. `now`: monotonic milliseconds of the fleet's clock. */
export function rolesChanged(
  run: Run,
  definition: Definition,
  observations: ObservationStore,
  now: number,
): RolesChangedInput | null {
  const instead = run.seenInstead;
  const binding = instead ? definition.bindings[instead.binding] : undefined;
  if (!instead || !binding) return null;
  const planned = run.plan.bindings[instead.binding];
  const seen = resolveBinding(
    run.cluster,
    definition,
    instead.binding,
    latestObservations(observations, run.cluster.name, now, definition),
  );
  const title = binding.title;
  return {
    title,
    plannedMs: run.startedAtMs,
    nodes: candidates(run.cluster, binding).map(({ name }) => ({
      node: name,
      planned: role(planned?.rows?.[name], title, run.bound[instead.binding]?.node === name, planned?.detail ?? ""),
      now: sanitize(nowOf(seen, name, title, instead)),
    })),
    by: seen.is === "seen" ? [...seen.by] : [],
    lookAgeMs: wireAge(seen.is === "seen" ? seen.ageMs : null),
    disputed: seen.is === "seen" ? "" : sanitize(seen.reason),
  };
}

/** Without a current observation, uses what made the run pause. */
function nowOf(seen: ObservedBinding, name: string, title: string, instead: { node: string; detail: string }): string {
  if (seen.is === "seen") return role(seen.rows[name], title, seen.node === name, seen.detail);
  return role(undefined, title, instead.node === name, instead.detail);
}

function role(row: string | undefined, title: string, bears: boolean, detail: string): string {
  if (row !== undefined) return row;
  return bears ? [title, detail].filter((part) => part !== "").join(" ") : `not ${title}`;
}
