import { expect, test } from "vitest";
import { evaluateCondition } from "../../../../shared/definition/conditions/condition.ts";
import { conditionSchema } from "../../../../shared/definition/schema/condition-schema.ts";

const running = 'services.filter(s, s != "RUNNING").join(", ")';

/** What is said of a host on which no service runs. */
function saidOfNothing(...clauses: { that: string; else: string }[]) {
  const condition = conditionSchema.parse({ says: "up", all: clauses });
  return evaluateCondition(condition, [], { services: [], option: {} }, () => null);
}

test("a clause whose sentence comes out empty leaves no gap among the others", () => {
  const clauses = [
    { that: "size(services) > 0", else: '"supervisord does not answer"' },
    { that: "size(services) == 9", else: running },
  ];
  expect(saidOfNothing(...clauses)).toEqual({ holds: "no", evidence: ["supervisord does not answer"] });
});

test("where no clause says anything, the condition is named, not its expression", () => {
  expect(saidOfNothing({ that: "size(services) == 9", else: running })).toEqual({
    holds: "no",
    evidence: ["not met: up"],
  });
});

test("an expression's own error is told, not that another probe did not run", () => {
  const that = 'saved.active == "active" ? true : recovered.position > 0';
  const condition = conditionSchema.parse({ says: "up", all: [{ that }] });
  const unseen = (name: string) =>
    name === "recovered"
      ? { reason: "not asked in the state that saved shows", forgiven: false, cannotAsk: false }
      : null;
  const told = (saved: object) => evaluateCondition(condition, [], { saved }, unseen).evidence;
  expect(told({})).toEqual([expect.stringMatching(/^the result of saved lacks "active"/)]);
  expect(told({ active: "inactive" })).toEqual(["not asked in the state that saved shows"]);
});

test.each([
  [
    "unit.up && api.json.leader",
    { status: 503, json: null, body: "no store\n" },
    "api answered with status 503: no store",
  ],
  ["unit.up && api.rows[0].up", { failed: { rows: "denied" } }, 'the statement "rows" of api failed: denied'],
  ["unit.up && api.role == 1", {}, expect.stringMatching(/^the result of api lacks "role"/)],
])("%s is explained by what its own server said", (that, api, reason) => {
  const condition = conditionSchema.parse({ says: "up", all: [{ that }] });
  expect(evaluateCondition(condition, [], { unit: { up: true }, api }, () => null).evidence).toEqual([reason]);
});

test("a clause about what a host does not let Muster ask leaves the decision to the others; what may answer later does not", () => {
  const all = [{ that: "services > 0" }, { that: "receiver.receiving", unknown: "pass" }];
  const condition = conditionSchema.parse({ says: "up", all });
  const told = (cannotAsk: boolean, scope: object) =>
    evaluateCondition(condition, [], { services: 1, ...scope }, () => ({
      reason: "no login",
      forgiven: false,
      cannotAsk,
    }));
  expect(told(true, {})).toMatchObject({ holds: "yes", evidence: ["not checked (receiver): no login"] });
  expect(told(false, {})).toMatchObject({ holds: "unknown" });
  expect(told(true, { receiver: { receiving: false } })).toMatchObject({ holds: "no" });
});
