/** Both secondaries see the primary, and could not elect another. */
import { expect, test } from "vitest";
import { breakLink } from "../three-nodes/break-link.ts";
import { expectOnlyProblem, expectRefusal, untilGreen } from "../three-nodes/status.ts";
import { findPrimary } from "./database.ts";
import { hosts, judgeEachTest, LIMIT } from "./scene.ts";

judgeEachTest();

test("a broken link between the secondaries is a problem, and the primary may not stop", LIMIT, async () => {
  const { primary, others } = await findPrimary(hosts);
  const [first = "", second = ""] = others;
  const repair = await breakLink(hosts, first, second, 27017);
  expect(await expectOnlyProblem(hosts, "docs", "broken-link")).toContain(`${first} gets no heartbeat from ${second}`);
  for (const line of [`ok-to-stop ${primary}`, "plan roll docs"])
    expect(await expectRefusal(hosts, line), line).toContain(`${first} cannot reach ${second}`);
  await repair();
  await untilGreen(hosts);
});
