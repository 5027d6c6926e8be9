/** Bindings as wire messages. Each says how it is known, so that a remembered value never reads as observed. */

import type { Cluster } from "../../../shared/cluster/cluster.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { BindingStatusInput } from "../../../shared/wire/generated/muster/controller/v1/BindingStatus.ts";
import { type ObservedBinding, resolveBinding } from "../../cluster/observations/bindings.ts";
import type { ObservationReader } from "../../cluster/observations/observation-reader.ts";
import { oldestMs, type ReadingOn, readAgain, recordReadings } from "../../cluster/observations/unchanged-node.ts";
import type { ClusterSnapshot } from "../../cluster/plan/node-states.ts";
import { isRolling } from "../../cluster/plan/phases/turns.ts";
import type { PlannedBinding, RecordedBinding } from "../../cluster/plan/plan-types.ts";
import type { Run } from "../../cluster/run/model/run.ts";
import { NO_AGE, wireAge } from "./age.ts";

export function plannedBindings(
  bindings: Readonly<Record<string, PlannedBinding>>,
  definition: Definition,
  speed: number,
): BindingStatusInput[] {
  return Object.entries(bindings).map(([name, bound]) => ({
    name,
    node: bound.node,
    standing: bound.standing,
    detail: bound.detail,
    ageMs: wireAge(bound.ageMs, speed),
    title: titleOf(definition, name),
    by: [...bound.by],
    rows: rowsOf(bound.rows),
    about: bound.about ?? "",
  }));
}

const titleOf = (definition: Definition, name: string) => definition.bindings[name]?.title ?? name;
const rowsOf = (rows: Readonly<Record<string, string>> = {}) =>
  Object.entries(rows).map(([node, says]) => ({ node, says: sanitize(says) }));

/**
 * The bindings that the run uses. Those it observed after the plan are `seen`. A roll moves a binding by itself, so
 * from its first command on the bound node it shows what is observed now, or else says that this is the former one.
 */
export function runBindings(
  run: Run,
  definition: Definition,
  readObservation: ObservationReader,
  speed: number,
): BindingStatusInput[] {
  const { cluster, bound, plan, remembered } = run;
  return Object.entries(bound).map(([name, now]) => {
    const title = titleOf(definition, name);
    if (run.issued.has(now.node) && isRolling(plan)) {
      const snapshot = { cluster, definition, readObservation, baseline: plan.baseline };
      const seen = run.status.is !== "ended" && name in definition.bindings ? bindingNow(snapshot, name) : null;
      if (seen?.is !== "seen")
        return { name, node: now.node, standing: "earlier", detail: now.detail, ageMs: NO_AGE, title };
      const { node, detail, ageMs, by } = seen;
      return { name, node, standing: "seen", detail, ageMs: wireAge(ageMs, speed), title, by: [...by] };
    }
    const planned = plan.bindings[name];
    const asPlanned = planned?.node === now.node && planned.identity === now.identity && !remembered[name];
    const standing = asPlanned ? planned.standing : "seen";
    return { name, node: now.node, standing, detail: now.detail, ageMs: NO_AGE, title };
  });
}

/**
 * The observed bindings, or the remembered ones unless observations contradict them. `wallMs` (now) gives their age.
 */
export function statusBindings(
  snapshot: ClusterSnapshot,
  recordedBindings: Readonly<Record<string, RecordedBinding>>,
  wallMs: number,
  speed = 1,
): BindingStatusInput[] {
  return Object.keys(snapshot.definition.bindings).map((name) => ({
    ...statusBinding(snapshot, name, recordedBindings[name], wallMs, speed),
    title: titleOf(snapshot.definition, name),
  }));
}

function statusBinding(
  snapshot: ClusterSnapshot,
  name: string,
  recorded: RecordedBinding | undefined,
  wallMs: number,
  speed: number,
): BindingStatusInput {
  const bound = bindingNow(snapshot, name);
  switch (bound.is) {
    case "seen":
      return {
        name,
        node: bound.node,
        standing: "seen",
        detail: bound.detail,
        ageMs: wireAge(bound.ageMs, speed),
        by: [...bound.by],
        rows: rowsOf(bound.rows),
        about: bound.about,
      };
    case "disagreed":
      return { name, node: "", standing: "disagreed", detail: bound.reason, ageMs: NO_AGE, about: bound.about };
    case "absent":
    case "unmatched":
      return {
        name,
        node: "",
        standing: "unknown",
        detail: also(bound.reason, recorded),
        ageMs: NO_AGE,
        about: bound.about,
      };
    case "unknown":
      if (!recorded) return { name, node: "", standing: "unknown", detail: bound.reason, ageMs: NO_AGE };
      return {
        name,
        node: recorded.node,
        standing: recorded.standing === "confirmed-at-stop" ? "confirmed-at-stop" : "remembered",
        detail: recorded.detail,
        ageMs: wireAge(wallMs - recorded.atMs),
      };
  }
}

const also = (reason: string, recorded: RecordedBinding | undefined) =>
  recorded
    ? `${reason}; remembered: ${[recorded.node, recorded.detail].filter((part) => part !== "").join(" ")}`
    : reason;

interface Known<Value> {
  readonly definition: Definition;
  readonly readings: readonly ReadingOn[];
  readonly value: Value;
}

const bindings = new WeakMap<Cluster, Map<string, Known<ObservedBinding>>>();

const shown = new WeakMap<ClusterSnapshot, Map<string, ObservedBinding>>();

/** The same as `resolveBinding`, but resolved again only if a listing has changed: a status asks several times. */
function bindingNow(snapshot: ClusterSnapshot, name: string): ObservedBinding {
  const ofStatus = shown.get(snapshot) ?? new Map<string, ObservedBinding>();
  shown.set(snapshot, ofStatus);
  const known = ofStatus.get(name) ?? resolveAgain(snapshot, name);
  ofStatus.set(name, known);
  return known;
}

export const readBindings = (snapshot: ClusterSnapshot): Record<string, ObservedBinding> =>
  Object.fromEntries(Object.keys(snapshot.definition.bindings).map((name) => [name, bindingNow(snapshot, name)]));

function resolveAgain({ cluster, definition, readObservation }: ClusterSnapshot, name: string): ObservedBinding {
  const ofCluster = bindings.get(cluster) ?? new Map<string, Known<ObservedBinding>>();
  bindings.set(cluster, ofCluster);
  const known = ofCluster.get(name);
  const again = known?.definition === definition ? readAgain(known.readings, readObservation) : null;
  if (known && again) {
    const { value, readings } = known;
    if (value.is !== "seen") return value;
    const counts = readings.map(({ node }) => value.by.includes(node));
    return { ...value, ageMs: oldestMs(again, counts) };
  }
  const resolved = recordReadings(readObservation, (read) => resolveBinding(cluster, definition, name, read));
  ofCluster.set(name, { definition, ...resolved });
  return resolved.value;
}
