/** Undisturbed restarts in a row. MUSTER_LAB_RESTARTS=30 makes it a soak test. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { restore } from "../three-nodes/shared-cluster.ts";
import { database, expectNoHarm, hosts, limit, runMuster, WITHIN_MS } from "./scene.ts";

const ROUNDS = Array.from({ length: Number(process.env.MUSTER_LAB_RESTARTS ?? 2) }, (_, index) => index + 1);

beforeAll(() => restore(hosts, database), WITHIN_MS);
afterAll(expectNoHarm, WITHIN_MS);

test.for(ROUNDS)("restart %i neither pauses nor recovers a position", limit, async () => {
  // A pause would end the command with another exit code.
  expect(await runMuster("restart shop --yes")).not.toMatch(/crash recovery/i);
  expect(await database.inStep(hosts)).toBe(true);
});
