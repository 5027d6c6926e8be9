/** Plans of a RabbitMQ cluster from what its hosts print. */
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { captureReader } from "../../../controller/cluster/plan/capture-reader.ts";
import { plan } from "../../../controller/cluster/plan/create-plan.ts";
import type { ClusterSnapshot } from "../../../controller/cluster/plan/node-states.ts";
import { type ClusterRecord, EMPTY_CLUSTER_RECORD, type Plan } from "../../../controller/cluster/plan/plan-types.ts";
import { readCluster } from "../../../shared/cluster/load-cluster.ts";
import { loadDefinition } from "../../../shared/definition/load-definition.ts";
import type { RawOutput } from "../../../shared/state/observation.ts";
import { readVerb } from "../../../shared/verbs.ts";

export const definition = loadDefinition(
  fileURLToPath(new URL("../../../shared/products/rabbitmq/product.yaml", import.meta.url)),
);

/** By probe. */
export type Outputs = Record<string, RawOutput>;

export const print = (output: unknown): RawOutput => ({
  exit: 0,
  stdout: typeof output === "string" ? output : JSON.stringify(output),
  stderr: "",
});

/** A real output of `rabbitmqctl cluster_status`. */
export function readFixture(name: string): RawOutput {
  const text = readFileSync(new URL(`../../fixtures/rabbitmq/${name}`, import.meta.url), "utf8");
  return name.endsWith(".err") ? { exit: 69, stdout: "", stderr: text } : print(text);
}

export const STOPPED: Outputs = {
  unit: print("LoadState=loaded\nActiveState=inactive\nSubState=dead\nMainPID=0\n"),
  ports: print({ ports: [{ port: 5672, state: "closed" }] }),
};

export const showRunning = (cluster: RawOutput, state = "open"): Outputs => ({
  unit: print("LoadState=loaded\nActiveState=active\nSubState=running\nMainPID=7\n"),
  ports: print({ ports: [{ port: 5672, state }] }),
  cluster,
});

interface Settings {
  readonly without?: readonly string[];
  readonly options?: object;
  readonly members?: Readonly<Record<string, string>>;
  readonly baseline?: ClusterRecord["baseline"];
}

export function readSnapshot(nodes: Record<string, Outputs>, settings: Settings = {}): ClusterSnapshot {
  const { options = {}, members = {}, baseline = {} } = settings;
  const declared = Object.keys(nodes).map((name) => [name, { roles: ["member"], member: members[name] }]);
  const file = JSON.stringify({ cluster: "mq", product: "rabbitmq", options, nodes: Object.fromEntries(declared) });
  const { cluster } = readCluster("mq.yaml", file, new Map([["rabbitmq", definition]]));
  return {
    cluster,
    definition,
    baseline,
    readObservation: captureReader({ cluster: "mq", taken: 0, nodes }, definition),
  };
}

export function makePlan(verb: string, nodes: Record<string, Outputs>, settings: Settings = {}): Plan {
  const { baseline, ...snapshot } = readSnapshot(nodes, settings);
  return plan({
    ...snapshot,
    verb: readVerb(verb),
    probing: "capture",
    clusterRecord: { ...EMPTY_CLUSTER_RECORD, baseline },
    options: { overrides: [], without: settings.without ?? [], leader: null },
  });
}

export const listRefusals = ({ refused }: Plan): string[] => refused.map(({ rule, override }) => override ?? rule);
