import { expect, test } from "vitest";
import { evaluate } from "../../../shared/definition/conditions/expression.ts";
import { loadBundled } from "../../simulation/products/model.ts";

const { ready, starting } = loadBundled("ocient").conditions;
const IN_CONTAINER = { pid: 5, seconds: 86_400 };
const logged = (time: string) => `[${time}.709286][ INFO][role001] host: rolehostd successfully started`;

test.each([
  ["a line since its start", logged("2026-03-02T00:00:20"), true],
  ["a line from before the boot", logged("2026-03-01T23:55:00"), false],
  ["an old line in another time zone", logged("2026-03-02T04:55:00"), false],
  ["a JSON line", '{"msg":"rolehostd successfully started"}', false],
  ["no line", null, false],
])("a rolehostd that started at boot a minute ago, with %s", (_, line, isReady) => {
  const scope = {
    ...{ mark: {}, baseline: {}, option: { readyLogGrace: "10m" }, log: { line } },
    age: { processes: [IN_CONTAINER, { pid: 7, seconds: 60 }] },
    rolehostd: { active: "active", mainPid: 7 },
    unit: { ExecMainStartTimestamp: "Sun 2026-03-01 23:59:50 EST" },
  };
  const judge = (clause?: object) => evaluate(clause && "that" in clause ? String(clause.that) : "", scope);
  expect(judge(ready?.all[1])).toEqual({ known: true, value: isReady });
  expect(judge(starting?.all[0])).toEqual({ known: true, value: !isReady });
});

test.each([
  [0, ""],
  [7, "started outside Muster less than 10m ago, and not confirmed ready by its log"],
])("a rolehostd with the main pid %i that is not ready is described as %j", (mainPid, value) => {
  const scope = { mark: {}, option: { readyLogGrace: "10m" }, rolehostd: { mainPid } };
  const clause = ready?.all[1];
  expect(evaluate(clause && "else" in clause ? String(clause.else) : "", scope)).toEqual({ known: true, value });
});
