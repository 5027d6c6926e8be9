/**
 * What a run's event claims was seen, node by node. From the vendor's documentation alone, neither from the definition nor from the model.
 */
import type { UnstampedEvent } from "../../../controller/cluster/run/base/decision.ts";
import type { ProductModel, ProductScene } from "../products/model.ts";
import type { Log } from "./log-book.ts";

export interface Relied {
  readonly node: string;
  readonly probes: readonly string[];
  /** One of them is enough. */
  readonly any: boolean;
}

/** By product and condition: the probes that must have been seen. `PROBE@ROLE`: only on a node with that role. */
const EVIDENCE: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>> = {
  atscale: {
    stopped: ["services", "processes", "ports"],
    up: ["services", "ping@engine", "ping@query-engine", "postgres@engine", "postgres@database"],
    drained: ["balancer"],
    undrained: ["balancer"],
  },
  ocient: {
    ready: ["rolehostd", "port@sql"],
    listening: ["rolehostd", "port@sql"],
    stopped: ["rolehostd", "age", "lat@loader", "lat-processes@loader", "port@sql"],
    "pipelines-stopped": ["pipelines"],
    "pipelines-resumed": ["pipelines"],
    "lat-up": ["lat"],
    "lat-down": ["lat", "lat-processes"],
  },
  singlestore: {
    stopped: ["nodes", "processes"],
    started: ["nodes"],
    connectable: ["nodes"],
    recovered: ["nodes", "databases"],
    attachable: ["nodes", "databases"],
    up: ["nodes", "databases@leaf"],
    "as-found": ["cluster"],
    counted: ["placement"],
    detached: ["nodes"],
    attached: ["nodes", "numbers"],
    settled: ["nodes", "databases"],
    "autostart-held": ["unit"],
    "autostart-restored": ["unit"],
  },
};

export function listEvidence(
  model: ProductModel,
  { declared: { nodes }, definitionOf }: ProductScene,
  node: string,
  condition: string,
): readonly string[] {
  const definition = definitionOf?.[node] ?? model.definition;
  const probes = Object.keys(definition.probes);
  // A single probe shows everything.
  if (probes.length === 1) return condition === "" ? [] : probes;
  const roles = nodes.find(({ name }) => name === node)?.roles ?? [];
  return (EVIDENCE[definition.product]?.[condition] ?? []).flatMap((entry) => {
    if (entry === "postgres@engine" && nodes.some((one) => one.roles.includes("database"))) return [];
    const [probe = "", role] = entry.split("@");
    return role === undefined || roles.includes(role) ? [probe] : [];
  });
}

export function reliedOn(model: ProductModel, scene: ProductScene, log: Log, event: UnstampedEvent): Relied[] {
  switch (event.type) {
    case "step-seen":
    case "step-already": {
      if (log.actionOf(event.phase) === "check-roll-call")
        return [{ node: event.node, probes: ["roll-call"], any: false }];
      return [
        {
          node: event.node,
          probes: listEvidence(model, scene, event.node, log.untilOf(event.phase) ?? ""),
          any: false,
        },
        ...listMasterEvidence(scene, ["attached", "settled", "balanced"], log.untilOf(event.phase)),
      ];
    }
    // It was also seen that the goal was not reached yet: any single probe shows that.
    case "command-issued":
      // About what delays another node: that node was probed, not this one.
      if (event.remedy) return [];
      return [
        { node: event.node, probes: listEvidence(model, scene, event.node, log.untilOf(event.phase) ?? ""), any: true },
        ...listMasterEvidence(scene, ["detached", "attached"], log.untilOf(event.phase)),
      ];
    default:
      return [];
  }
}

/** Only SingleStore's master knows whether a leaf is attached. */
const listMasterEvidence = ({ declared }: ProductScene, conditions: string[], until: string | null): Relied[] =>
  declared.nodes
    .filter(({ roles }) => roles.includes("master-aggregator") && conditions.includes(until ?? ""))
    .map(({ name }) => ({ node: name, probes: ["cluster"], any: false }));

/** The node that a command is about. If another one runs it, its name follows the attempt. */
export const findSubject = (id: string): string => /\/\d+-([^/]+)$/.exec(id)?.[1] ?? id.split("/")[2] ?? "";
