import { expect, it } from "vitest";
import type { RelatedCluster } from "../../../../controller/cluster/related/needs.ts";
import { needsRefusals, withNeedsRefusals } from "../../../../controller/cluster/related/needs.ts";
import { readVerb } from "../../../../shared/verbs.ts";
import { planned } from "../../api/fake-orchestrator.ts";

const bi = (state: RelatedCluster["state"], run: string | null = null): RelatedCluster => ({
  cluster: "bi",
  state,
  run,
});
const rules = (verb: string, readers: RelatedCluster[], needed: RelatedCluster[]) =>
  needsRefusals(readVerb(verb), "wh", { dependents: readers, needs: needed }).map(({ rule }) => rule);

it.each(["up", "partial", "unknown"] as const)("a stop or restart is refused while a dependent is %s", (state) => {
  expect(rules("stop", [bi(state)], [])).toEqual(["needed-by"]);
  expect(rules("restart", [bi(state)], [])).toEqual(["needed-by"]);
  expect(rules("start", [bi(state)], [])).toEqual([]);
});

it.each(["stopped", "partial", "unknown"] as const)(
  "a start or restart is refused while what it needs is %s",
  (state) => {
    expect(rules("start", [], [bi(state)])).toEqual(["needs-down"]);
    expect(rules("restart", [], [bi(state)])).toEqual(["needs-down"]);
    expect(rules("stop", [], [bi(state)])).toEqual([]);
  },
);

it("a related cluster in the right state passes, but not while it has an open run", () => {
  expect(rules("stop", [bi("stopped")], [])).toEqual([]);
  expect(rules("start", [], [bi("up")])).toEqual([]);
  expect(rules("stop", [bi("stopped", "bi.4")], [])).toEqual(["needed-by"]);
  expect(rules("start", [], [bi("up", "bi.4")])).toEqual(["needs-down"]);
});

it("says who, what passes, and which flag overrides; an override is recorded in the plan", () => {
  const neighbours = { dependents: [bi("up")], needs: [] };
  const plan = planned("stop");
  const refused = withNeedsRefusals(plan, neighbours, [], []);
  expect(refused.refused).toEqual([
    {
      rule: "needed-by",
      message: "bi reads from bi-prod and is up",
      passesWhen: "bi is stopped first (muster stop bi), or both are named: muster stop bi bi-prod",
      override: "needed-by:bi",
    },
  ]);
  const overridden = withNeedsRefusals(plan, neighbours, [], ["needed-by:bi"]);
  expect(overridden.refused).toEqual([]);
  expect(overridden.overridden).toEqual(["needed-by:bi: bi reads from bi-prod and is up"]);
  expect(withNeedsRefusals(plan, neighbours, [], ["needed-by:other"]).refused).toHaveLength(1);
});
