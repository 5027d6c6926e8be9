/** Finds logins that no longer work, and reports them as one refusal, however many rules they keep from being checked. Pure. */

import type { ClusterNode } from "../../../../shared/cluster/cluster.ts";
import type { ProbeDefinition } from "../../../../shared/definition/schema/probe-schema.ts";
import type { Definition } from "../../../../shared/definition/schema.ts";
import { listNames } from "../../../../shared/document/nearest.ts";
import { memoizeLast } from "../../../../shared/memoize-last.ts";
import type { FailureCode } from "../../../../shared/state/failure-code.ts";
import { formatCount } from "../../../../shared/text.ts";
import { findNodeOptions } from "../../observations/node-evaluation.ts";
import type { ClusterSnapshot } from "../node-states.ts";
import type { PlanRequest, Refusal } from "../plan-types.ts";
import { probesOf } from "../required-probes.ts";
import { applyOverrides } from "./overrides.ts";

const LOGIN_RULE = "login-refused";
/** The failure codes of a broken login. `login-required` is not one: where a site has set up no login, a definition may do without. */
const CODES: readonly (FailureCode | undefined)[] = ["login-refused", "secret-missing"];

export interface RefusedLogin {
  readonly node: string;
  /** The server's own words. */
  readonly reason: string;
  /** Where the login is stored, as "FILE on HOST". */
  readonly place: string;
}

/** The probes that log in, each with the option that names the file of its login. */
const listLoginProbes = memoizeLast(({ probes, options }: Definition): ReadonlyMap<string, string> => {
  const files = Object.keys(options).filter(
    (name) => /passwordFile$/i.test(name) || String(options[name]?.default).startsWith("/etc/muster/"),
  );
  return new Map(
    Object.entries(probes).flatMap(([probe, written]) =>
      files.flatMap((file) => (JSON.stringify(written).includes(`{${file}}`) ? [[probe, file] as const] : [])),
    ),
  );
});

export function findRefusedLogins(
  snapshot: Omit<ClusterSnapshot, "baseline">,
  node: ClusterNode,
  isCounted: (probe: ProbeDefinition | undefined) => boolean = () => true,
): RefusedLogin[] {
  const { cluster, definition, readObservation } = snapshot;
  const probes = probesOf(definition, node);
  return probes.flatMap((probe) => {
    const option = listLoginProbes(definition).get(probe);
    if (option === undefined || !isCounted(definition.probes[probe])) return [];
    const reading = readObservation(node.name, probe);
    if (reading.seen || !CODES.includes(reading.code)) return [];
    const readings = probes.map((one) => ({ probe: one, reading: readObservation(node.name, one) }));
    const file = findNodeOptions({ cluster, definition, node }, readings)[option] || `the file of the option ${option}`;
    return { node: node.name, reason: reading.reason, place: `${file} on ${node.host}` };
  });
}

interface Evaluated {
  readonly refused: readonly Refusal[];
  readonly overridden: readonly string[];
}

/**
 * Replaces the refusals that a broken login has caused with a single one. The returned `isRepetition` tells whether a warning or note would
 * only quote the same error again.
 */
export function mergeLoginRefusals(
  request: PlanRequest,
  evaluated: Evaluated,
): Evaluated & { readonly isRepetition: (text: string) => boolean } {
  const logins =
    evaluated.refused.length === 0 ? [] : request.cluster.nodes.flatMap((node) => findRefusedLogins(request, node));
  const findQuoted = (text: string): RefusedLogin | undefined => logins.find(({ reason }) => text.includes(reason));
  const { caused = [], others = [] } = Object.groupBy(evaluated.refused, ({ message }) =>
    findQuoted(message) ? "caused" : "others",
  );
  const first = findQuoted(caused[0]?.message ?? "");
  if (!first) return { ...evaluated, isRepetition: () => false };
  const overrides = caused.flatMap(({ override, risk }) => (risk ? [] : (override ?? [])));
  const isOverridable = overrides.length === caused.length;
  if (isOverridable && request.options.overrides.includes(LOGIN_RULE))
    return {
      refused: others,
      overridden: [...evaluated.overridden, ...applyOverrides(caused, overrides).overridden],
      isRepetition: () => false,
    };
  const listOnce = (texts: readonly string[]): string => listNames([...new Set(texts)]);
  const merged: Refusal = {
    rule: LOGIN_RULE,
    message: `Muster cannot log in to ${listOnce(logins.map(({ node }) => node))}: ${first.reason}`,
    passesWhen: `the login in ${first.place} works. Until then Muster cannot make ${formatCount(new Set(caused.map(({ rule }) => rule)).size, "check")}`,
    override: isOverridable ? LOGIN_RULE : null,
  };
  return { ...evaluated, refused: [merged, ...others], isRepetition: (text) => findQuoted(text) !== undefined };
}
