/** What plans make of the agents' reports on volumes: before a reboot, and before the next start. */
import { expect, test } from "vitest";
import type { ObservationReader } from "../../../../../controller/cluster/observations/observation-reader.ts";
import { evaluateRule } from "../../../../../controller/cluster/plan/checks/evaluate-rule.ts";
import { appliesTo } from "../../../../../controller/cluster/plan/drain/roll-halves.ts";
import { EMPTY_CLUSTER_RECORD, type PlanOptions } from "../../../../../controller/cluster/plan/plan-types.ts";
import { JOB_KINDS } from "../../../../../controller/jobs/kinds.ts";
import { getKind } from "../../../../../controller/store/jobs/scope.ts";
import type { DataFolder } from "../../../../../shared/state/boot-needs.ts";
import { readVerb } from "../../../../../shared/verbs.ts";
import { loadBundled } from "../../../../simulation/products/model.ts";
import { clusterOf } from "../../../../support/atscale-sight.ts";
import { options, planned } from "../planned.ts";

const readFrom =
  (show: (node: string, probe: string) => unknown): ObservationReader =>
  (node, probe) => {
    const value = show(node, probe);
    return value
      ? { seen: true, value, ageMs: 0, id: JSON.stringify(value) }
      : { seen: false, why: "unknown", reason: "no answer" };
  };

const UNMOUNTED = { check: "mounted-at-boot", known: true, says: "nothing mounts /data at boot" };

/** The plan of an order's stop, where each `needs` probe of bi-02 has this value. */
function judgeStop(verb: string, some: Partial<PlanOptions>, value: object = { boot: [UNMOUNTED] }): string[] {
  const readObservation = readFrom(
    (node, probe) => ["needs", "volume", "stored"].includes(probe) && (node === "bi-02" ? value : { boot: [] }),
  );
  const request = { verb: readVerb(verb), options: options({ hosts: ["bi-02"], ...some }) };
  const ofRun = getKind(JOB_KINDS, request).selectRunOptions(request, clusterOf());
  const { refused, warnings } = planned("stop", {}, { readObservation, options: ofRun });
  return [...refused.map(({ override }) => `refused: ${override}`), ...warnings].filter((text) =>
    /at.boot|a reboot/.test(text),
  );
}

test("a volume that nothing mounts refuses only where a reboot of its host follows", () => {
  const warning = "bi-02 would lack what its start needs after a reboot: nothing mounts /data at boot.";
  expect(judgeStop("patch", {})).toEqual(["refused: mounted-at-boot:bi-02"]);
  expect(judgeStop("patch", { overrides: ["mounted-at-boot:bi-02"] })).toEqual([]);
  expect(judgeStop("patch", { reboot: "never" })).toEqual([]);
  expect(judgeStop("patch", { hosts: ["bi-03"] })).toEqual([]);
  expect(judgeStop("restart", {})).toEqual([]);
  expect(judgeStop("drain", {})).toEqual(["refused: mounted-at-boot:bi-02"]);
  expect(judgeStop("stop", { powerOff: true })).toEqual([warning]);
  expect(judgeStop("stop", { powerOff: true, origin: { is: "deadline-step" } })).toEqual([]);
});

test("a doubt and a malformed result about a mount are warnings", () => {
  for (const value of [{ boot: [{ ...UNMOUNTED, known: false }] }, { ok: true }])
    expect(judgeStop("patch", {}, value)).toEqual([
      expect.stringMatching(/^Muster cannot tell whether a reboot mounts the volumes of bi-02/),
    ]);
});

const FULL: DataFolder = { path: "/data/db", present: true, volume: "/data", inMemory: false, mountedByStart: false };
const EMPTY = { ...FULL, present: false };

/** The rules that refuse the start of n1. `before`: what its last stop found. */
function judgeStart(product: string, now: DataFolder | null, before: DataFolder | null, other = FULL): string[] {
  const definition = loadBundled(product);
  const nodes = clusterOf()
    .nodes.slice(0, 2)
    .map((node, i) => ({ ...node, name: `n${i + 1}`, roles: Object.keys(definition.roles) }));
  const readObservation = readFrom((node, probe) => {
    const data = node === "n1" ? now : other;
    const ofProduct = { unit: { mainPid: 0 }, wal: { number: Number(data?.present) }, data: { exists: data?.present } };
    return data && { stored: { data }, disk: { appendOnly: false }, ...ofProduct }[probe];
  });
  const baseline = before ? { n1: { data: before } } : {};
  const snapshot = { cluster: { ...clusterOf(), nodes }, definition, readObservation, baseline };
  const request = {
    ...snapshot,
    verb: "start",
    probing: "live",
    clusterRecord: EMPTY_CLUSTER_RECORD,
    options: options(),
  } as const;
  return ["data-missing", "data-vanished", "volume-missing"].filter((name) => {
    const rule = definition.rules[name];
    return (
      rule &&
      appliesTo(rule, "return") &&
      evaluateRule({ request, snapshot, acted: new Set(["n1"]), boundNodes: {} }, name, rule).length > 0
    );
  });
}

test.each(["atscale", "etcd", "galera", "mongodb", "mysql", "ocient", "patroni", "redis", "singlestore"])(
  "%s starts no node whose data or volume is gone, even if all are empty",
  { tags: ["long"] },
  (product) => {
    expect(judgeStart(product, FULL, FULL)).toEqual([]);
    expect(judgeStart(product, EMPTY, null, EMPTY), "a first start").toEqual([]);
    expect(judgeStart(product, EMPTY, FULL, EMPTY)).toEqual([expect.stringMatching(/^data-/)]);
    expect(judgeStart(product, { ...FULL, volume: "/" }, FULL)).toEqual(["volume-missing"]);
  },
);

test("after a crash the other nodes show that data is missing, unless the product may run without files", () => {
  expect(judgeStart("atscale", EMPTY, null)).toEqual(["data-missing"]);
  expect(judgeStart("redis", EMPTY, null)).toEqual([]);
});

test("a folder that cannot be read refuses the start; a new volume, or one that the unit mounts, does not", () => {
  expect(judgeStart("atscale", null, FULL)).toEqual(["data-missing", "volume-missing"]);
  expect(judgeStart("atscale", { ...FULL, volume: "/data/db" }, FULL)).toEqual([]);
  expect(judgeStart("atscale", { ...EMPTY, volume: "/", mountedByStart: true }, FULL)).toEqual([]);
});
