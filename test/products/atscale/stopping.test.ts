import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { evaluateOnNode } from "../../../controller/cluster/observations/node-evaluation.ts";
import { nodeNamed } from "../../../shared/cluster/cluster.ts";
import { yieldOf } from "../../../shared/parsers/parser.ts";
import { readSupervisorctl } from "../../../shared/parsers/supervisorctl.ts";
import { atscale, clusterOf } from "../../support/atscale-sight.ts";

const RECORDED = readFileSync(new URL("../../fixtures/supervisor/12-after-shutdown.out", import.meta.url), "utf8");

test.for([
  ["is shutting down", RECORDED, "unknown", "yes"],
  ["was shutting down long ago", RECORDED, "stale", "unknown"],
  ["refuses the user", "Server requires authentication", "unknown", "unknown"],
] as const)("whether a node is stopping if its supervisor %s", ([, stdout, why, holds]) => {
  const read = yieldOf(readSupervisorctl({ stdout, stderr: "", exit: 1 }));
  const readObservation = () => ({ seen: false, why, reason: "reason" in read ? read.reason : "" }) as const;
  const cluster = clusterOf();
  const node = nodeNamed(cluster, cluster.nodes[0]?.name ?? "");
  const question = { cluster, definition: atscale, node, readObservation, baseline: {} };
  const { stopping } = atscale.conditions;
  expect(stopping && evaluateOnNode(question, stopping, ["services"]).verdict.holds).toBe(holds);
});
