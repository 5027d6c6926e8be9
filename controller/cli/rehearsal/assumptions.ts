/** The flags that a rehearsal adds to the rehearsed command, each with its reason: it adds none in silence. */
import type { Cluster } from "../../../shared/cluster/cluster.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { canDrain } from "../../cluster/plan/drain/roll-halves.ts";
import { listNodesOn } from "../../store/jobs/scope.ts";
import { type PlanFlags, planOptions } from "../commands/plan-flags.ts";
import { offlinePlan } from "../offline/offline-plan.ts";
import { BLACKOUT, type RehearseOptions } from "./rehearsal-options.ts";

type Asked = Pick<RehearseOptions, "verb" | "flags"> & { readonly file: string };

export interface SimulatedCluster {
  readonly cluster: Cluster;
  readonly definition: Definition;
  /** The initial bound nodes, such as the leader. */
  readonly boundNodes: Readonly<Record<string, string>>;
}

interface Assumption {
  readonly flags: PlanFlags;
  readonly says: string;
}

export function listAssumptions(asked: Asked, simulated: SimulatedCluster): Assumption[] {
  return [assumeOutage, assumeLeader, assumeAutostart, assumeWindow].flatMap(
    (assume) => assume(asked, simulated) ?? [],
  );
}

function assumeOutage(asked: Asked, simulated: SimulatedCluster): Assumption | null {
  if (asked.verb !== "patch" || asked.flags.outage?.includes(simulated.cluster.name)) return null;
  if (asked.flags.hosts && listNodesOn(simulated.cluster, asked.flags.hosts).length === 0) return null;
  const reasons = listRollBlockers(asked, simulated);
  if (reasons.length === 0) return null;
  const { name } = simulated.cluster;
  const says = `${name} cannot roll: ${reasons.join("; ")}. In production its patch needs --outage ${name}; the rehearsal assumes it.`;
  return { flags: { outage: [...(asked.flags.outage ?? []), name] }, says };
}

/** Those that follow from the product and the size of the cluster. */
function listRollBlockers({ file, flags }: Asked, { cluster, definition }: SimulatedCluster): string[] {
  if (!canDrain(definition)) return [`${definition.title} has no procedure that takes one host down at a time`];
  const options = { ...planOptions(flags), nodes: listNodesOn(cluster, flags.hosts ?? []) };
  const { refused } = offlinePlan({ verb: "roll", file, capture: null, options });
  const ofProduct = refused.filter(({ rule }) => rule in definition.requirements || rule in definition.rules);
  return [...new Set(ofProduct.map(({ message }) => message))];
}

/** A product whose copies can be compared needs none: the start reads the simulated ones, as it would in production. */
function assumeLeader({ verb, file, flags }: Asked, { definition, boundNodes }: SimulatedCluster): Assumption | null {
  if (verb !== "start" || flags.leader) return null;
  const uncompared = Object.entries(boundNodes).filter(([name]) => !definition.bindings[name]?.furthest);
  if (uncompared.length === 0) return null;
  const { refused } = offlinePlan({ verb, file, capture: null, options: planOptions(flags) });
  const [name, leader] = uncompared.find(([one]) => refused.some(({ rule }) => rule === `${one}-unknown`)) ?? [];
  if (leader === undefined) return null;
  const says = `In production Muster remembers the ${name} from its last stop. No stop was made here, so the rehearsal adds --leader ${leader}.`;
  return { flags: { leader }, says };
}

function assumeAutostart({ verb }: Asked, { cluster }: SimulatedCluster): Assumption | null {
  if (verb !== BLACKOUT || cluster.autostart) return null;
  return { flags: {}, says: `In production ${cluster.name} needs autostart: true for this; the rehearsal assumes it.` };
}

function assumeWindow({ verb, flags }: Asked, { cluster }: SimulatedCluster): Assumption | null {
  if (!cluster.windows || ["", BLACKOUT, "start"].includes(verb)) return null;
  const says = `${cluster.name} has maintenance windows. The rehearsal adds --override window, so that it runs at any time.`;
  return { flags: { override: [...(flags.override ?? []), "window"] }, says };
}
