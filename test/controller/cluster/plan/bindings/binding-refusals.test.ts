import { expect, test } from "vitest";
import { createProgram } from "../../../../../controller/cli/program.ts";
import {
  contradicted,
  notACandidate,
  silentProbe,
  unconfirmed,
} from "../../../../../controller/cluster/plan/bindings/binding-refusals.ts";
import { fact } from "../planned.ts";

test("whatever a product calls its first node, refusals name a flag that exists", () => {
  const refused = [
    contradicted("first", { is: "unknown", reason: "nobody tells" }, false),
    unconfirmed("first", fact("seen"), null),
    notACandidate("first", "n9", ["n1"]),
  ];
  const told = refused.flatMap(
    ({ passesWhen, override }) => `${passesWhen} ${override ?? ""}`.match(/--[a-z-]+/g) ?? [],
  );
  expect(told.length).toBeGreaterThan(2);
  const plan = createProgram(
    async () => {},
    async () => 0,
  ).commands.find((command) => command.name() === "plan");
  const flags = [...(plan?.commands ?? []), plan].flatMap((command) => command?.options.map(({ long }) => long) ?? []);
  expect(flags).toEqual(expect.arrayContaining([...new Set(told)]));
});

test("what should name the leader and did not answer is named first, with where and why", () => {
  const silent = silentProbe("keeper", ["r-1", "r-2", "r-3"], (node) =>
    node === "r-3"
      ? { seen: false, why: "unknown", reason: "timed out" }
      : { seen: false, why: "unknown", reason: "Could not connect" },
  );
  const { message, passesWhen, override } = unconfirmed("leader", fact("seen"), null, undefined, silent);
  expect(message).toContain("keeper did not answer on r-1, r-2: Could not connect; on r-3: timed out");
  expect(passesWhen).toMatch(/^keeper answers .*start no node by hand.*, or you have compared/);
  expect(override).toBe("--leader NODE");
  const notAsked = { seen: false, why: "not-asked", reason: "the node is stopped" } as const;
  expect(silentProbe("role", ["r-1"], () => notAsked)).toBeNull();
});
