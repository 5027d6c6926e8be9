/** What AtScale's definition makes of Patroni's less common listings. */
import { expect, test } from "vitest";
import { readNow } from "../../../controller/plan/node-states.ts";
import { atscale, clusterOf, leader, listing, replica, sightOf, upWorld } from "../../support/atscale-sight.ts";
import { planned, rules } from "./planned.ts";

test("a standby leader that streams is up", () => {
  const world = upWorld(listing({ ...leader("bi-02"), role: "standby_leader", state: "streaming" }, replica("bi-03")));
  expect(planned("stop", world).nodes.filter(({ isNow }) => isNow !== "up")).toEqual([]);
});

test("a blank lag refuses a stop", () => {
  expect(rules(planned("stop", upWorld(listing(leader("bi-02"), replica("bi-03", null)))))).toEqual(["replica-lag"]);
});

test("a failover is advised only while there is no leader", () => {
  const advise = (postgres: unknown) => {
    const snapshot = {
      cluster: clusterOf(),
      definition: atscale,
      readObservation: sightOf(upWorld(postgres)),
      baseline: {},
    };
    return readNow(snapshot, "bi-03", atscale.conditions.up?.lastError ?? "");
  };
  const lagging = { ...replica("bi-03", 40), state: "running" };
  expect(advise(listing(lagging))).toMatch(/If no newer copy survives.*failover \S+ --candidate bi-03 --force$/);
  expect(advise(listing(leader("bi-02"), lagging))).toBe("");
});
