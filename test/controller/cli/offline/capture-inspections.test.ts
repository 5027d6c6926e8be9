/** What a capture over ssh records in place of an inspection. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { expect, test } from "vitest";
import { captureScript } from "../../../../controller/cli/offline/capture-script.ts";
import { captureReader } from "../../../../controller/cluster/plan/capture-reader.ts";
import { plan } from "../../../../controller/cluster/plan/create-plan.ts";
import { EMPTY_CLUSTER_RECORD } from "../../../../controller/cluster/plan/plan-types.ts";
import { readCluster } from "../../../../shared/cluster/load-cluster.ts";
import { loadBundled } from "../../../simulation/products/model.ts";
import { createTemporaryFolder } from "../../../support/temporary-folder.ts";

test.each([
  {
    ...{ product: "mongodb", roles: ["member"], probe: "sharding", option: "config" },
    text: "sharding:\n  clusterRole: shardsvr\n",
    value: { number: 1 },
  },
  {
    ...{ product: "redis", roles: ["server", "sentinel"], probe: "noted", option: "sentinelConfig" },
    text: "sentinel monitor mymaster 127.0.0.1 6379 2\nsentinel config-epoch mymaster 7\n",
    value: { master: "127.0.0.1", epoch: "7" },
  },
])(
  "$product: $probe is recorded, and the plan names the rest",
  async ({ product, roles, probe, option, text, value }) => {
    const file = join(createTemporaryFolder(), "server.conf");
    writeFileSync(file, text);
    const definition = loadBundled(product);
    const { stdout: user } = await execa("id", ["-un"]);
    const nodes = { n1: { roles, member: "127.0.0.1" } };
    const declared = JSON.stringify({ cluster: "c", product, options: { [option]: file, user }, nodes });
    const { cluster } = readCluster("c.yaml", declared, new Map([[product, definition]]));
    // The other probes would ask this machine.
    const probes = Object.fromEntries(Object.entries(definition.probes).filter(([, one]) => "inspect" in one));
    const input = `here() { $2; }; SSH=here\n${captureScript(cluster, { ...definition, probes })}`;
    const readObservation = captureReader(JSON.parse((await execa("sh", { input })).stdout), definition);
    expect(readObservation("n1", probe)).toMatchObject({ seen: true, value });
    const options = { overrides: [], without: [], leader: null };
    const made = plan({
      cluster,
      definition,
      verb: "restart",
      options,
      probing: "capture",
      clusterRecord: EMPTY_CLUSTER_RECORD,
      readObservation,
    });
    expect(made.warnings.join()).toMatch(/Not in the capture, so not checked: [^.]*validator/);
  },
);
