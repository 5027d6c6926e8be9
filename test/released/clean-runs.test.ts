/**
 * The interlock blocks no healthy work of a bundled or released definition.
 * @module-tag long
 */
import { expect, test } from "vitest";
import type { Definition } from "../../shared/definition/schema.ts";
import { listReleasedDigests, readReleasedDefinition } from "../../shared/products/released-definitions.ts";
import { modelFleet } from "../scenarios/drain/virtual-cli.ts";
import { attachSite } from "../scenarios/unfinished/site.ts";
import { openHistorySite, type Product, PRODUCTS as SIMULATED } from "../simulation/histories/history-site.ts";
import { OPTIONS, PRODUCTS } from "../simulation/products/all.ts";
import { modelDefinition } from "../simulation/products/any-product.ts";
import { loadBundled } from "../simulation/products/model.ts";

const CASES = PRODUCTS.flatMap((product) =>
  ["bundled", ...listReleasedDigests(product)].map((digest) => [product, digest] as const),
);

/** The three first products have simulators of their own. */
async function openSite(product: string, definition: Definition) {
  if (product in SIMULATED) {
    const usual = Object.entries(SIMULATED[product as Product].options);
    const options = Object.fromEntries(usual.filter(([name]) => name in definition.options));
    return await openHistorySite({ product: product as Product, definition, options });
  }
  const fleet = modelFleet(definition, modelDefinition(definition, undefined, OPTIONS[product]).measured.text);
  fleet.hosts.runOnHost = async () => 0;
  return await attachSite(fleet, {});
}

test.for(CASES)("%s %s stops, starts, rolls and is patched without a refusal or a pause", async ([product, digest]) => {
  const definition =
    digest === "bundled" ? loadBundled(product) : (readReleasedDefinition(product, digest) as Definition);
  const site = await openSite(product, definition);
  await site.pass(5_000);
  const { roll } = definition.procedures;
  const rolling = roll && "phases" in roll ? ["roll db", "patch db --reboot never"] : [];
  for (const line of ["stop db", "start db", ...rolling, "patch db --outage db --reboot never"]) {
    await site.carryOut(line);
    const work = [...site.office().runs("db"), ...site.office().jobs.all()];
    expect(
      work.map(({ status }) => status),
      line,
    ).toMatchObject(work.map(() => ({ how: "done" })));
  }
  expect(
    site
      .office()
      .runs("db")
      .filter(({ pauses }) => pauses > 0),
  ).toEqual([]);
});
