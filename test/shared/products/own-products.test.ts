/** A user wrote a definition, and an upgrade brings a bundled one of the same name. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { CliContext } from "../../../controller/cli/context/cli-context.ts";
import { newProduct } from "../../../controller/cli/new-product/new-product.ts";
import { knownProducts } from "../../../controller/cli/offline/known-products.ts";
import { hasOwnSimulator } from "../../../controller/rehearsal/simulators.ts";
import { ClusterRegistry } from "../../../controller/store/cluster-registry.ts";
import { BUNDLED_PRODUCTS } from "../../../shared/config/parts.ts";
import { readText } from "../../../shared/document/read-text.ts";
import { createLogger } from "../../../shared/log.ts";
import { KeptDefinitions } from "../../../shared/products/kept-definitions.ts";
import { loadProducts } from "../../../shared/products/load-products.ts";
import { createTemporaryFolder } from "../../support/temporary-folder.ts";

const NAMES = ["redis", "mongodb", "mysql"];
const log = createLogger("silent", {});
const context = {
  settings: { output: "json" },
  terminal: { interactive: false, out() {}, err() {} },
} as unknown as CliContext;

test("it stays in use on daemons and offline, whatever the order of their folders", async () => {
  const folder = createTemporaryFolder();
  const own = join(folder, "products");
  for (const name of NAMES) await newProduct(context, name, { type: "peers", port: "7000" }, folder);
  const before = loadProducts([own]).definitions;
  new KeptDefinitions(folder, before, log);

  const offline = knownProducts(join(folder, "my-redis.yaml"));
  const { definitions } = loadProducts([own, `${BUNDLED_PRODUCTS}/`]);
  const held = new KeptDefinitions(folder, definitions, log);
  for (const name of NAMES) {
    const digest = before.get(name)?.digest ?? "missing";
    // Even if its hosts hold only the bundled one.
    const without = (_: unknown, wanted: string) => (wanted === digest ? ["new-host"] : []);
    const registry = new ClusterRegistry({ definitions, held, log, inUse: () => null, without });
    registry.add(name, { file: "a.yaml", text: readText(join(folder, `my-${name}.yaml`)), version: 1 });
    expect([registry.get(name).definition.digest, offline.get(name)?.digest, ...held.digests(name)]).toEqual([
      digest,
      digest,
      digest,
    ]);
    expect(hasOwnSimulator(name)).toBe(false);
  }

  writeFileSync(join(own, "redis/product.yaml"), "damaged: [");
  expect(loadProducts([own, BUNDLED_PRODUCTS]).definitions.has("redis")).toBe(false);
});
