/** SingleStore with other tools and settings than the defaults, with a virtual clock. Judged by the simulated cluster's own records. */
import { describe, expect, test } from "vitest";
import { WH_ONE } from "../../../../scenarios/singlestore-clusters.ts";
import { done } from "../../../../simulation/cases/checks.ts";
import { type SingleStoreScene, singlestoreScene } from "../../../../simulation/cases/scenes.ts";
import { clean } from "../../../../support/singlestore-judge.ts";

const TOOLBOX = `
cluster: wh
product: singlestore
nodes:
  m1: { roles: [master-aggregator], port: 3306 }
  l1: { roles: [leaf], port: 3306 }
  l10: { roles: [leaf], port: 3306 }
options: { nodeTool: /usr/bin/memsql-admin, queryTool: /usr/bin/memsql-admin }
`;
const BY_ADDRESS = ["m1", "l1", "l10"].map((node) => `${node}:listed-by-address`);

async function listRefusals({ fleet }: SingleStoreScene, verb: string, without: string[] = []): Promise<string> {
  return (await fleet.plan(verb, { without })).refused.map(({ rule, message }) => `${rule}: ${message}`).join("\n");
}

describe("memsql-admin lists the whole cluster, with one port on every host", () => {
  test("a restart stops and starts each node once, from its own host", async () => {
    const scene = singlestoreScene({ text: TOOLBOX, attachDelaySeconds: 5 });
    await done(scene, "restart");
    const changes = scene.hosts.given.filter(({ argv }) => /(start|stop)-node/.test(argv[1] ?? ""));
    expect(changes).toHaveLength(6);
    for (const { node, argv } of changes) expect(argv).toContain(scene.hosts.world.setup.nodes[node]?.id);
    expect(scene.hosts.given.map(({ argv }) => argv[0])).not.toContain("memsqlctl");
    clean(scene);
  });

  test("a leaf that is left out is told from its pair", async () => {
    expect(await listRefusals(singlestoreScene({ text: TOOLBOX }), "stop", ["l1"])).toBe("");
  });

  test("hosts that are listed by address need `member`, or ports that do not repeat", async () => {
    const planWith = (text: string) => listRefusals(singlestoreScene({ text, faults: BY_ADDRESS }), "stop");
    const numbered = (key: string) => [1, 2, 3].reduce((text, n) => text.replace("port: 3306", `${key}${n}`), TOOLBOX);
    expect(await planWith(TOOLBOX)).toContain("several matching nodes: in the cluster file, set its id");
    expect(await planWith(numbered("member: 127.9.9."))).toBe("");
    expect(await planWith(numbered("port: 331"))).toBe("");
    expect(await planWith(numbered("member: 127.9.9.1"))).toContain("shows no such node");
  });
});

test.each([
  ["is waited for", "", "ended"],
  ["fails without --row-timeout, and nothing is stopped", "options: { snapshotFlag: --yes }", "paused"],
])("a snapshot of over a minute %s", async (_, options, is) => {
  const scene = singlestoreScene({ text: WH_ONE + options, faults: ["m1:slow-snapshot=70"] });
  await scene.fleet.start("stop");
  expect((await scene.fleet.settled()).status.is).toBe(is);
  expect(scene.begun().includes("m1 stop-node")).toBe(is === "ended");
});

test("a leaf whose memsqld outlives stop-node is not started again, and its master is not up without it", async () => {
  const scene = singlestoreScene({ text: WH_ONE, faults: ["l1:stop-lingers"] });
  await Promise.all([scene.hosts.call("l1", "memsqlctl", "stop-node", "--all", "--yes"), scene.fleet.pass(30_000)]);
  expect(await listRefusals(scene, "start")).toMatch(/stray-process: l1 is listed as stopped, but memsqld runs as pid/);
  const { nodes } = await scene.fleet.plan("start");
  expect(nodes.map(({ isNow }) => isNow)).toEqual(["partial", "partial"]);
  expect(nodes[0]?.evidence).toContain("cannot serve sales, hr (offline)");
});
