/** What agents have found shows wherever a person reads a command or a path. */
import { expect, test } from "vitest";
import { planView } from "../../../../controller/api/messages/plan-message.ts";
import { nodeScope } from "../../../../controller/cluster/observations/node-evaluation.ts";
import type { ObservationReader } from "../../../../controller/cluster/observations/observation-reader.ts";
import { plan } from "../../../../controller/cluster/plan/create-plan.ts";
import type { PlanRequest } from "../../../../controller/cluster/plan/plan-types.ts";
import { runbookWork } from "../../../../controller/cluster/plan/runbook/runbook-work.ts";
import { nodeNamed } from "../../../../shared/cluster/cluster.ts";
import { readCluster } from "../../../../shared/cluster/load-cluster.ts";
import { loadDefinition } from "../../../../shared/definition/load-definition.ts";
import { decodeObservation, encodeObservation } from "../../../../shared/state/observation.ts";

const definitions = new Map([["etcd", loadDefinition("shared/products/etcd/product.yaml")]]);
const text =
  "cluster: k\nproduct: etcd\nnodes: { a: { roles: [member] }, b: { roles: [member], options: { unit: second } } }";
const { cluster, definition } = readCluster("k.yaml", text, definitions);
const options = { unit: "dcs", clientPort: 12379, address: "10.0.0.5", othersWithin: "1s" };

const readObservation: ObservationReader = (node, probe) =>
  node === "a" && probe === "roll-call"
    ? { seen: true, value: { digest: definition.digest, actions: {} }, ageMs: 0, id: "1", options }
    : { seen: false, why: "unknown", reason: "no answer" };

test("plan and runbook show each node's own unit, address and port", () => {
  const request = {
    ...{ cluster, definition, readObservation, verb: "start", probing: "live" },
    ...{
      options: { overrides: [], without: [], leader: null },
      clusterRecord: { bindings: {}, baseline: {}, debts: [] },
    },
  } as unknown as PlanRequest;
  const made = plan(request);
  const { phases = [] } = planView(made, cluster, definition, {
    madeMs: 0,
    earlier: [],
    byHand: runbookWork(made, request),
  });
  expect(phases.flatMap(({ does = [] }) => does.map(({ argv }) => argv?.at(-1)))).toEqual(["dcs", "second"]);
  const runbook = JSON.stringify(phases.map(({ byHand }) => byHand));
  for (const shown of ["start dcs", "start second", "10.0.0.5:12379"]) expect(runbook).toContain(shown);
});

test("an observation carries them, and cannot change an option of the whole cluster", () => {
  const names = { cluster: "k", node: "a", host: "a", probe: "unit", start: "s", boot: "b", asker: "", digest: "" };
  const sent = {
    ...names,
    token: 1,
    sequence: 1,
    atMs: 0,
    tookMs: 0,
    yields: { result: "seen", value: 1, options },
  } as const;
  expect(decodeObservation(encodeObservation(sent)).yields).toEqual(sent.yields);
  const input = { cluster, definition, readObservation, node: nodeNamed(cluster, "a"), baseline: {} };
  const { option } = nodeScope(input, [{ probe: "roll-call", reading: readObservation("a", "roll-call") }]);
  expect(option).toMatchObject({ unit: "dcs", othersWithin: "5m" });
});
