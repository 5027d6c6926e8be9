import { expect, test } from "vitest";
import { expectDone } from "../adopt.ts";
import { testAdoption } from "../three-nodes/adoption.ts";
import { ADMIN } from "../three-nodes/database.ts";
import { mysql } from "./database.ts";

testAdoption(mysql, (hosts) => {
  test("every check runs on the adopted site", { timeout: 5 * 60_000 }, async () => {
    for (const verb of ["roll", "restart"])
      expect(await expectDone(hosts, ADMIN, `plan ${verb} --all`)).not.toContain("could not be made");
  });
});
