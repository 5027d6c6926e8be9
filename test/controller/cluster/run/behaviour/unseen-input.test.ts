/** What a command depends on stays unknown: the run pauses without that command, and continues once it is seen. */
import { expect, test } from "vitest";
import { CLUSTER } from "../../../../products/clauses/singlestore-changes.ts";
import { OC_SMALL } from "../../../../scenarios/ocient-clusters.ts";
import type { Fleet } from "../../../../simulation/cases/fleet.ts";
import { atscaleScene, ocientScene, singlestoreScene } from "../../../../simulation/cases/scenes.ts";
import { THREE } from "../../../../simulation/products/atscale.ts";

function loseObservations(fleet: Fleet, node: string, probe: string): void {
  fleet.delivers = (observation) => observation.node !== node || observation.probe !== probe;
}

/** The deadlines here are minutes. A run that misses one must not be followed for hours. */
async function awaitPause(fleet: Fleet, rule: string, reason: string): Promise<void> {
  await fleet.until(fleet.isSettled, "the pause", 3_600_000);
  expect(fleet.run.status).toMatchObject({ rule, reason: expect.stringContaining(reason) });
}

async function resumeWithSight(fleet: Fleet): Promise<void> {
  fleet.delivers = () => true;
  await fleet.ask({ do: "resume", who: "ann", accept: [] });
  expect((await fleet.settled()).status).toMatchObject({ how: "done" });
}

test("a node that is not up gets no start while it is unknown whether it is starting", async () => {
  const { fleet, begun, harms } = atscaleScene({ nodes: { ...THREE, q1: ["query-engine"] }, start: "stopped" });
  await fleet.start("start", { leader: "e1" });
  await fleet.until(() => begun().includes("start e2"), "the last engine starts");
  loseObservations(fleet, "q1", "services");
  await awaitPause(fleet, "unseen", "unknown whether q1 is already starting or stopping");
  expect(begun()).not.toContain("start q1");
  await resumeWithSight(fleet);
  expect(begun()).toEqual(["start c1", "start e1", "start e2", "start q1"]);
  expect(harms()).toEqual([]);
});

test("a node gets no start until its log is marked, since an old line could pass for the new start", async () => {
  const { fleet, begun, harms } = ocientScene({ text: OC_SMALL, start: "stopped" });
  await fleet.start("start");
  loseObservations(fleet, "f-1", "log");
  await awaitPause(fleet, "unseen", "recording the state of f-1 before start");
  expect(begun()).not.toContain("f-1 start rolehostd");
  await resumeWithSight(fleet);
  expect(begun()).toContain("f-1 start rolehostd");
  expect(harms()).toEqual([]);
});

test("databases that cannot be listed do not count as none, so no node stops without its snapshots", async () => {
  const { fleet, begun, harms } = singlestoreScene({ text: CLUSTER });
  const { phases } = await fleet.start("stop");
  const snapshots = phases.findIndex(({ action }) => action === "snapshot");
  fleet.onWritten = (_log, _n, event) => {
    if (event.type === "phase-ended" && event.phase === snapshots - 1) loseObservations(fleet, "m1", "cluster");
  };
  await awaitPause(fleet, "unseen", "Listing each database before Snapshots");
  expect(begun()).toEqual([]);
  await resumeWithSight(fleet);
  expect(begun()[0]).toMatch(/snapshot/);
  expect(harms()).toEqual([]);
});

test("a phase without a limit pauses too if its databases cannot be read", async () => {
  const { fleet, begun } = singlestoreScene({ text: CLUSTER });
  const { phases } = await fleet.start("stop");
  const snapshots = phases.findIndex(({ action }) => action === "snapshot");
  fleet.onWritten = (_log, _n, event) => {
    if (event.type === "phase-began" && event.phase === snapshots) loseObservations(fleet, "m1", "cluster");
  };
  await awaitPause(fleet, "unseen", "reading each database on m1");
  expect(begun().filter((line) => line.includes("stop"))).toEqual([]);
});

test("a quiesce gives no verdict while the result of a cancel is missing", async () => {
  const { fleet, begun } = ocientScene({ text: OC_SMALL, faults: ["f-1:query-holds"] });
  fleet.fate = (host, kind) => {
    if (host === "f-1" || kind === "look") return "through";
    return kind === "execute" ? "unanswered" : "lost";
  };
  await fleet.start("quiesce", { nodes: ["f-1"], set: { onHeld: "cancel" } });
  await awaitPause(fleet, "unsettled", "is not known yet");
  fleet.fate = () => "through";
  await resumeWithSight(fleet);
  expect(begun().filter((command) => command.includes("cancel"))).toHaveLength(1);
});
