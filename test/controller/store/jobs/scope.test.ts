import { expect, test } from "vitest";
import type { PlanOptions } from "../../../../controller/cluster/plan/plan-types.ts";
import { JOB_KINDS } from "../../../../controller/jobs/kinds.ts";
import { resolveScope } from "../../../../controller/store/jobs/scope.ts";
import type { Verb } from "../../../../shared/verbs.ts";
import { clusterOf, FIVE_NODES } from "../../../support/atscale-sight.ts";

const FLEET = [FIVE_NODES, FIVE_NODES.replaceAll("bi-", "qa-")].map((text) => ({ cluster: clusterOf(text) }));

const resolve = (verb: Verb, some: Partial<PlanOptions>, clusters = ["bi-prod"]) =>
  resolveScope(JOB_KINDS, { verb, clusters, options: { overrides: [], without: [], leader: null, ...some } }, FLEET);

test("a patch takes every host of its cluster, except those of the nodes that are left out", () => {
  expect(resolve("patch", { without: ["bi-02"] }).options).toMatchObject({
    hosts: ["bi-01", "bi-03", "bi-04", "bi-05"],
  });
});

test.each<[Verb, Partial<PlanOptions>, string]>([
  ["drain", {}, "name the host to drain"],
  ["patch", { nodes: ["bi-02"] }, "patch takes whole hosts"],
  ["patch", { without: ["qa-02"] }, '"qa-02" is not part of this patch'],
  ["patch", { outage: ["qa-prod"] }, '"qa-prod" is not part of this patch'],
  ["stop", { hosts: ["bi-02"] }, "are for patch, not for stop"],
  ["stop", { keepOn: ["bi-02"] }, "--keep-on needs --power-off"],
  ["start", { keepOn: ["bi-02"] }, "--keep-on needs --power-off"],
  ["restart", { powerOff: true }, "--power-off is for stop"],
  ["stop", { powerOn: true }, "--power-on for start"],
  ["stop", { powerOff: true, wholeSite: true }, "the whole site includes qa-prod"],
  ["start", { withinMs: 60_000 }, "--within is for stop"],
  ["stop", { byGroup: true }, "--by-group is for a roll or a patch"],
  ["stop", { parallel: 2 }, "--parallel is for patch and restart"],
])("a %s with %o is refused rather than done in another way", (verb, options, message) => {
  expect(() => resolve(verb, options)).toThrow(message);
});

test("a misspelt cluster does not widen a patch to the fleet", () => {
  expect(() => resolve("patch", { hosts: ["qa-01"] }, ["bi-prd"])).toThrow('there is no usable cluster "bi-prd"');
});
