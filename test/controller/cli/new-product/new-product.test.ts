/** What `muster product new` writes is read by Muster as any definition. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { userInfo } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { runProbe } from "../../../../agent/probes/run-probe.ts";
import type { Terminal } from "../../../../controller/cli/context/terminal.ts";
import { type Answers, answersOf, whatIsWrong, wordsOf } from "../../../../controller/cli/new-product/answers.ts";
import { complete } from "../../../../controller/cli/new-product/new-product.ts";
import type { Typed } from "../../../../controller/cli/new-product/questions.ts";
import { writeProduct } from "../../../../controller/cli/new-product/write-product.ts";
import { resolveBinding } from "../../../../controller/cluster/observations/bindings.ts";
import { evaluateOnNode } from "../../../../controller/cluster/observations/node-evaluation.ts";
import type { ObservationReader } from "../../../../controller/cluster/observations/observation-reader.ts";
import { plan } from "../../../../controller/cluster/plan/create-plan.ts";
import { EMPTY_CLUSTER_RECORD } from "../../../../controller/cluster/plan/plan-types.ts";
import type { ClusterNode } from "../../../../shared/cluster/cluster.ts";
import { loadCluster } from "../../../../shared/cluster/load-cluster.ts";
import { missingKeys } from "../../../../shared/cluster/missing-keys.ts";
import { loadDefinition } from "../../../../shared/definition/load-definition.ts";
import { calm, node, ports } from "../../../agent/probes/support.ts";
import { createTemporaryFolder } from "../../../support/temporary-folder.ts";

const nobody = { interactive: false } as Terminal;

async function answered(flags: Typed): Promise<Answers> {
  const typed = await complete("shop", flags, nobody);
  const answers = answersOf("shop", typed ?? {});
  if ("length" in answers) throw new Error(JSON.stringify(answers));
  return answers;
}

function folder(): string {
  const made = createTemporaryFolder();
  return made;
}

const LEADS = { role: "/opt/shop/ctl 'who leads'", leaderSays: `I'm "it": {x}` };
const NO_UNIT = {
  unit: "none",
  start: "/opt/shop/up",
  stop: "/opt/shop/down --now",
  processes: "/opt/shop",
  user: "shop",
};

test.each<[string, Typed]>([
  ["peers", { type: "peers" }],
  ["peers without a unit", { type: "peers", ...NO_UNIT }],
  ["peers on one host", { type: "peers", ...NO_UNIT, nodes: "big:1,big:2,big:3", processes: "shop --port {port}" }],
  ["a quorum", { type: "quorum", role: "http://127.0.0.1:8080/leader", leaderSays: '"leader": true' }],
  ["a quorum that tells its health", { type: "quorum", well: "http://127.0.0.1:80/ok", ...LEADS }],
  ["a primary", { type: "primary", ...LEADS, user: "shop", unit: "shop@{id}" }],
  ["three nodes on one host", { type: "peers", nodes: "big:1,big:2,big:3", unit: "shop@{id}" }],
  ["a primary whose copies tell", { type: "primary", ...LEADS, copySays: "in sync", well: LEADS.role, wellSays: "ok" }],
  ["a primary without a unit", { type: "primary", ...LEADS, ...NO_UNIT }],
])("the files for %s are valid, with each text as it was typed", async (_, flags) => {
  const { definition, cluster } = writeProduct(await answered({ port: "7000", ...flags }), folder());
  const read = loadDefinition(definition);
  expect(Object.keys(read.procedures)).toEqual(["stop", "start", "restart", "roll"]);
  const declared = loadCluster(cluster, new Map([["shop", read]]));
  expect(declared.cluster.nodes).toHaveLength(3);
  expect(missingKeys(cluster, declared.text, declared.cluster, declared.definition)).toEqual([]);
  if (flags.role === LEADS.role) expect(read.probes.role).toMatchObject({ run: ["/opt/shop/ctl", "who leads"] });
});

test("nothing is ever replaced, and nothing written beside what is there", async () => {
  const made = folder();
  const answers = await answered({ type: "peers", port: "7000" });
  writeFileSync(join(made, "my-shop.yaml"), "mine");
  expect(() => writeProduct(answers, made)).toThrow(/my-shop.yaml:0: it exists already/);
  expect(readFileSync(join(made, "my-shop.yaml"), "utf8")).toBe("mine");
  rmSync(join(made, "my-shop.yaml"));
  writeProduct(answers, made);
  expect(() => writeProduct(answers, made)).toThrow(/product.yaml:0: it exists already/);
});

test("the node that says that it leads is the leader; two that say so are none", async () => {
  const files = writeProduct(await answered({ type: "primary", port: "7000", ...LEADS }), folder());
  const { cluster, definition } = loadCluster(files.cluster, new Map([["shop", loadDefinition(files.definition)]]));
  const leaderBy = (...leading: string[]) =>
    resolveBinding(cluster, definition, "leader", (node) => ({
      ...{ seen: true, ageMs: 0, id: node },
      value: { text: leading.includes(node) ? `I'm "it": {x}` : "I follow" },
    }));
  expect(leaderBy("shop-2")).toMatchObject({ is: "seen", node: "shop-2" });
  expect(leaderBy("shop-2", "shop-3")).toMatchObject({ is: "disagreed" });
  expect(leaderBy()).toMatchObject({ is: "unknown" });
});

test("what remembers the leader is asked while every node is stopped", async () => {
  const flags = { type: "primary", port: "7000", keeper: "/opt/shop/ctl leader", ...LEADS };
  const files = writeProduct(await answered(flags), folder());
  const { cluster, definition } = loadCluster(files.cluster, new Map([["shop", loadDefinition(files.definition)]]));
  const leaderBy = (text: string) =>
    resolveBinding(cluster, definition, "leader", (node, probe) =>
      probe === "keeper"
        ? { seen: true, ageMs: 0, id: node, value: { text } }
        : { seen: false, why: "unknown", reason: "it is stopped" },
    );
  expect(leaderBy("shop-3\n7000")).toMatchObject({ is: "seen", node: "shop-3" });
  expect(leaderBy("")).toMatchObject({ is: "unknown" });

  const seen = {
    binding: "leader",
    node: "shop-1",
    identity: null,
    detail: "",
    atMs: 0,
    standing: "seen",
    run: "",
  } as const;
  const silent: ObservationReader = (_node, probe) =>
    probe === "unit"
      ? { seen: true, ageMs: 0, id: "1", value: { active: "inactive", mainPid: 0 } }
      : probe === "ports"
        ? { seen: true, ageMs: 0, id: "1", value: { ports: [{ port: 7000, state: "closed" }] } }
        : probe === "processes"
          ? { seen: true, ageMs: 0, id: "1", value: { processes: [] } }
          : { seen: false, why: "unknown", reason: "Could not connect" };
  const { refused } = plan({
    ...{ cluster, definition, verb: "start", readObservation: silent, probing: "live" },
    ...{
      clusterRecord: { ...EMPTY_CLUSTER_RECORD, bindings: { leader: seen } },
      options: { overrides: [], without: [], leader: null },
    },
  });
  expect(refused[0]?.message).toContain("keeper did not answer on shop-1, shop-2, shop-3: Could not connect");
});

test.each<[string, Typed]>([
  ["a unit", {}],
  ["no unit", NO_UNIT],
])("with %s, a roll leaves the old leader down until another node is named", async (_, how) => {
  const flags = { type: "primary", port: "7000", keeper: "/opt/shop/ctl leader", ...LEADS, ...how };
  const files = writeProduct(await answered(flags), folder());
  const { cluster, definition } = loadCluster(files.cluster, new Map([["shop", loadDefinition(files.definition)]]));
  const { roll } = definition.procedures;
  const phases = roll && "phases" in roll ? roll.phases : [];
  expect(phases.find(({ phase }) => phase === "Stop the leader")?.until).toBe("replaced");
  const old = cluster.nodes[0] as ClusterNode;
  const replaced = (keeper: string | null, runs = false, nodes = cluster.nodes) => {
    const values: Record<string, unknown> = {
      unit: { active: runs ? "active" : "inactive", mainPid: runs ? 7 : 0 },
      processes: { processes: runs ? [{}] : [] },
      ports: { ports: [{ port: 7000, state: runs ? "open" : "closed" }] },
      ...(keeper === null ? {} : { keeper: { text: keeper } }),
    };
    const readObservation: ObservationReader = (node, probe) =>
      probe in values
        ? { seen: true, ageMs: 0, id: node, value: values[probe] }
        : { seen: false, why: "unknown", reason: "it is silent" };
    const question = { cluster: { ...cluster, nodes }, definition, node: old, readObservation, baseline: {} };
    const { replaced: condition } = definition.conditions;
    return condition && evaluateOnNode(question, condition, Object.keys(definition.probes)).verdict.holds;
  };
  expect(replaced("shop-2\n7000")).toBe("yes");
  expect(replaced("shop-1\n7000")).toBe("no");
  // Nobody knows which node that is: it may be this one.
  expect(replaced("10.0.0.1\n7000")).toBe("no");
  expect(replaced("")).toBe("unknown");
  expect(replaced(null)).toBe("unknown");
  // Else it would never be stopped.
  expect(replaced(null, true)).toBe("no");
  // Nobody else could lead.
  expect(replaced("shop-1\n7000", false, [old])).toBe("yes");
});

async function generate(flags: Typed): Promise<ReturnType<typeof loadCluster>> {
  const files = writeProduct(await answered({ port: "7000", ...flags }), folder());
  return loadCluster(files.cluster, new Map([["shop", loadDefinition(files.definition)]]));
}

test.each([
  ["{node}", "es-10\n", "es-10"],
  ["{node}", "es-1.corp.example", "es-1"],
  ['{"leader":"db@{member}"}', '{"leader":"db@es-1"}', "es-1"],
  ["{node}@open", "es-1@open", "es-1"],
  ["leader={id}", "leader=3", "old-es-1"],
  ["{node}:{port}", "old-es-1:7000", "old-es-1"],
  [":{port}", "localhost:700", "es-10"],
])("--leader-says %s: where all answer %j, %s leads", async (leaderSays, body, node) => {
  const role = "http://127.0.0.1:{port}/master";
  const { cluster, definition } = await generate({
    type: "quorum",
    nodes: "es-1,es-10:700,old-es-1",
    role,
    leaderSays,
  });
  const leader = resolveBinding(cluster, definition, "leader", (id) => ({ seen: true, ageMs: 0, id, value: { body } }));
  expect(leader).toMatchObject({ is: "seen", node });
});

test.each(["leaderSays", "copySays", "wellSays", "program", "unit"])(
  "%s refuses a placeholder that nothing fills",
  async (key) => {
    const flags = { type: "primary", port: "7000", ...LEADS, well: LEADS.role, [key]: "{host}" };
    await expect(answered(flags)).rejects.toThrow("nothing fills {host}");
  },
);

test.each([
  ["session-4.scope", "partial"],
  ["shop@1.service", "partial"],
  ["shop@2.service", "stopped"],
])("with its unit failed and a server in %s, a node is %s", async (unit, isNow) => {
  const values: Record<string, unknown> = {
    unit: { unit: "shop@1.service", active: "failed", sub: "failed", mainPid: 0 },
    ports: { ports: [{ port: 7000, state: "closed" }] },
    processes: { processes: [{ pid: 7, name: "shop", unit }] },
  };
  const { nodes, refused } = plan({
    ...(await generate({ type: "peers", nodes: "a", unit: "shop@{id}" })),
    ...{
      verb: "start",
      probing: "live",
      clusterRecord: EMPTY_CLUSTER_RECORD,
      options: { overrides: [], without: [], leader: null },
    },
    readObservation: (id, probe) =>
      probe in values
        ? { seen: true, ageMs: 0, id, value: values[probe] }
        : { seen: false, why: "unknown", reason: "" },
  });
  expect(nodes).toMatchObject([{ isNow }]);
  expect(refused.some(({ rule }) => rule === "outside-unit")).toBe(isNow === "partial");
});

test("without a terminal, missing answers are named as flags, all at once", async () => {
  await expect(complete("shop", { type: "primary" }, nobody)).rejects.toMatchObject({
    fix: "add --port <port> --role <probe> --leader-says <text>",
  });
});

test("on a terminal each question that applies is asked, and giving up writes nothing", async () => {
  const asked: string[] = [];
  const answering = (...lines: (string | null)[]) =>
    ({
      interactive: true,
      err: () => {},
      askLine: async (question: string) => {
        asked.push(question);
        return lines.shift() ?? null;
      },
    }) as unknown as Terminal;
  const typed = await complete("shop", {}, answering("peers", "", "", "", "", "70000", "7000", ""));
  expect(typed).toMatchObject({ type: "peers", nodes: "shop-1,shop-2,shop-3", unit: "shop", port: "7000", well: "" });
  // What cannot be used is asked again.
  expect(asked.filter((question) => question.includes("Which port"))).toHaveLength(3);
  expect(await complete("shop", {}, answering("peers"))).toBeNull();
});

test("a command is split into words as typed, and one that needs a shell is refused", () => {
  expect(wordsOf(`redis-cli -p {port} "a b" 'it"s'`)).toEqual(["redis-cli", "-p", "{port}", "a b", 'it"s']);
  expect(() => wordsOf("echo srvr | nc localhost 2181")).toThrow("needs a shell");
  expect(() => wordsOf("say 'hello")).toThrow("a quote is not closed");
});

test.each(["a folder", "a pattern"])("with %s, a client is not the server, and a server is named", async (by) => {
  const root = folder();
  const processes = by === "a folder" ? root : `${root}/.*`;
  const user = userInfo().username;
  const made = await generate({
    type: "peers",
    nodes: "a",
    ...NO_UNIT,
    processes,
    user,
    clients: "shop-cli, shop-dump",
  });
  const start = async (name: string, ...words: string[]) => {
    copyFileSync("/bin/cat", join(root, name));
    const child = spawn(join(root, name), words);
    onTestFinished(() => void child.stdin.end());
    child.stdin.write("up");
    await once(child.stdout, "data");
    return child.pid;
  };
  const planStart = async () => {
    const dependencies = ports({ definitions: new Map([["shop", made.definition]]) });
    const { digest } = made.definition;
    const ref = node({ product: "shop", digest, roles: ["member"], options: {} });
    const { yields } = await runProbe(ref, "processes", dependencies, calm());
    if (yields.result !== "seen") throw new Error(yields.reason);
    const values: Record<string, unknown> = { processes: yields.value, ports: { ports: [{ state: "closed" }] } };
    return plan({
      ...{
        ...made,
        verb: "start",
        probing: "live",
        clusterRecord: EMPTY_CLUSTER_RECORD,
        options: { overrides: [], without: [], leader: null },
      },
      readObservation: (id, probe) => ({ seen: true, ageMs: 0, id, value: values[probe] ?? { text: "" } }),
    }).nodes;
  };
  await Promise.all([start("shop-dump"), start("shop-cli")]);
  expect(await planStart()).toMatchObject([{ isNow: "stopped" }]);
  const pid = await start("shopd");
  expect(await planStart()).toMatchObject([{ evidence: expect.stringContaining(`pid ${pid} shopd`) }]);
});

test("processes that other programs share are refused", () => {
  const isRefused = (text: string) => whatIsWrong("processes", text)?.message.includes("other programs") ?? false;
  const shared = ["java", "/usr/bin/java", "python3.11", "/usr/bin", "/opt/", "/"];
  expect([...shared, "/opt/db", "/usr/lib/db", "java.*org.db.Main", ""].filter(isRefused)).toEqual(shared);
});
