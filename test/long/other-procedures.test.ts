/** A simulator judges each run by its own procedure, whatever was rehearsed before. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { rehearsed } from "../support/rehearsed.ts";

test.for(["wh-prod", "etcd-lab"])(
  "%s is rolled, stopped and started without harm",
  { timeout: 600_000 },
  async (name) => {
    await using scene = await rehearsed({ text: readFileSync(`docs/examples/${name}.yaml`, "utf8"), speed: 50 });
    for (const verb of ["roll", "stop", "start"]) {
      await scene.begin(verb);
      expect(await scene.settled()).toMatchObject({ state: "done" });
      expect(JSON.parse(readFileSync(`${scene.stage.worldDir}/run.json`, "utf8")).procedure).toBe(verb);
    }
    expect((await scene.stage.judge()).harm).toEqual([]);
  },
);
