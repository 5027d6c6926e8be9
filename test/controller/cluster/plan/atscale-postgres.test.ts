/** What AtScale's definition makes of Patroni's less common listings. */
import { expect, test } from "vitest";
import { readNow } from "../../../../controller/cluster/plan/node-states.ts";
import {
  atscale,
  clusterOf,
  leader,
  listing,
  replica,
  service,
  services,
  sightOf,
  upWorld,
} from "../../../support/atscale-sight.ts";
import { planned, rules } from "./planned.ts";

test("a standby leader that streams is up", () => {
  const world = upWorld(listing({ ...leader("bi-02"), role: "standby_leader", state: "streaming" }, replica("bi-03")));
  expect(planned("stop", world).nodes.filter(({ isNow }) => isNow !== "up")).toEqual([]);
});

test("a blank lag refuses a stop", () => {
  expect(rules(planned("stop", upWorld(listing(leader("bi-02"), replica("bi-03", null)))))).toEqual(["replica-lag"]);
});

test.each([
  ["RUNNING", true],
  ["STOPPED", false],
])("a stopped copy beside an engine that is %s refuses a stop: %s", (state, refuses) => {
  const world = upWorld(listing(leader("bi-02"), replica("bi-03", "unknown")));
  world["bi-03"] = { ...world["bi-03"], services: services(service("database", "STOPPED"), service("engine", state)) };
  expect(rules(planned("stop", world)).includes("replica-lag")).toBe(refuses);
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
