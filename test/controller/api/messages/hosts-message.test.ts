import { describe, expect, test } from "vitest";
import { hostsView } from "../../../../controller/api/messages/hosts-message.ts";
import { agentPresence } from "../../../../controller/cluster/observations/agent-presence.ts";
import { VERSION } from "../../../../shared/version.ts";
import { upWorld } from "../../../support/atscale-sight.ts";
import { FakeOffice, fleetOf, NOW } from "../fake-orchestrator.ts";

function hosts(orchestrator: FakeOffice) {
  return Object.fromEntries(hostsView(orchestrator).map((host) => [host.host, host]));
}

describe("hosts", () => {
  test("are the declared and the live ones, each with its nodes", () => {
    const orchestrator = new FakeOffice();
    orchestrator.observations = fleetOf(upWorld(), { agents: ["bi-01", "spare-1"] });
    const seen = hosts(orchestrator);
    expect(Object.keys(seen)).toEqual(["bi-01", "bi-02", "bi-03", "bi-04", "bi-05", "spare-1"]);
    expect(seen["bi-01"]).toEqual({
      ...{ host: "bi-01", state: "PRESENT", version: VERSION, nodes: ["bi-prod/bi-01"], ageMs: 900 },
      ...{ address: "bi-01:7420", runner: "detached", degraded: "" },
      inventory: expect.objectContaining({ hasUpdates: "unknown", needsReboot: "unknown" }),
    });
    expect(seen["spare-1"]).toMatchObject({ state: "PRESENT", nodes: [], runner: "" });
    expect(seen["bi-02"]).toMatchObject({ state: "NEVER_SEEN", nodes: ["bi-prod/bi-02"], ageMs: -1, version: "" });
  });

  test.each([
    [90_000, "PRESENT"],
    [90_001, "SILENT"],
  ])("with a heartbeat of 30 s that is %i ms old are %s", (agentAgeMs, state) => {
    const orchestrator = new FakeOffice();
    orchestrator.observations = fleetOf({}, { agents: ["bi-01"], agentAgeMs });
    expect(hosts(orchestrator)["bi-01"]).toMatchObject({ state, ageMs: agentAgeMs });
  });

  test("known only from before this controller started are neither present nor silent until three heartbeat intervals have passed", () => {
    const orchestrator = new FakeOffice();
    orchestrator.observations = fleetOf({}, { agents: ["bi-01"], retained: true });
    expect(hosts(orchestrator)["bi-01"]).toMatchObject({
      state: "STATE_UNSPECIFIED",
      ageMs: -1,
      degraded: "not heard since this controller started",
    });
    expect(agentPresence(orchestrator.observations, "bi-01", NOW).is).toBe("awaited");
    orchestrator.observations = fleetOf({}, { agents: ["bi-01"], retained: true, agentAgeMs: 90_001 });
    expect(hosts(orchestrator)["bi-01"]).toMatchObject({ state: "SILENT", ageMs: -1 });
  });
});
