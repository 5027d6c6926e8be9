/** How many more nodes may fail, as the console words it, for the products without a plain majority. */
import { expect, test } from "vitest";
import { nodeStateNow } from "../../controller/cluster/plan/node-states.ts";
import { probesReadBy } from "../../controller/cluster/plan/required-probes.ts";
import { listQuorums, listTolerances } from "../../controller/health/quorums.ts";
import { readCluster } from "../../shared/cluster/load-cluster.ts";
import { BUNDLED_PRODUCTS } from "../../shared/config/parts.ts";
import { loadProducts } from "../../shared/products/load-products.ts";
import { describeSpare } from "../../shared/wire/spare-nodes.ts";
import { leader, listing, replica, sightOf, stoppedNode, upNode, type World } from "../support/atscale-sight.ts";
import { observePatroni, observeService } from "../support/hosts-down.ts";

const { definitions } = loadProducts([BUNDLED_PRODUCTS]);
const [NONE, ONE, TWO, TOO_FEW] = ["Cannot lose another", "Can lose 1 more", "Can lose 2 more", "Too few are healthy"];

/** The nodes are n1, n2 and so on, each with its role and the values of its probes. */
function observe(product: string, nodes: readonly (readonly [string, object])[]) {
  const declared = nodes.map(([role], i) => `n${i + 1}: { roles: [${role}], member: n${i + 1} }`);
  const loaded = readCluster("c.yaml", `cluster: c\nproduct: ${product}\nnodes: { ${declared.join()} }`, definitions);
  const world = Object.fromEntries(nodes.map(([, values], i) => [`n${i + 1}`, values])) as World;
  return { ...loaded, readObservation: sightOf(world), baseline: {} };
}

function describeFirst(snapshot: ReturnType<typeof observe>): string {
  const states = snapshot.cluster.nodes.map((node) => nodeStateNow(snapshot, node));
  const [first] = listTolerances(snapshot, [], states);
  return describeSpare({ healthy: 0, unknown: 0, needed: 0, ...first }).text;
}

test.each([...definitions].filter(([, { proxy }]) => !proxy))(
  "%s has a count, from periodic probes",
  (_, definition) => {
    const roles = Object.keys(definition.roles);
    const snapshot = observe(
      definition.product,
      roles.map((role) => [role, {}]),
    );
    expect([...listQuorums(snapshot, []), ...listTolerances(snapshot, [], [])]).not.toEqual([]);
    const sources = Object.values(definition.tolerances ?? {}).flatMap(({ takesOver, spare = "0" }) => [
      takesOver,
      spare,
    ]);
    expect(
      probesReadBy(definition, { roles }, sources).filter((name) => definition.probes[name]?.beats === false),
    ).toEqual([]);
  },
);

const PAIR = listing(leader("n2"), replica("n3"));
const UP = upNode("coordinator");

test.each([
  ["all up", ONE, UP, PAIR],
  ["a stopped coordinator", NONE, stoppedNode("coordinator"), PAIR],
  ["an unseen coordinator", NONE, {}, PAIR],
  ["maintenance mode", NONE, UP, { ...PAIR, paused: true }],
  ["a lagging replica", NONE, UP, listing(leader("n2"), replica("n3", 900))],
  ["one engine", NONE, UP, listing(leader("n2"))],
  ["one engine and no coordinator", TOO_FEW, stoppedNode("coordinator"), listing(leader("n2"))],
  ["three engines", ONE, UP, listing(...PAIR.members, replica("n4"))],
])("AtScale with %s: %s", (_, text, coordinator, postgres) => {
  const engines = postgres.members.map(() => ["engine", upNode("engine", postgres)] as const);
  expect(describeFirst(observe("atscale", [["coordinator", coordinator], ...engines]))).toBe(text);
});

const SYNC = { role: "sync_standby" };
const STRICT = { synchronous_mode: true, synchronous_mode_strict: true };

test.each([
  ["two replicas", TWO, [{}, {}], {}, {}],
  ["a replica that may not lead", ONE, [{}, { tags: { nofailover: true } }], {}, {}],
  ["a lagging replica", ONE, [{}, { lag: 1e9 }], {}, {}],
  ["delayed replicas", NONE, [{}, {}], {}, { delayed: true }],
  ["one synchronous replica", ONE, [SYNC, {}], { synchronous_mode: true }, {}],
  ["no synchronous replica yet", NONE, [{}, {}], { synchronous_mode: true }, {}],
  ["strict mode", ONE, [SYNC, SYNC], STRICT, {}],
  ["strict mode and no second candidate", NONE, [SYNC, { tags: { nosync: true } }], STRICT, {}],
  ["commits that wait", TOO_FEW, [], STRICT, { commitsWait: true }],
])("Patroni with %s: %s", (_, text, replicas, settings, own) => {
  const rows = [{}, ...replicas].map((row, i) => ({ name: `n${i + 1}`, ...row }));
  const nodes = (observePatroni(rows, settings) as { postgres: object }[]).map(
    (values) =>
      ["member", { ...values, postgres: { ...values.postgres, delayed: false, commitsWait: false, ...own } }] as const,
  );
  expect(describeFirst(observe("patroni", nodes))).toBe(text);
});

test.each([
  ["three members", ONE, [1, 1, 1], 3, 3],
  ["five members", TWO, [1, 1, 1, 1, 1], 5, 5],
  ["one that has left", NONE, [1, 1, null], 2, 2],
  ["two that have left", NONE, [1, null, null], 1, 1],
  ["a member with most of the weight", NONE, [0, 1, 2], 3, 3],
  ["an arbitrator", ONE, [1, 1], 3, 3],
  ["an unseen member in the component", "Unknown", [1, 1, null], 3, 3],
])("Galera with %s: %s", (_, text, weights, size, total) => {
  const shown = { local_state_comment: "Synced", cluster_status: "Primary", cluster_size: size, cluster_weight: total };
  const status = Object.entries(shown).map(([name, value]) => ({ variable_name: `wsrep_${name}`, value: `${value}` }));
  const members = Array.from({ length: size }, (_, i) => ({ name: `n${i + 1}`, address: "" }));
  const nodes = weights.map((own) => {
    const wsrep = { status, members, weight: [{ value: `${own}` }] };
    return ["member", own === null ? {} : { ...observeService("active"), wsrep }] as const;
  });
  expect(describeFirst(observe("galera", nodes))).toBe(text);
});

test.each([
  ["two copies", ONE, {}],
  ["redundancy 1", NONE, { groups: 1, replicating: 0 }],
  ["a degraded database", NONE, { summary: "degraded" }],
  ["a partition without a replica", "Unknown", { replicating: 7 }],
  ["a detached leaf", NONE, { state: "detached" }],
  ["a stopped leaf that the master still lists as online", NONE, { stopped: 4 }],
  ["a stopped master", NONE, { stopped: 0 }],
  ["an offline database", TOO_FEW, { summary: "offline" }],
])("SingleStore's four leaves with %s: %s", (_, text, change) => {
  const { groups, state, stopped, ...database } = { groups: 2, state: "online", stopped: -1, ...change };
  const cluster = {
    leaves: [0, 1, 2, 3].map((i) => ({ availability_group: 1 + (i % groups), state: i === 0 ? state : "online" })),
    databases: [{ database_name: "shop", summary: "healthy", num_partitions: 8, replicating: 8, ...database }],
  };
  const nodes = ["master-aggregator", "leaf", "leaf", "leaf", "leaf"].map((role, i) => {
    const own = {
      host: null,
      port: 3306,
      process: i === stopped ? "stopped" : "running",
      connectable: true,
      recovery: "online",
    };
    return [role, { cluster, nodes: { nodes: [own] }, databases: { databases: [] } }] as const;
  });
  expect(describeFirst(observe("singlestore", nodes))).toBe(text);
});
