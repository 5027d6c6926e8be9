import { describe, expect, test } from "vitest";
import { evaluateProblems } from "../../../controller/doctor/evaluate-problems.ts";
import { PRODUCTS } from "../../simulation/histories/history-site.ts";
import { openHealthSite, SIX_MINUTES } from "./site.ts";

describe("a cluster whose nodes all run is not green if something is broken", () => {
  test("SingleStore has lost a leaf, and has one copy left", async () => {
    const site = await openHealthSite({ product: "singlestore" });
    await site.exits(0, "status --check");
    await site.suffer("l1:leaf-offline");
    const screen = await site.exits(1, "status --check");
    expect(screen).toContain("Some partitions have only one copy left");
    expect(screen).not.toMatch(/Nothing to do|all copies online/);
    const { attention, clusters } = await site.readStatus();
    expect(attention).toMatchObject([{ reason: "unhealthy", name: "copies-missing", severity: "warning" }]);
    expect(clusters[0]?.health).toMatchObject({ serving: "yes", severity: "warning" });
    expect(evaluateProblems(attention)).toMatchObject([{ code: "problem-warning", subject: "db" }]);
  });

  test("Ocient has damaged segments, and the problem blames no node", async () => {
    const site = await openHealthSite({ product: "ocient" });
    await site.suffer("f2:segments-damaged");
    const [problem, ...others] = (await site.readStatus()).attention;
    expect([problem?.name, others]).toEqual(["segments", []]);
    expect(problem?.message).toMatch(/^not every segment is INTACT: .*DAMAGED/);
    expect(problem?.message).not.toMatch(/\b[asf]\d\b/);
    const refusal = await site.exits(3, "ok-to-stop f1");
    expect(refusal).toContain("DAMAGED");
    expect(refusal).not.toMatch(/\b[as]\d: \d+ DAMAGED/);
  });

  test("the verdict of a start and the status name two versions", async () => {
    const site = await openHealthSite({ product: "ocient" });
    await site.exits(0, "stop db --yes");
    site.setFault("f1:upgraded");
    expect((await site.muster("start db --yes")).out).toMatch(/MIXED VERSIONS.*f1/s);
    await site.pass(SIX_MINUTES);
    expect(await site.listProblems()).toEqual(["versions-mixed"]);
    expect(await site.exits(1, "status --check")).toMatch(/mixed versions: .* on f1/);
  });

  test("a definition without a section on health gets its problems from its roll", async () => {
    const definition = { ...PRODUCTS.ocient.definition, health: undefined };
    const site = await openHealthSite({ product: "ocient", definition });
    expect(await site.listProblems()).toEqual([]);
    await site.suffer("f2:segments-damaged");
    expect(await site.listProblems()).toEqual(["unhealthy:segments-whole"]);
  });

  test("a service that keeps restarting is a problem once the time for a start is over", async () => {
    const site = await openHealthSite({ product: "atscale" });
    site.setFault("q1:flapping-service");
    await site.pass(37_000);
    expect(await site.listProblems()).toEqual([]);
    await site.pass(10 * 60_000 + 1_000);
    expect(await site.listProblems()).toEqual(["node-differs"]);
  });

  test("a problem that only a slow probe sees ends within two minutes of its repair", async () => {
    const site = await openHealthSite({ product: "singlestore" });
    await site.suffer("l1:orphans");
    expect(await site.listProblems()).toEqual(["unhealthy:orphans"]);
    site.setFault("l1:orphans", false);
    await site.pass(115_000);
    expect(await site.listProblems()).toEqual([]);
  });

  test("so does a problem that a plan has found between two rounds of the slow probes", async () => {
    const site = await openHealthSite({ product: "singlestore" });
    site.setFault("l1:orphans");
    await site.muster("plan roll db");
    site.setFault("l1:orphans", false);
    expect(await site.listProblems()).toEqual(["unhealthy:orphans"]);
    await site.pass(115_000);
    expect(await site.listProblems()).toEqual([]);
  });
});

describe("one problem hides no other", () => {
  test.for([
    ["atscale", "q1"],
    ["ocient", "l1"],
    ["singlestore", "c1"],
  ] as const)("%s serves nothing beside a host that has long been dead", async ([product, spare]) => {
    const site = await openHealthSite({ product });
    await site.loseHost(spare);
    expect(await site.listProblems()).toContain("agent-silent");
    await site.cutPower(site.nodes.filter((node) => node !== spare));
    const { attention, clusters } = await site.readStatus();
    expect(attention[0]).toMatchObject({ reason: "not-serving", severity: "critical" });
    expect(attention.map(({ reason }) => reason)).toContain("agent-silent");
    expect(clusters[0]?.health?.severity).toBe("critical");
  });

  test("silent hosts are critical once the others could not serve", async () => {
    const site = await openHealthSite({ product: "singlestore" });
    await site.loseHost("m1");
    expect((await site.readStatus()).clusters[0]?.health?.severity).toBe("warning");
    await site.loseHost("c1");
    const [worst] = (await site.readStatus()).attention;
    expect(worst).toMatchObject({ reason: "cluster-unreachable", severity: "critical" });
    expect(worst?.message).toContain("Without them, no aggregator accepts connections");
  });

  test("a dead host says what it costs, and leads to the guide", async () => {
    const site = await openHealthSite({ product: "singlestore" });
    await site.loseHost("m1");
    const screen = await site.exits(1, "status --check");
    expect(screen).toContain("Without the master no leaf fails over");
    expect(screen).toContain("muster docs guides/missing-host");
  });
});

describe("what was meant is no problem", () => {
  test("a stopped cluster is shown with its job and its person", async () => {
    const site = await openHealthSite({ product: "singlestore" });
    await site.exits(0, "stop db --yes");
    await site.pass(SIX_MINUTES);
    const { attention, clusters } = await site.readStatus();
    expect(attention).toEqual([]);
    expect(clusters[0]?.health).toMatchObject({
      serving: "no",
      severity: "",
      stopped: { job: "db.1", who: expect.stringMatching(/^ann/) },
    });
    expect(await site.exits(0, "status")).toMatch(/db\.1.*ann|ann.*db\.1/);
  });

  test("warnings of pyocient before an empty list leave the cluster up", async () => {
    const site = await openHealthSite({ product: "ocient" });
    await site.suffer("a1:pyocient-warnings");
    const { attention, clusters } = await site.readStatus();
    expect([attention, clusters[0]?.state]).toEqual([[], "up"]);
  });
});

describe("the advice helps", () => {
  test("an ended service of AtScale gets the command that starts that service", async () => {
    const site = await openHealthSite({ product: "atscale" });
    await site.suffer("e2:exited-service");
    const screen = await site.exits(1, "status --check");
    expect(screen).toMatch(/atscale_service_control start \w+/);
    expect(screen).not.toMatch(/muster (plan )?(re)?start/);
  });

  test("AtScale without a login for Postgres says once that two leaders would go unseen", async () => {
    const site = await openHealthSite({ product: "atscale" });
    await site.suffer("e1:login-refused", "e2:login-refused");
    const { attention, clusters } = await site.readStatus();
    expect([attention, clusters[0]?.health?.unchecked]).toEqual([
      [],
      [expect.stringMatching(/a second leader.*log in to Postgres/)],
    ]);
    expect((await site.exits(0, "status --check")).match(/a second leader/g)).toHaveLength(1);
  });
});

describe("a node has one view", () => {
  test("status and nodes agree on whether a node needs a restart", async () => {
    const site = await openHealthSite({ product: "ocient" });
    const { clusters } = JSON.parse(await site.exits(0, "status db -o json"));
    const { nodes } = JSON.parse(await site.exits(0, "nodes db -o json"));
    const read = ({ name, node, needsRestart }: Record<string, string>) => `${name ?? node} ${needsRestart}`;
    expect(clusters[0].nodes.map(read).sort()).toEqual(nodes.map(read).sort());
    expect(nodes[0].needsRestart).toBe("unknown");
  });

  test("the leader of SingleStore has a typed key, and the filter finds it", async () => {
    const site = await openHealthSite({ product: "singlestore" });
    expect(JSON.parse(await site.exits(0, "status -o json")).clusters[0].health.leader).toBe("m1");
    const { nodes } = JSON.parse(await site.exits(0, "nodes --role leader -o json"));
    expect(nodes).toMatchObject([{ node: "m1", leads: true }]);
  });
});
