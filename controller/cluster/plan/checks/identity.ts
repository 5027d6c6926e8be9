/**
 * Reads a node's identity (its name, cluster, data folder and place in replication), and builds the checks that it stays the same. Pure.
 */

import type { ClusterNode } from "../../../../shared/cluster/cluster.ts";
import type { IdentityPart, IdentityPartDefinition } from "../../../../shared/definition/schema/identity-schema.ts";
import type { CheckDefinition, Definition } from "../../../../shared/definition/schema.ts";
import { memoizeLast } from "../../../../shared/memoize-last.ts";
import type { ClusterSnapshot } from "../node-states.ts";
import { readValue } from "../phases/given-values.ts";
import { probesReadBy } from "../required-probes.ts";
import type { Identity } from "../unfinished/changes.ts";

const TITLES: Readonly<Record<IdentityPart, string>> = {
  name: "name",
  cluster: "cluster",
  data: "data folder",
  replication: "place in replication",
};
const PARTS = Object.keys(TITLES) as IdentityPart[];

/** The override that lets every node of a run come back with another data folder. It waives no other check. */
export const MOVES_DATA = "moves-data";

type NamedCheck = readonly [name: string, check: CheckDefinition];

export type RecordCheck = readonly [...NamedCheck, part: IdentityPart];

const listParts = ({ identity = {} }: Definition): (readonly [IdentityPart, IdentityPartDefinition])[] =>
  PARTS.flatMap((part) => (identity[part] ? [[part, identity[part]] as const] : []));

function buildCheck(
  part: IdentityPart,
  { on, verbs, passesWhen, rule = `keeps-${part}` }: IdentityPartDefinition,
  { was, now, says }: { readonly was: string; readonly now: string; readonly says: string },
): NamedCheck {
  const check = {
    on,
    verbs,
    interrupts: false,
    passes: `string(${now}) == string(${was})`,
    says: `"${says} another ${TITLES[part]}: " + string(${now}) + " instead of " + string(${was})`,
    passesWhen: passesWhen ?? `its configuration gives it the ${TITLES[part]} that it had`,
  };
  return [rule, check];
}

/** The definition's own checks, and those that compare a running server with its configuration. */
export const listDefinedChecks = memoizeLast((definition: Definition): Readonly<Record<string, CheckDefinition>> => {
  const ofIdentity = listParts(definition).flatMap(([part, written]) =>
    written.is && written.next
      ? [buildCheck(part, written, { was: written.is, now: written.next, says: "would start with" })]
      : [],
  );
  return { ...definition.checks, ...Object.fromEntries(ofIdentity.filter(([name]) => !definition.checks?.[name])) };
});

/**
 * Returns the checks that compare a node with its recorded identity, which they read as `baseline.identity`. `side` selects the running
 * server (`is`) or its configuration (`next`).
 */
export function listRecordChecks(definition: Definition, side: "is" | "next"): RecordCheck[] {
  const says = side === "is" ? "has come back with" : "would start with";
  return listParts(definition).flatMap(([part, written]) => {
    const now = written[side];
    return now ? [[...buildCheck(part, written, { was: `baseline.identity.${part}`, now, says }), part] as const] : [];
  });
}

/** Reads a node's identity from its server, or else from its configuration. A part that cannot be read is left out. */
export function readIdentity(snapshot: ClusterSnapshot, node: ClusterNode): Identity {
  const known = listParts(snapshot.definition).flatMap(([part, { is, next }]) => {
    const results = [is, next].flatMap((source) => (source ? readValue({ snapshot, scope: {} }, node, source) : []));
    const first = results.find((result) => result.known);
    return first?.known ? [[part, String(first.value)]] : [];
  });
  return Object.fromEntries(known);
}

export const listIdentityProbes = (definition: Definition, node: ClusterNode): string[] =>
  probesReadBy(
    definition,
    node,
    listParts(definition).flatMap(([, { is, next }]) => [is, next].filter((source) => source !== undefined)),
  );

/** Returns the titles of the identity's parts that the product's configuration does not show. */
export const listUnshownParts = ({ identity = {} }: Definition): string[] =>
  PARTS.flatMap((part) => (identity[part]?.next ? [] : TITLES[part]));
