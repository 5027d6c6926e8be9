/** What AtScale's definition makes of the answers of Design Center and the authentication service. */
import { expect, test } from "vitest";
import { answered, Unseen, upWorld } from "../../../support/atscale-sight.ts";
import { planned } from "./planned.ts";

function judgeAnswer(probe: string, answer: unknown) {
  const world = upWorld();
  world["bi-03"] = { ...world["bi-03"], [probe]: answer };
  const { nodes, notes, refused } = planned("stop", world);
  const isUp = nodes.some(({ node, isNow }) => node === "bi-03" && isNow === "up");
  return { isUp, refused, notes: notes.filter((note) => note.startsWith("bi-03: not checked")) };
}

test.each([
  ["authentication", answered(200, '{"status":"bad"}')],
  ["authentication", answered(500, "error")],
  ["design-center", answered(503)],
])("a node whose %s answers %j is not up, and can be stopped", (probe, answer) => {
  expect(judgeAnswer(probe, answer)).toEqual({ isUp: false, refused: [], notes: [] });
});

test.each([
  ["does not listen on port 1050", answered(null)],
  ["(HTTP 404)", answered(404, '{"status":404}')],
  ["(HTTP 302)", answered(302)],
  ["unrecognised answer", answered(200, "<html>OK</html>")],
  ["unrecognised answer", answered(200, "[]")],
  ["unrecognised answer", answered(200, '{"status":"UP"}')],
  ["no answer within", new Unseen("no answer within 5s", "unknown")],
  ["requires TLS", new Unseen("it requires TLS", "cannot-ask")],
])("an endpoint is reported as not checked, and blocks nothing: %s", (reason, answer) => {
  for (const probe of ["design-center", "authentication"])
    expect(judgeAnswer(probe, answer)).toEqual({ isUp: true, refused: [], notes: [expect.stringContaining(reason)] });
});

test("a node does not count as up before its endpoint has been asked", () => {
  expect(judgeAnswer("authentication", new Unseen("too old", "stale")).isUp).toBe(false);
});
