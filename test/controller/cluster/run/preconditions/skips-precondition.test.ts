/** A skip is judged as `--without` is, and a skipped node is verified nowhere. */
import { expect, test } from "vitest";
import { issuesCommands } from "../../../../../controller/cluster/plan/phase-kinds.ts";
import { modelFleet, openCli } from "../../../../scenarios/drain/virtual-cli.ts";
import { OC_SMALL } from "../../../../scenarios/ocient-clusters.ts";
import { atscaleScene, ocientScene, singlestoreScene } from "../../../../simulation/cases/scenes.ts";
import { loadBundled, writeCluster } from "../../../../simulation/products/model.ts";

const who = "ann";
const skip = (node: string) => ({ do: "skip", who, node, reason: "no time" }) as const;
const accept = (rule: string) => ({ do: "resume", who, accept: [rule] }) as const;

async function failRecovery(options: object) {
  const text = writeCluster("wh", "singlestore", { m: ["master-aggregator"], l1: ["leaf"], l2: ["leaf"] }, options);
  const scene = singlestoreScene({ text, start: "stopped", attachDelaySeconds: 2, faults: ["l1:recovery-failed"] });
  const cli = await openCli(scene.fleet);
  await scene.fleet.start("start");
  await scene.fleet.settled();
  return { ...scene, why: async () => (await cli.muster("why wh.1 -o wide")).out.replace(/\s+/g, " ") };
}

test("the master does not start without a skipped leaf until the failover is accepted", async () => {
  const { fleet, begun, harms, why } = await failRecovery({ redundancy: 2 });
  expect(await why()).toMatch(/continue without l1.*fails its partitions over.*leave the master down/);
  await fleet.ask(skip("l1"));
  expect((await fleet.settled()).status).toMatchObject({ rule: "failover", refusal: { override: "failover:l1" } });
  await expect(fleet.ask(accept("something-else"))).rejects.toThrow("would have no effect");
  expect([begun().toSorted(), harms()]).toEqual([["l1 start-node", "l2 start-node"], []]);
  await fleet.ask(accept("failover:l1"));
  expect((await fleet.settled()).status).toMatchObject({ how: "done" });
  expect(await why()).toMatch(/Leaves recovered: l2 \(verified [^)]*\); not verified: l1/);
});

test("a skip that a rule forbids is not offered, and no acceptance gets past that rule", async () => {
  const { fleet, begun, why } = await failRecovery({ redundancy: 1 });
  expect(await why()).not.toContain("muster skip");
  await fleet.ask(skip("l1"));
  expect((await fleet.settled()).status).toMatchObject({ rule: "leaf-without-copy", refusal: { override: null } });
  await expect(fleet.ask(accept("leaf-without-copy"))).rejects.toThrow("would have no effect");
  expect(begun()).not.toContain("m start-node");
});

test("Loaders do not start without a skipped Foundation node, as a plan without it is refused", async () => {
  const { fleet, begun } = ocientScene({ text: OC_SMALL, start: "stopped", faults: ["f-1:start-fails"] });
  expect((await fleet.plan("start", { without: ["f-1"] })).refused).toMatchObject([{ rule: "foundation-ready" }]);
  await fleet.start("start");
  await fleet.settled();
  await fleet.ask(skip("f-1"));
  expect((await fleet.settled()).status).toMatchObject({ rule: "foundation-ready", node: "f-1" });
  expect(begun().join()).not.toContain("l-1");
});

test("a roll takes no second member down after a skip until that is accepted", async () => {
  const text = writeCluster(
    "pg",
    "patroni",
    Object.fromEntries(["a", "b", "c"].map((member) => [member, { roles: ["member"], member }])),
  );
  const fleet = modelFleet(loadBundled("patroni"), text);
  const { phases } = await fleet.start("roll");
  const [node = ""] = phases.find(issuesCommands)?.nodes ?? [];
  fleet.hosts.setFault?.(node, "commands-fail", true);
  await fleet.settled();
  await fleet.ask(skip(node));
  expect((await fleet.settled()).status).toMatchObject({ rule: "others-follow", node });
  expect([...fleet.run.issued.keys()]).toEqual([node]);
});

test("a node that is skipped after its own phase is not safe to power off", async () => {
  const { fleet } = atscaleScene();
  await fleet.start("stop");
  await fleet.until(() => fleet.run.issued.has("e2"), "the replica stops");
  await fleet.ask({ do: "pause", who });
  await fleet.ask(skip("q1"));
  expect((await fleet.settled()).status).toMatchObject({
    verdict: expect.stringMatching(/^NOT VERIFIED on q1.* 4\/5 hosts/),
  });
});
