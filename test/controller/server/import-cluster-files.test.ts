import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { importClusterFiles } from "../../../controller/server/import-cluster-files.ts";
import { MusterError } from "../../../shared/errors.ts";
import { silentLogger } from "../../../shared/log.ts";
import { atscale } from "../../support/atscale-sight.ts";
import { createTemporaryFolder } from "../../support/temporary-folder.ts";

test("a controller that may not write for a moment imports the rest of its cluster files afterwards", async () => {
  const directory = createTemporaryFolder();
  const nodes = ["coordinator", "engine", "engine", "query-engine"].map((role, i) => `  n${i}: { roles: [${role}] }`);
  for (const name of ["a", "b", "c"])
    await writeFile(
      join(directory, `${name}.yaml`),
      `cluster: ${name}\nproduct: atscale\nnodes:\n${nodes.join("\n")}\n`,
    );
  const imported: string[] = [];
  let starved = false;
  const orchestrator = {
    clusters: () => [],
    isRemovedCluster: () => false,
    warnOf: () => {},
    leading: () => (starved ? { leads: false as const, leader: null } : { leads: true as const }),
    apply: async (file: string) => {
      if (starved) throw new MusterError("not-leader", "m1 does not lead");
      imported.push(file.slice(directory.length + 1));
      starved = imported.length === 1;
      return undefined as never;
    },
  };
  const sleep = async () => {
    starved = false;
  };
  await importClusterFiles(orchestrator, directory, {
    definitions: new Map([["atscale", atscale]]),
    clock: { sleep },
    log: silentLogger(),
    signal: new AbortController().signal,
  });
  expect(imported).toEqual(["a.yaml", "b.yaml", "c.yaml"]);
});
