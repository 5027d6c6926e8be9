/** test/released/state.test.ts compares the shipped definitions with those that the releases had. */
import { globSync } from "node:fs";
import { expect, test } from "vitest";
import { ClusterRegistry } from "../../../controller/store/cluster-registry.ts";
import { BUNDLED_PRODUCTS } from "../../../shared/config/parts.ts";
import { silentLogger } from "../../../shared/log.ts";
import { KeptDefinitions } from "../../../shared/products/kept-definitions.ts";
import { readReleasedDefinition } from "../../../shared/products/released-definitions.ts";
import { loadBundled } from "../../simulation/products/model.ts";
import { RELEASED } from "../../support/released-definitions.ts";
import { createTemporaryFolder } from "../../support/temporary-folder.ts";

const ETCD_OF_D380E60 = "e4af7be2d7b4";

test("every shipped definition has the digest that names it", { tags: ["long"] }, () => {
  const files = globSync("*/*.gz", { cwd: BUNDLED_PRODUCTS }).map((path) => path.split(/[/.-]/));
  for (const [product = "", , digest = ""] of files)
    expect(readReleasedDefinition(product, digest)).toMatchObject({ product, digest });
  expect(files.filter(([, release]) => release === "4")).toHaveLength(12);
});

test("a cluster uses the newest release that its hosts hold, also after another cluster has needed an older one", () => {
  const log = silentLogger();
  const definitions = new Map([["etcd", { ...loadBundled("etcd"), digest: "000000000000" }]]);
  const onHosts: Record<string, unknown[]> = { older: [RELEASED.etcd], newer: [RELEASED.etcd, ETCD_OF_D380E60] };
  const registry = new ClusterRegistry({
    definitions,
    held: new KeptDefinitions(createTemporaryFolder(), definitions, log),
    log,
    inUse: () => null,
    without: ({ name }, digest) => (onHosts[name]?.includes(digest) ? [] : ["a"]),
  });
  for (const name of ["older", "newer"]) {
    const text = `cluster: ${name}\nproduct: etcd\nnodes: { a: { roles: [member] } }`;
    registry.add(name, { file: "c.yaml", text, version: 1 });
  }
  expect(registry.get("older").definition.digest).toBe(RELEASED.etcd);
  expect(registry.get("newer").definition.digest).toBe(ETCD_OF_D380E60);
});
