import { expect, test } from "vitest";
import { isOptionalProbe } from "../../../controller/doctor/inspect-fleet.ts";
import { loadBundled } from "../../simulation/products/model.ts";

test.each([
  ["members", "program-missing", true],
  ["members", "secret-missing", false],
  ["unit", "program-missing", false],
] as const)("whether etcd is healthy if its probe %s fails with %s: %s", (probe, code, expected) => {
  const reading = { seen: false, why: "cannot-ask", reason: "", code } as const;
  expect(isOptionalProbe(loadBundled("etcd"), probe, reading)).toBe(expected);
});
