import fc from "fast-check";
import { expect, test } from "vitest";
import { combineRights, mayAct, ROLES } from "../../shared/roles.ts";

const grant = fc.record({
  role: fc.constantFrom(...ROLES),
  clusters: fc.option(fc.subarray(["a", "b"], { minLength: 1 })),
});

test("several groups allow exactly what one of them allows", () => {
  const property = fc.property(fc.array(grant, { minLength: 1, maxLength: 4 }), (grants) => {
    const rights = combineRights(grants) ?? expect.unreachable();
    for (const needed of ROLES)
      for (const cluster of ["a", "b", "c", null])
        expect(mayAct(rights, needed, cluster)).toBe(grants.some((one) => mayAct(one, needed, cluster)));
  });
  fc.assert(property, { seed: 1, numRuns: 500 });
});
