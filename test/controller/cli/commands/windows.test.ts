import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { createTemporaryFolder } from "../../../support/temporary-folder.ts";
import { json, muster } from "../support/run-cli.ts";

test("muster windows lists the next five of a file in UTC", async () => {
  const file = join(createTemporaryFolder(), "etcd.yaml");
  const nodes = readFileSync(new URL("../../../../docs/examples/etcd-lab.yaml", import.meta.url), "utf8");
  writeFileSync(file, `${nodes}windows: { zone: Europe/Berlin, open: [Sat 22:00 for 1h], closed: [2027-04-10] }\n`);
  const { stdout } = await muster(["windows", "-f", file, "--from", "2027-03-20T22:30:00+01:00", "-o", "json"]);
  const windows = ["03-20T21", "03-27T21", "04-03T20", "04-17T20", "04-24T20"]
    .map((hour) => `2027-${hour}:00:00.000Z`)
    .map((opens) => ({ opens, closes: new Date(Date.parse(opens) + 3_600_000).toISOString() }));
  expect(json(stdout)).toEqual({ windows });
});
