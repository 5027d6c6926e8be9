/**
 * Why plans of a SingleStore cluster are refused, and with which message, with a virtual clock: each by its own rule, and no plan without a
 * reason. A refused plan leaves the simulated cluster's record of commands empty.
 */
import { describe, expect, test } from "vitest";
import type { PlanOptions } from "../../../../../controller/cluster/plan/plan-types.ts";
import { WH_FLAT, WH_PAIR, WH_PROD } from "../../../../scenarios/singlestore-clusters.ts";
import { done } from "../../../../simulation/cases/checks.ts";
import { type SingleStoreScene, singlestoreScene } from "../../../../simulation/cases/scenes.ts";
import { clean } from "../../../../support/singlestore-judge.ts";

const refusedBy = async (scene: SingleStoreScene, verb: string, options: Partial<PlanOptions> = {}) =>
  (await scene.fleet.plan(verb, options)).refused.map(({ rule }) => rule);

describe("a stop is refused", () => {
  test.each([
    ["m1:consensus-enabled", "ma-redundancy"],
    ["l1:orphans", "orphans"],
    ["l1:redundancy-needed", "redundancy-needed"],
    ["l1:leaf-offline", "not-online"],
    ["c1:master-moved", "role-mismatch"],
    ["m1:sql-silent", "ma-redundancy"],
  ])("with %s by %s, and not without it", async (fault, rule) => {
    const scene = singlestoreScene({ text: WH_PAIR });
    expect(await refusedBy(scene, "stop")).toEqual([]);
    scene.hosts.fault(fault);
    expect(await refusedBy(scene, "stop")).toContain(rule);
    expect(scene.begun()).toEqual([]);
  });

  test("under consensus, whatever is overridden", async () => {
    const scene = singlestoreScene({ text: WH_PAIR, faults: ["m1:consensus-enabled"] });
    expect(await refusedBy(scene, "stop", { overrides: ["ma-redundancy"] })).toContain("ma-redundancy");
  });
});

describe("without a leaf", () => {
  test("at redundancy 1 neither a stop nor a start is possible", async () => {
    for (const start of ["up", "stopped"] as const) {
      const scene = singlestoreScene({ text: WH_FLAT, start });
      expect(await refusedBy(scene, start === "up" ? "stop" : "start", { without: ["l1"] })).toContain(
        "leaf-without-copy",
      );
      expect(scene.begun()).toEqual([]);
    }
  });

  test("at redundancy 2 one leaf may be left out if its pair is up, and the plan says what the master will do", async () => {
    const scene = singlestoreScene({ text: WH_PROD });
    const { refused, notes } = await scene.fleet.plan("restart", { without: ["leaf-1"] });
    expect(refused).toEqual([]);
    expect(notes.join("\n")).toMatch(/will run without leaf-1, and promote the replicas/);
  });

  test("two leaves of different pairs may be left out, two of the same pair may not", async () => {
    // The simulated cluster pairs leaf-1 with leaf-3, and leaf-2 with leaf-4.
    const scene = singlestoreScene({ text: WH_PROD });
    expect(await refusedBy(scene, "stop", { without: ["leaf-3", "leaf-4"] })).toEqual([]);
    expect(await refusedBy(scene, "stop", { without: ["leaf-1", "leaf-3"] })).toContain("leaf-pair");
    expect(await refusedBy(scene, "stop", { without: ["leaf-2", "leaf-4"], overrides: ["leaf-pair"] })).toContain(
      "leaf-pair",
    );
  });

  test("whose pair the master calls offline, no stop is possible", async () => {
    const scene = singlestoreScene({ text: WH_PROD, faults: ["leaf-3:leaf-offline"] });
    expect(await refusedBy(scene, "stop", { without: ["leaf-1"] })).toContain("leaf-pair");
  });

  test("whose pair has crashed too, a start brings that pair back", async () => {
    const scene = singlestoreScene({ text: WH_PROD, attachDelaySeconds: 10 });
    for (const leaf of ["leaf-1", "leaf-3"]) {
      scene.hosts.killed(leaf);
      await scene.fleet.pass(60_000);
      scene.hosts.revived(leaf);
    }
    expect(await refusedBy(scene, "stop", { without: ["leaf-1"] })).toContain("leaf-pair");
    expect(await done(scene, "start", { without: ["leaf-1"] })).toMatch(/^UP without leaf-1/);
  });

  test("with the master down one leaf may be left out; with two it is unknown whether they are a pair", async () => {
    const text = `${WH_PROD}options: { redundancy: 2 }\n`;
    const scene = singlestoreScene({ text, start: "stopped", attachDelaySeconds: 10 });
    expect(await refusedBy(scene, "start", { without: ["leaf-1", "leaf-3"] })).toContain("leaf-pair");
    expect(await refusedBy(scene, "start", { without: ["leaf-1"] })).toEqual([]);
    expect(scene.begun()).toEqual([]);
  });

  test("no aggregator may be left out of a stop", async () => {
    const scene = singlestoreScene({ text: WH_PAIR });
    expect(await refusedBy(scene, "stop", { without: ["c1"] })).toContain("aggregator-left-out");
    expect(scene.begun()).toEqual([]);
  });
});

test("a leaf whose host is dead is left out of a stop and of the start after it, and no other leaf is left out", async () => {
  const text = `${WH_PROD}options: { redundancy: 2 }\n`;
  const scene = singlestoreScene({ text, attachDelaySeconds: 10, faults: ["leaf-1:dead-host"] });
  await scene.fleet.pass(60_000);
  const lost = scene.harms().length;
  expect(await done(scene, "stop", { without: ["leaf-1"] })).toMatch(/^NOT VERIFIED on leaf-1.*5\/6 hosts/);
  expect(await done(scene, "start", { without: ["leaf-1"] })).toMatch(/^UP without leaf-1/);
  // The judge reports every start before that leaf's as harm, which a person chose; it must concern no other leaf.
  const others = scene
    .harms()
    .slice(lost)
    .filter((harm) => !/before leaf-1 had recovered$/.test(harm));
  expect(others).toEqual([]);
  expect(scene.begun().some((command) => command.startsWith("leaf-1 "))).toBe(false);
});

test("with the master down the number of copies is unknown: the plan is refused", async () => {
  const scene = singlestoreScene({ text: WH_PROD, start: "stopped" });
  const { refused } = await scene.fleet.plan("start", { without: ["leaf-1"] });
  expect(refused.map(({ message }) => message).join("; ")).toContain("no stop has recorded redundancy_level");
});

test("a start after hosts booted by themselves in no order accepts running nodes and starts only the rest", async () => {
  const scene = singlestoreScene({
    text: WH_PAIR,
    start: "stopped",
    attachDelaySeconds: 10,
    faults: ["l2:autostart-race"],
  });
  await scene.fleet.pass(30_000);
  await done(scene, "start");
  expect(scene.begun()).not.toContain("l2 start-node");
  clean(scene);
});
