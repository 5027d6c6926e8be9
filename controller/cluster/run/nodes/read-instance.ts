/** Tells one start of a node's server from the next, so that a restart is noticed even if no probe saw the server down. Pure. */

import { nodeNamed } from "../../../../shared/cluster/cluster.ts";
import type { UnitShown } from "../../../../shared/parsers/systemctl-show.ts";
import { hasEnded } from "../../observations/observation-reader.ts";
import { probesReadBy } from "../../plan/required-probes.ts";
import { listInstanceUnits } from "../../plan/rollout/rollout.ts";
import type { Instance } from "../../plan/rollout/rollout-types.ts";
import { currentObservations } from "../base/current-observations.ts";
import type { DecisionInput, Effect } from "../base/decision.ts";
import type { Run } from "../model/run.ts";
import { truncateEvidence } from "../model/truncate-evidence.ts";
import { readExpression } from "./evaluate-node.ts";

const OF_DEFINITION = "server";

export interface InstanceReading {
  readonly instance: Instance;
  /** Whether every probe that identifies the instance has ended. */
  readonly isAnswered: boolean;
  readonly probeRequest: Effect;
}

export function readInstance(run: Run, input: DecisionInput, node: string, watermark = run.watermark): InstanceReading {
  const { definition } = input;
  const declared = nodeNamed(run.cluster, node);
  const units = listInstanceUnits(definition, declared);
  const read = currentObservations(run, input, watermark);
  const instance: Record<string, string> = {};
  for (const probe of units) {
    const reading = read(node, probe);
    const pid = reading.seen && (reading.value as UnitShown).mainPid;
    if (pid) instance[probe] = `pid ${pid}`;
  }
  const own = definition.instance ? readExpression(run, input, node, definition.instance, watermark) : null;
  for (const [i, part] of (own?.known ? [own.value].flat() : []).entries())
    if (part !== "")
      instance[i === 0 ? OF_DEFINITION : `${OF_DEFINITION} process ${i}`] = truncateEvidence([String(part)]);
  const probes = [
    ...new Set([...units, ...(definition.instance ? probesReadBy(definition, declared, [definition.instance]) : [])]),
  ];
  return {
    instance,
    isAnswered: probes.every((probe) => hasEnded(read(node, probe))),
    probeRequest: { do: "probe", node, probes, watermark: run.watermark },
  };
}

/** Describes each part of an instance that is known both times and differs, as in "unit was pid 7, now pid 9". */
export const listRestarts = (before: Instance, now: Instance): string[] =>
  Object.entries(before).flatMap(([part, was]) =>
    (now[part] ?? was) === was ? [] : `${part} was ${was}, now ${now[part]}`,
  );
