/** Reads what one node reports about its cluster's layout, for `muster discover` and for the comparison with the cluster file. Pure. */
import { z } from "zod";
import { type Evaluated, freeNames, type Scope } from "../../../../shared/definition/conditions/expression.ts";
import { variableOf } from "../../../../shared/definition/conditions/probe-variable.ts";
import { LIMITS } from "../../../../shared/limits.ts";
import type { FailureCode } from "../../../../shared/state/failure-code.ts";
import { type FoundServer, readSite, type Site } from "../../../../shared/state/found-server.ts";
import type { ConditionInput } from "../condition-input.ts";
import { nodeScope, ROLL_CALL_PROBE } from "../node-evaluation.ts";
import type { ObservationReader, Reading } from "../observation-reader.ts";

const text = z.string().max(LIMITS.nameCharacters * 4);
export const rolesSchema = z.array(text).max(LIMITS.names);

const memberSchema = z.object({
  name: text,
  /** The member's host, if its name does not show it. */
  host: text.optional(),
  /** All of the member's roles. Empty if they are unknown. */
  roles: rolesSchema.optional(),
  /** One of the member's roles, which may have others too. */
  role: text.optional(),
  runs: z.boolean().optional(),
  /** Whether the product counts the member towards its majority. */
  votes: z.boolean().optional(),
});

export interface ListedMember extends z.infer<typeof memberSchema> {
  /** Set if a binding lists the member, which may then have taken writes after the declared nodes had stopped. */
  readonly mayLead?: true;
  /** Set if only an earlier cluster file names the member. */
  readonly isDropped?: true;
}

export const membersSchema = z
  .array(z.union([memberSchema, text.transform((name): ListedMember => ({ name }))]))
  .max(LIMITS.listedRows);

export interface NodeReading {
  readonly scope: Scope;
  readonly site: Site | null;
  /** The node's servers by name. */
  readonly found: Readonly<Record<string, FoundServer>>;
  /** Why an expression has no usable value. */
  readonly explain: (source: string, result: Evaluated) => string;
}

/** Returns the addresses of the node's host. The list is empty if its agent has not reported them. */
export function readAddresses(readObservation: ObservationReader, node: string): readonly string[] {
  const rollCall = readObservation(node, ROLL_CALL_PROBE);
  const { address } = ((rollCall.seen && rollCall.value) || {}) as { address?: unknown };
  return typeof address === "string" ? [address] : (readNodeSite(readObservation, node)?.addresses ?? []);
}

/** Returns the addresses to which the node's host has resolved the members that the node lists, keyed by name in lower case. */
export const readResolvedNames = (readObservation: ObservationReader, node: string): Map<string, readonly string[]> =>
  new Map(readNodeSite(readObservation, node)?.resolved?.map(({ name, addresses }) => [name, addresses]));

function readNodeSite(readObservation: ObservationReader, node: string): Site | null {
  const rollCall = readObservation(node, ROLL_CALL_PROBE);
  return rollCall.seen ? readSite(rollCall.value) : null;
}

export function readNodeLayout(input: ConditionInput, probes: readonly string[], withRow: boolean): NodeReading {
  const { node, readObservation } = input;
  const readings = probes.map((probe) => ({ probe, reading: readObservation(node.name, probe) }));
  const site = readNodeSite(readObservation, node.name);
  const own = site?.servers.filter(({ server, unit }) => site.units[server] === unit) ?? [];
  const found = Object.fromEntries(own.map((one) => [one.server, one]));
  // Expressions can read why a probe has no value, because that shows what a person must supply.
  const failed = readings.flatMap(({ probe, reading }) => (reading.seen ? [] : [[variableOf(probe), reading.reason]]));
  const scope: Scope = {
    found,
    failed: Object.fromEntries(failed),
    failureCode: Object.fromEntries(readings.map(({ probe, reading }) => [variableOf(probe), readCode(reading)])),
    ...nodeScope(input, readings, withRow),
  };
  const explain = (source: string, result: Evaluated): string => {
    if (result.known) return "the definition's expression has a value of another type";
    const read = readings.filter(({ probe, reading }) => !reading.seen && freeNames(source).has(variableOf(probe)));
    const unseen = read.find(({ probe }) => variableOf(probe) === result.absent) ?? read[0];
    return unseen && !unseen.reading.seen ? `${unseen.probe}: ${unseen.reading.reason}` : result.reason;
  };
  return { scope, site, found, explain };
}

function readCode(reading: Reading): FailureCode | "" {
  if (reading.seen) return "";
  return reading.code ?? (reading.why === "not-asked" || reading.why === "not-looked" ? "not-asked" : "other");
}
