import { expect, test } from "vitest";
import { rehearseAny, TIERS_CLUSTER } from "../../../../support/any-product.ts";

test("a user's own definition is rehearsed in its order, and nothing that it names is run", {
  timeout: 180_000,
}, async () => {
  const { commands, ...told } = await rehearseAny(TIERS_CLUSTER, "restart");
  expect(told).toMatchObject({ exitCode: 0, result: "done", harm: [], twice: [], knows: "the order, not the product" });
  expect(commands).toEqual(["d1 stop", "s1 stop", "s2 stop", "s1 start", "s2 start", "d1 start"]);
});
