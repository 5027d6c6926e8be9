/**
 * What an expression can read besides probes, by its place in a definition. Agents and the controller build their scopes from this, and
 * `muster check` uses it for its checks.
 */
import type { ClusterNode } from "../../cluster/cluster.ts";

/** `node`, as every expression sees it. */
export const describeNode = ({ name, host, roles, id, port, member }: ClusterNode): ClusterNode => ({
  name,
  host,
  roles,
  id,
  port,
  member,
});

const DECLARED_FIELDS = ["name", "host", "roles", "id", "port", "member"] as const satisfies (keyof ClusterNode)[];
const CONTROLLER_FIELDS = [...DECLARED_FIELDS, "mayBear", "without", "down", "retired", "owed", "failed"] as const;
const CONTROLLER_NAMES = ["node", "declared", "option", "baseline", "mark", "row"] as const;

export const READABLE = {
  /** `askIf`, `rests` and `given` of a probe, which the agent evaluates. */
  probe: { names: ["node", "option"], nodeFields: DECLARED_FIELDS },
  /** An option's `found`, which the agent evaluates. */
  found: { names: ["found", "option"], nodeFields: [] },
  discovery: { names: [...CONTROLLER_NAMES, "found", "failed", "failureCode", "peers"], nodeFields: CONTROLLER_FIELDS },
  layout: { names: [...CONTROLLER_NAMES, "found", "failed", "failureCode"], nodeFields: CONTROLLER_FIELDS },
  /** A binding's `rows`, `identity` and `about`. */
  listing: { names: ["node", "declared", "option"], nodeFields: DECLARED_FIELDS },
  /** A binding's `is`, `detail` and `row`. */
  listedRow: { names: ["node", "declared", "option", "row"], nodeFields: DECLARED_FIELDS },
  /** Conditions, and whatever else the controller evaluates for one node. */
  node: { names: CONTROLLER_NAMES, nodeFields: CONTROLLER_FIELDS },
  /** An action's `given`. There `bearer` has only `node`, and `node.each` is the value that the command is about. */
  given: { names: [...CONTROLLER_NAMES, "bearer", "peers"], nodeFields: [...CONTROLLER_FIELDS, "each"] },
  /** Rules, notes and checks. */
  rule: {
    names: [...CONTROLLER_NAMES, "bearer", "peers"],
    nodeFields: [
      ...CONTROLLER_FIELDS,
      "startsAs",
      "unread",
      "stoppedAt",
      "missedBootstrap",
      "bootstrappedAt",
      "verb",
      "neighbours",
      "roleCounts",
    ],
  },
  /** A phase's `held`. */
  held: { names: [...CONTROLLER_NAMES, "self"], nodeFields: CONTROLLER_FIELDS },
  /** A named value is evaluated again wherever it is used. */
  value: {
    names: [...CONTROLLER_NAMES, "bearer", "peers", "self"],
    nodeFields: [...CONTROLLER_FIELDS, "each", "startsAs", "unread", "stoppedAt", "verb"],
  },
} as const;

export type Place = keyof typeof READABLE;

/** A scope that lacks a name of its place does not compile. `row` and `bearer` exist only while a listing shows them. */
export type ScopeAt<P extends Place> = Record<string, unknown> &
  Record<Exclude<(typeof READABLE)[P]["names"][number], "row" | "bearer">, unknown> & {
    readonly node: Record<(typeof READABLE)[P]["nodeFields"][number], unknown>;
  };

export const TYPE_NAMES: readonly string[] = ["int", "double", "string", "bool", "type", "null_type", "list", "map"];

const RESERVED: ReadonlySet<string> = new Set([...READABLE.value.names, ...TYPE_NAMES]);

export const isProbeVariable = (name: string): boolean => !RESERVED.has(name);
