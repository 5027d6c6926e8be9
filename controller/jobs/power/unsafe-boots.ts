/** Refuses to power hosts off whose next boot would start a cluster in no order, where its definition says what that can cost. */

import { type Cluster, findNode } from "../../../shared/cluster/cluster.ts";
import { adviseBootSetup } from "../../../shared/definition/boot-setup.ts";
import { isHurried } from "../../cluster/plan/origin.ts";
import type { PlanOptions, Refusal } from "../../cluster/plan/plan-types.ts";
import { listed } from "../../cluster/run/model/truncate-evidence.ts";
import type { JobContext } from "../engine/kind.ts";
import type { PoweredHost } from "./sequence-power.ts";

const BOOT_UNSAFE = "boot-unsafe";

/** By cluster. A stop with a deadline asks no host, and a unit whose state cannot be read refuses nothing. */
export async function refuseUnsafeBoots(
  { agents, clusters, holds }: JobContext,
  steps: readonly PoweredHost[],
  options: PlanOptions,
): Promise<ReadonlyMap<string, Refusal>> {
  if (!options.powerOff || isHurried(options) || options.set?.holdAutostart === true) return new Map();
  // Reading a host's facts starts a process there.
  const hasRisk = (name: string): boolean => {
    const definition = clusters.known.get(name)?.definition;
    return definition !== undefined && adviseBootSetup(definition, []).risk !== "";
  };
  const reading = steps
    .filter((step) => step.leftOn === undefined && step.clusters.some(hasRisk))
    .map(async ({ host }) => {
      const facts = await agents.hostFacts(host).catch(() => null);
      return facts?.bootUnits ?? [];
    });
  const byCluster = Map.groupBy((await Promise.all(reading)).flat(), ({ cluster }) => cluster);
  const refusals = [...byCluster].flatMap(([name, units]): [string, Refusal][] => {
    const known = clusters.known.get(name);
    if (!known || known.cluster.nodes.length === 1 || known.cluster.options.holdAutostart === true) return [];
    const unheld = units.filter((unit) => {
      const node = findNode(known.cluster, unit.node);
      return node !== undefined && !holds.isHeldAtBoot(name, node);
    });
    const { disable, risk } = adviseBootSetup(known.definition, unheld);
    if (disable.length === 0) return [];
    const enabled = listed([...new Set(disable.map(({ unit }) => unit))]);
    const nodes = listed([...new Set(disable.map(({ node }) => node))]);
    const refusal: Refusal = {
      rule: BOOT_UNSAFE,
      message: `${enabled} is enabled, so the next boot starts ${nodes} without Muster: ${risk}`,
      passesWhen:
        "you add --hold-autostart, so that only muster start brings the cluster back; or the unit is disabled",
      override: BOOT_UNSAFE,
    };
    return [[name, refusal]];
  });
  return new Map(refusals);
}

/** Whether a power-off holds the cluster's units. A definition with an option of that name keeps them from starting by itself. */
export const holdsAutostart = ({ set }: PlanOptions, { options }: Cluster): boolean =>
  set?.holdAutostart === true && !("holdAutostart" in options);
