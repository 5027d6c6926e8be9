/** Captures a cluster through its agents: what each probe printed on each node. */
import type { Cluster } from "../../../shared/cluster/cluster.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import type { RawOutput } from "../../../shared/state/observation.ts";
import { readRaw } from "../../plan/capture-reader.ts";
import { probesOf } from "../../plan/required-probes.ts";
import { type ProbeAllDependencies, type ProbeAnswer, probeAll } from "./probe-all.ts";

export interface CapturedNode {
  readonly node: string;
  readonly host: string;
  readonly probes: readonly CapturedProbe[];
}

interface CapturedProbe {
  readonly probe: string;
  readonly output: RawOutput | { readonly missing: string };
}

/** In the order of the cluster file. */
export async function liveCapture(
  dependencies: ProbeAllDependencies,
  cluster: Cluster,
  definition: Definition,
): Promise<readonly CapturedNode[]> {
  const surveyed = await probeAll(dependencies, cluster, definition, { mode: { raw: true, once: false } });
  return cluster.nodes.map((node) => ({
    node: node.name,
    host: node.host,
    probes: probesOf(definition, node).map((probe) => ({
      probe,
      output: outputOf(definition, probe, surveyed.findAnswer(node.name, probe)),
    })),
  }));
}

/**
 * Leaves out outputs that the agent rejected for a reason that the text does not show (truncated or killed): a capture
 * would read more from them than was observed.
 */
function outputOf(definition: Definition, probe: string, answer: ProbeAnswer): CapturedProbe["output"] {
  if (answer.is === "silent") return { missing: answer.reason };
  const { yields, raw } = answer.observation;
  const declared = definition.probes[probe];
  if (!raw || !declared) return { missing: yields.result === "unknown" ? yields.reason : "its output was too long" };
  if (yields.result === "unknown" && readRaw(declared, raw).ok) return { missing: yields.reason };
  return raw;
}
