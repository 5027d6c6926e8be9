/** The decision of ok-to-stop. Nodes and their hosts are named a, b, c and so on. SingleStore: test/controller/cluster/run/singlestore/roll.test.ts. */
import { describe, expect, test } from "vitest";
import type { ObservationReader } from "../../../../controller/cluster/observations/observation-reader.ts";
import { readRaw } from "../../../../controller/cluster/plan/capture-reader.ts";
import { EMPTY_CLUSTER_RECORD } from "../../../../controller/cluster/plan/plan-types.ts";
import type { ObservedCluster } from "../../../../controller/cluster/related/ok-to-stop.ts";
import { decideOkToStop, findClustersOn } from "../../../../controller/cluster/related/ok-to-stop.ts";
import { readCluster } from "../../../../shared/cluster/load-cluster.ts";
import type { Definition } from "../../../../shared/definition/schema.ts";
import { OC_PROD } from "../../../scenarios/ocient-clusters.ts";
import { atscaleScene, ocientScene } from "../../../simulation/cases/scenes.ts";
import { loadBundled } from "../../../simulation/products/model.ts";
import { defineService, FLOOR, OTHERS, observePatroni, observeService } from "../../../support/hosts-down.ts";

const NAMES = [..."abcde"];
const UP = observeService("active");
const SILENT = {};

/** `values`: by node, what its probes yield. `declared`: what differs in the cluster file. */
function observe(
  definition: Definition,
  values: readonly object[],
  declared: Record<string, object> = {},
  name = "db",
): ObservedCluster {
  const nodes = NAMES.slice(0, values.length).map((node) => [node, { roles: ["member"], ...declared[node] }]);
  const text = JSON.stringify({ cluster: name, product: definition.product, nodes: Object.fromEntries(nodes) });
  const readObservation: ObservationReader = (node, probe) => {
    const value: unknown = Reflect.get(values[NAMES.indexOf(node)] ?? {}, probe);
    return value ? { seen: true, value, ageMs: 0, id: "" } : { seen: false, why: "stale", reason: "no answer" };
  };
  const read = readCluster("db.yaml", text, new Map([[definition.product, definition]]));
  return { ...read, readObservation, probing: "live", clusterRecord: EMPTY_CLUSTER_RECORD, busy: null };
}

const decide = (observed: ObservedCluster, hosts: string, drained = "") =>
  decideOkToStop({ hosts: [...hosts], drained: new Set(drained), clusters: [observed], needs: new Map() });
const listRules = (...question: Parameters<typeof decide>) => [
  ...new Set(decide(...question).reasons.map(({ rule }) => rule)),
];

describe("a user's definition", () => {
  test.each([
    ["a floor", { FLOOR }],
    ["no requirement", {}],
  ])("with %s: yes exactly if a majority stays up, in every state of five nodes", (_, requirements) => {
    const definition = defineService(requirements);
    const states = [UP, observeService("inactive"), SILENT];
    for (let n = 0; n < 3 ** 5; n += 1) {
      const values = NAMES.map((_, i) => states[Math.floor(n / 3 ** i) % 3] ?? SILENT);
      const observed = observe(definition, values);
      for (const [hosts = "", drained = ""] of [["a"], ["ab"], ["abc"], ["a", "e"], ["ab", "be"]]) {
        const staying = NAMES.filter((name, i) => values[i] === UP && !(hosts + drained).includes(name));
        const changesNothing = [...hosts].every((_, i) => values[i] === states[1]);
        expect(decide(observed, hosts, drained).ok, `${n} ${hosts} ${drained}`).toBe(
          staying.length >= 3 || changesNothing,
        );
      }
    }
  });

  test("'every other node' spares one of two, but no majority and not the only node", () => {
    const of = (count: number) => observe(defineService({ OTHERS }), Array(count).fill(UP));
    expect(listRules(of(2), "a")).toEqual([]);
    expect(listRules(of(5), "ab")).toEqual([]);
    expect(listRules(of(5), "a", "b")).toEqual(["others"]);
    expect(listRules(of(3), "ab")).toEqual(["majority"]);
    expect(listRules(of(1), "a")).toEqual(["majority"]);
  });

  test("a node that the roll leaves out may not go, however many stay", () => {
    const service = defineService({ FLOOR });
    const { roll } = service.procedures;
    if (!roll || !("phases" in roll) || !roll.each) throw new Error("the service has no roll");
    const each = { ...roll.each, on: { roles: ["member"] } };
    const definition = {
      ...service,
      roles: { ...service.roles, witness: service.roles.member },
      procedures: { ...service.procedures, roll: { ...roll, each } },
    } as Definition;
    const observed = observe(definition, Array(5).fill(UP), { e: { roles: ["witness"] } });
    expect(listRules(observed, "a")).toEqual([]);
    expect(listRules(observed, "e")).toEqual(["cannot-roll"]);
  });

  test("every node of a host counts, and clusters that need a broken one are named", () => {
    const definition = defineService({ FLOOR });
    const store = observe(definition, [UP, UP, UP], { a: { id: "1" }, b: { host: "a", id: "2" } }, "store");
    const clusters = [store, { ...observe(definition, [UP, UP, UP]), busy: "db.4 is stopping this cluster" }];
    const needs = new Map(Object.entries({ db: ["store"], app: ["db"], other: [] }));
    const unusable = [{ cluster: "old", message: "its file is invalid" }];
    const { reasons } = decideOkToStop({ hosts: ["a"], drained: new Set(), clusters, needs, unusable });
    expect(reasons.map(({ cluster, rule }) => `${cluster} ${rule}`)).toEqual([
      "old definition-invalid",
      "store floor",
      "db run-open",
      "db needs-down",
      "app needs-down",
    ]);
  });

  test("a host without nodes is known by its agent, unless a cluster file may mean it", () => {
    const fleet = [observe(defineService({}), [UP])];
    const agents = new Map(Object.entries({ spare: 1, "a.example.com": 1 }));
    expect(findClustersOn(fleet, ["spare"], agents)).toEqual([]);
    expect(() => findClustersOn(fleet, ["a", "x"], agents)).toThrow('no host "x"');
    expect(() => findClustersOn(fleet, ["a.example.com"], agents)).toThrow("another name");
  });
});

describe("Patroni", () => {
  const patroni = loadBundled("patroni");
  const SYNC = { role: "sync_standby" };
  const STRICT = { synchronous_mode: true, synchronous_mode_strict: true };
  test.each<[string, object[], string, string[], object?]>([
    ["the leader", [{}, {}], "a", []],
    ["both replicas", [{}, {}], "bc", []],
    ["all", [{}], "ab", ["member-floor", "successor-stays"]],
    ["a lagging replica", [{ lag: 9e9 }, {}], "b", []],
    ["the leader of a lagging replica", [{ lag: 9e9 }], "a", ["member-floor", "others-follow"]],
    ["the leader with its only successor", [{}, { tags: { nofailover: true } }], "ab", ["successor-stays"]],
    ["the leader with its synchronous replica", [SYNC, {}], "ab", ["successor-stays"]],
    ["the leader of three in strict mode", [SYNC, {}], "a", [], STRICT],
    ["the leader of two in strict mode", [SYNC], "a", ["commits-wait"], STRICT],
    ["both replicas in strict mode", [SYNC, {}], "bc", ["commits-wait"], STRICT],
  ])("%s", (_, replicas, hosts, rules, settings = {}) => {
    const rows = [{}, ...replicas].map((row, i) => ({ name: NAMES[i] ?? "", ...row }));
    const observed = observe(patroni, observePatroni(rows, settings));
    expect(listRules(observed, hosts)).toEqual(rules);
    expect(decide(observed, hosts).notes.join().includes("a is the leader")).toBe(hosts.includes("a"));
  });

  test("no member may go while the leader has another database than Muster remembers", () => {
    const bindings = Object.entries(patroni.bindings).map(([name, one]) => [name, { ...one, identity: '"new"' }]);
    const rows = NAMES.slice(0, 3).map((name) => ({ name }));
    const observed = observe({ ...patroni, bindings: Object.fromEntries(bindings) }, observePatroni(rows));
    const leader = {
      binding: "leader",
      node: "a",
      identity: "old",
      detail: "",
      atMs: 0,
      standing: "seen",
      run: null,
    } as const;
    expect(listRules(observed, "b")).toEqual([]);
    expect(listRules({ ...observed, clusterRecord: { ...EMPTY_CLUSTER_RECORD, bindings: { leader } } }, "b")).toEqual([
      "leader-identity",
    ]);
  });

  test("no member may go while none leads", () => {
    const rows = NAMES.slice(0, 3).map((name) => ({ name, role: "replica", state: "running", lag: 0 }));
    expect(listRules(observe(patroni, observePatroni(rows)), "b")).toContain("no-leader");
  });
});

test("an etcd learner may go, and never stands in for a voter", () => {
  const etcd = loadBundled("etcd");
  const healthy = { status: 200, json: { health: "true" } };
  const text = [..."abcd"].map((id) => `${id}, started, ${id}, peer, client, ${id === "d"}`).join("\n");
  const values = [..."abcd"].map((id) => ({
    ...{ ...UP, health: healthy, alarms: healthy, members: { text }, links: { text: "a\nb\nc\nd" } },
    raft: { status: 200, json: { "raft.status": { id, lead: "a", term: 2, progress: {} } } },
  }));
  const declared = {
    a: { member: "a" },
    b: { member: "b" },
    c: { member: "c" },
    d: { member: "d", roles: ["learner"] },
  };
  expect(listRules(observe(etcd, values, declared), "ad")).toEqual([]);
  const oneSilent = observe(etcd, (values as object[]).with(2, SILENT), declared);
  expect(listRules(oneSilent, "b")).toEqual(["member-floor"]);
  expect(listRules(oneSilent, "c")).toEqual([]);
});

test("a Galera member needs weight that stays, which may be an arbitrator's", () => {
  const galera = loadBundled("galera");
  const status = Object.entries({ local_state_comment: "Synced", cluster_status: "Primary", ready: "ON" }).map(
    ([name, value]) => ({ variable_name: `wsrep_${name}`, value }),
  );
  const weigh = (total: number, ...weights: number[]) => {
    const wsrep = { status, members: weights.map((_, i) => ({ name: NAMES[i], address: "x" })) };
    return observe(
      galera,
      weights.map((own) => ({ ...UP, wsrep, weight: { own: [{ value: `${own}` }], total: [{ value: `${total}` }] } })),
    );
  };
  expect(decide(weigh(3, 1, 1), "a")).toMatchObject({ ok: true, notes: [] });
  expect(decide(weigh(2, 1, 1), "a")).toMatchObject({ ok: true, notes: [expect.stringContaining("cleanly")] });
  expect(listRules(weigh(1, 1, 0), "a")).toEqual(["weight-stays"]);
  expect(listRules(weigh(2, 1, 0), "a")).toEqual([]);
  expect(listRules(weigh(2, 1, 1, 0, 0, 0), "ab")).toEqual(["weight-stays"]);
  expect(listRules(weigh(3, 1, 1, 1), "ab")).toEqual(["majority"]);
});

test("five RabbitMQ nodes can spare two, but not two replicas of one queue", () => {
  const rabbitmq = loadBundled("rabbitmq");
  const name = (nodes: string) => [...nodes].map((node) => `rabbit@${node}`);
  const all = name("abcde");
  const stdout = JSON.stringify({ running_nodes: all, disk_nodes: all, ram_nodes: [], alarms: [], partitions: {} });
  const status = rabbitmq.probes.cluster && readRaw(rabbitmq.probes.cluster, { exit: 0, stdout, stderr: "" });
  const hold = (members: string, online: string, replicated = true) =>
    observe(
      rabbitmq,
      NAMES.map(() => ({
        ...UP,
        ports: { ports: [{ port: 5672, state: "open" }] },
        processes: { processes: [{ name: "epmd", contains: { server: false } }] },
        cluster: status?.ok && status.value,
        queues: { value: [{ name: "orders", vhost: "/", members: name(members), online: name(online), replicated }] },
      })),
    );
  expect(listRules(hold("abc", "abc"), "ad")).toEqual([]);
  expect(listRules(hold("abc", "abc"), "ab")).toEqual(["queue-majority"]);
  expect(decide(hold("abc", "ab"), "a").reasons[0]?.message).toContain("orders in / (2 of 3 replicas online)");
  expect(listRules(hold("a", "a"), "a")).toEqual(["queue-majority"]);
  expect(decide(hold("a", "", false), "a")).toMatchObject({ ok: true, notes: [expect.stringContaining("classic")] });
});

test("Ocient quiesces one node at a time, within its parity width", async () => {
  const { fleet, begun } = ocientScene({ text: OC_PROD });
  for (const host of ["f-1", "sql-1", "l-1"]) expect(await fleet.listStopRules(host)).toEqual([]);
  expect(await fleet.listStopRules("f-1", "l-1")).toContain("one-at-a-time");
  expect(await fleet.listStopRules("f-1", "f-2")).toContain("parity-kept");
  // It was seen up a moment ago, which no longer counts.
  fleet.cutOff("adm");
  expect(await fleet.listStopRules("sql-1")).toContain("administrator-floor");
  expect([begun(), fleet.events()]).toEqual([[], []]);
});

test("AtScale cannot roll, so only its stopped nodes may go", async () => {
  expect(await atscaleScene().fleet.listStopRules("e1")).toEqual(["cannot-roll"]);
  expect(await atscaleScene({ start: "stopped" }).fleet.listStopRules("e1")).toEqual([]);
});
