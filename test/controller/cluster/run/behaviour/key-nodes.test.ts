/** The nodes that a command depends on are seen again before it, and a host that is gone vouches for nothing. */
import { expect, test } from "vitest";
import { atscaleScene, type Scene } from "../../../../simulation/cases/scenes.ts";

/** A start, at the moment when this node is seen up. */
async function startUntil(node: string): Promise<Scene> {
  const scene = atscaleScene({ start: "stopped", looksOnBeat: true });
  await scene.fleet.start("start", { leader: "e1" });
  await scene.fleet.journalled(
    `${node} is up`,
    (one) => one.type === "step-seen" && one.phase > 0 && one.node === node,
  );
  return scene;
}

test.each([
  { role: "leader", lost: "e1", after: "e2" },
  { role: "coordinator", lost: "c1", after: "e1" },
])("nothing is started on the last observation of a $role that is gone", async ({ lost, after }) => {
  const { fleet, begun } = await startUntil(after);
  const before = begun();
  fleet.cutOff(lost);
  expect((await fleet.settled()).status).toMatchObject({ is: "paused", rule: "unseen", node: lost });
  expect(begun()).toEqual(before);
});

test("a command that has not reached its agent is not sent again once the leader is silent", async () => {
  const { fleet, begun } = await startUntil("e1");
  fleet.fate = (_host, kind) => (kind === "execute" ? "lost" : "through");
  await fleet.journalled("the replica's start", (event) => event.type === "command-issued");
  fleet.host("e1").switchOff();
  await fleet.pass(18_000);
  fleet.fate = () => "through";
  await fleet.pass(15_000);
  expect(begun()).toEqual(["start c1", "start e1"]);
});

test("a command that had to wait for its own node needs a newer observation of the leader", async () => {
  const { fleet, begun } = await startUntil("e2");
  fleet.delivers = ({ node }) => !node.startsWith("q");
  await fleet.pass(3_000);
  fleet.delivers = ({ node }) => !node.startsWith("q") && node !== "e1";
  await fleet.pass(6_000);
  fleet.delivers = ({ node }) => node !== "e1";
  expect((await fleet.settled()).status).toMatchObject({ is: "paused", rule: "unseen", node: "e1" });
  expect(begun()).toEqual(["start c1", "start e1", "start e2"]);
});

test("key nodes are probed without waiting for the step's own probe, and other nodes are not", async () => {
  const { fleet } = await startUntil("e2");
  fleet.delivers = ({ node }) => !node.startsWith("q");
  await fleet.pass(3_000);
  const probed = fleet.delivered.flatMap(({ observation: { token, node } }) =>
    token >= fleet.run.watermark ? node : [],
  );
  expect(new Set(probed)).toEqual(new Set(["c1", "e1"]));
});

test("a replica's stop that had to wait needs a newer listing of the roles", async () => {
  const { fleet, begun } = atscaleScene();
  const { phases } = await fleet.start("stop");
  const index = phases.findIndex(({ action, nodes }) => action === "stop" && nodes.includes("e2"));
  const listing = fleet.definition.bindings.leader?.probe;
  fleet.onWritten = (_log, _n, event) => {
    if (event.type === "phase-ended" && event.phase === index - 1) fleet.delivers = ({ probe }) => probe === listing;
  };
  await fleet.until(() => fleet.run.phases[index]?.state === "begun", "the replicas' phase begins");
  fleet.delivers = () => false;
  await fleet.pass(6_000);
  fleet.delivers = ({ probe }) => probe !== listing;
  await fleet.pass(20_000);
  expect(begun()).not.toContain("stop e2");
  expect(fleet.sentences).toContainEqual(expect.stringContaining("has had to wait"));
  fleet.delivers = () => true;
  await fleet.until(() => begun().includes("stop e2"), "the replica's stop", 60_000);
});
