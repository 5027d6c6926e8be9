import { describe, expect, test } from "vitest";
import { EMPTY_CLUSTER_RECORD } from "../../../../controller/cluster/plan/plan-types.ts";
import {
  leader,
  listing,
  MAY_NOT_START,
  replica,
  service,
  services,
  stoppedNode,
  stoppedWorld,
  Unseen,
  upNode,
  upWorld,
} from "../../../support/atscale-sight.ts";
import { fact, options, orderOf, planned, rules } from "./planned.ts";

// Expected orders are written by hand from the vendor's article "Shut Down and Start Up Procedures for Multi-Node AtScale
// Environments": query engines, replica, leader, coordinator; and back.

describe("start", () => {
  const confirmed = { ...EMPTY_CLUSTER_RECORD, bindings: { leader: fact("confirmed-at-stop") } };

  test("goes coordinator, the one that led, the replica, query engines", () => {
    const made = planned("start", stoppedWorld(), { clusterRecord: confirmed });
    expect(made.refused).toEqual([]);
    expect(orderOf(made)).toEqual([
      "start: Coordinator: bi-01",
      "start: Leader: bi-02",
      "start: Engine replicas: bi-03",
      "start: Query engines: bi-04, bi-05",
    ]);
    expect(made.bindings.leader).toMatchObject({ node: "bi-02", standing: "confirmed-at-stop" });
  });

  test("with a leader that no stop confirmed refuses, with the time it was seen, and suggests nobody: the lead may have moved since", () => {
    const seen = { ...EMPTY_CLUSTER_RECORD, bindings: { leader: fact("seen") } };
    const [refused] = planned("start", stoppedWorld(), { clusterRecord: seen }).refused;
    expect(refused).toMatchObject({ rule: "leader-unconfirmed", override: "--leader NODE" });
    expect(refused?.message).toContain("2026-10-14 22:10:00Z");
    const given = planned("start", stoppedWorld(), { clusterRecord: seen, options: options({ leader: "bi-02" }) });
    expect(given.refused).toEqual([]);
    expect(given.bindings.leader).toMatchObject({ node: "bi-02", standing: "given", detail: "TL 3" });
  });

  test("says first that a node is stopping, if its supervisor refuses to answer for that reason", () => {
    const world = upWorld();
    const stopping = { ...world["bi-04"], services: new Unseen("Fault 6: SHUTDOWN_STATE", "unknown") };
    const [refused] = planned("start", { ...world, "bi-04": stopping }).refused;
    expect(refused).toMatchObject({ message: "bi-04 has a stop in progress", passesWhen: "its stop has ended" });
  });

  test("with no leader remembered refuses", () => {
    expect(rules(planned("start", stoppedWorld()))).toEqual(["leader-unknown"]);
  });

  test("a Leader row seen now takes precedence over the remembered leader", () => {
    const world = stoppedWorld();
    world["bi-01"] = upNode("coordinator");
    world["bi-03"] = upNode("engine", listing(leader("bi-03", 4)));
    const made = planned("start", world, { clusterRecord: confirmed });
    expect(made.bindings.leader).toMatchObject({ node: "bi-03", standing: "seen", detail: "TL 4" });
    expect(orderOf(made)).toEqual(["start: Engine replicas: bi-02", "start: Query engines: bi-04, bi-05"]);
    expect(made.phases.find((phase) => phase.name === "Leader")?.already).toEqual(["bi-03"]);
  });

  test("another database than the remembered one refuses, and its override says what may be lost", () => {
    const world = upWorld({ ...listing(leader("bi-02"), replica("bi-03")), systemId: "9999999999999999999" });
    world["bi-04"] = stoppedNode("query-engine");
    const made = planned("start", world, { clusterRecord: confirmed });
    expect(made.refused).toMatchObject([
      { rule: "leader-identity", override: "leader-rebuilt", risk: expect.stringContaining("may lose") },
    ]);
  });

  test("a node that is up too early refuses", () => {
    const made = planned("start", { ...stoppedWorld(), "bi-04": upNode("query-engine") }, { clusterRecord: confirmed });
    expect(made.refused).toMatchObject([{ rule: "out-of-order", override: "out-of-order:bi-04" }]);
    expect(made.refused[0]?.message).toBe("bi-04 is already up, but bi-01 must start first");
  });

  test.each([
    ["bi-01", "coordinator"],
    ["bi-03", "engine"],
  ] as const)("%s rejoins a cluster whose leader is up, unless a stop has begun", (node, role) => {
    const world = { ...upWorld(), [node]: stoppedNode(role) };
    expect(planned("start", world, { clusterRecord: { ...confirmed, isStoppedOnPurpose: false } }).refused).toEqual([]);
    expect(rules(planned("start", world, { clusterRecord: { ...confirmed, isStoppedOnPurpose: true } }))).toContain(
      "out-of-order",
    );
  });

  test("a starting node is planned, a stopping one refuses", () => {
    const moving = (state: string) => ({
      ...upNode("coordinator"),
      services: services(service("agent"), service("coordinator", state)),
    });
    const up = planned("start", { ...stoppedWorld(), "bi-01": moving("STARTING") }, { clusterRecord: confirmed });
    expect(up.refused).toEqual([]);
    expect(up.nodes[0]?.isNow).toBe("moving");
    expect(up.nodes[0]?.evidence).toContain("coordinator STARTING");
    expect(up.nodes[0]?.evidence).not.toMatch(/process(es)? left/);
    const down = planned("start", { ...stoppedWorld(), "bi-01": moving("STOPPING") }, { clusterRecord: confirmed });
    expect(rules(down)).toEqual(["out-of-order"]);
  });

  test("of a cluster that is up has nothing to do", () => {
    const made = planned("start", upWorld(), { clusterRecord: confirmed });
    expect(made.refused).toEqual([]);
    expect(orderOf(made)).toEqual([]);
    expect(made.warnings).toContain("Every node is already in the target state, so there is nothing to do.");
  });
});

describe("restart", () => {
  const order = [
    "stop: Query engines: bi-04, bi-05",
    "stop: Engine replicas: bi-03",
    "stop: Leader: bi-02",
    "stop: Coordinator: bi-01",
    "start: Coordinator: bi-01",
    "start: Leader: bi-02",
    "start: Engine replicas: bi-03",
    "start: Query engines: bi-04, bi-05",
  ];

  test("is the whole stop, then the whole start with the same leader; with a single roll call", () => {
    const made = planned("restart", upWorld());
    expect(made.refused).toEqual([]);
    expect(orderOf(made)).toEqual(order);
    expect(made.phases.filter((phase) => phase.action === "check-roll-call")).toHaveLength(1);
  });

  test("also starts what was already stopped", () => {
    const made = planned("restart", { ...upWorld(), "bi-05": stoppedNode("query-engine") });
    expect(made.phases.find((p) => p.part === "stop" && p.name === "Query engines")?.already).toEqual(["bi-05"]);
    expect(made.phases.find((p) => p.part === "start" && p.name === "Query engines")?.nodes).toEqual([
      "bi-04",
      "bi-05",
    ]);
  });

  test("of a stopped cluster needs a confirmed leader, like a start", () => {
    expect(rules(planned("restart", stoppedWorld()))).toEqual(["leader-unknown"]);
    const seen = { ...EMPTY_CLUSTER_RECORD, bindings: { leader: fact("seen") } };
    expect(rules(planned("restart", stoppedWorld(), { clusterRecord: seen }))).toEqual(["leader-unconfirmed"]);
    const confirmed = { ...EMPTY_CLUSTER_RECORD, bindings: { leader: fact("confirmed-at-stop") } };
    expect(planned("restart", stoppedWorld(), { clusterRecord: confirmed }).refused).toEqual([]);
  });

  test("checks the start in the roll call too, before anything is stopped", () => {
    const world = upWorld();
    world["bi-02"] = { ...world["bi-02"], "roll-call": MAY_NOT_START };
    expect(planned("restart", world).refused).toMatchObject([
      { rule: "roll-call", message: expect.stringContaining("start: /opt/atscale/bin/atscale_start is not there") },
    ]);
    expect(planned("stop", world).refused).toEqual([]);
  });
});
