/** Requests within the limits of their fields, whose entries name nothing. */
import { expect, test, vi } from "vitest";
import { listNames } from "../../bench/limits/large-requests.ts";
import { openSite } from "../unfinished/site.ts";

test("an order of hundreds of unknown clusters is refused before it is planned", async () => {
  const { session, office } = await openSite();
  const plan = vi.spyOn(office().jobs, "plan");
  const request = { verb: "restart", clusters: ["db", ...listNames(300)] };
  await expect(session.call("PlanOrder", request)).rejects.toThrow('there is no cluster "n0"');
  expect(plan).not.toHaveBeenCalled();
});

test("a plan refuses a hundred unknown nodes at most, and a node that is named twice counts once", async () => {
  const { session } = await openSite();
  const plan = (without: string[]) => session.call("MakePlan", { cluster: "db", verb: "stop", options: { without } });
  const { refused } = await plan(listNames(1000));
  expect(refused.filter(({ rule }) => rule === "no-such-node")).toHaveLength(100);
  expect((await plan(Array(1000).fill("b"))).warnings).toEqual((await plan(["b"])).warnings);
});

test("the export of a name that no log can have is bad input, and no fault of the controller", async () => {
  const { exits } = await openSite();
  expect(await exits(2, `audit export ${"x".repeat(300)}`)).toContain("is not the name of a cluster or a job");
});
