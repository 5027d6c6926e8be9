/** Proxies in cluster files, plans and discoveries. Runs are tested in test/simulation/proxies and in the lab. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { writeClusterFile } from "../../../../controller/cluster/discovery/cluster-file.ts";
import { groupClusters } from "../../../../controller/cluster/discovery/group-clusters.ts";
import { noObservations } from "../../../../controller/cluster/observations/observation-reader.ts";
import { plan } from "../../../../controller/cluster/plan/create-plan.ts";
import { EMPTY_CLUSTER_RECORD } from "../../../../controller/cluster/plan/plan-types.ts";
import { listProxyTargets } from "../../../../controller/cluster/plan/proxies/proxy-target.ts";
import { readCluster } from "../../../../shared/cluster/load-cluster.ts";
import { readVerb } from "../../../../shared/verbs.ts";
import { loadBundled } from "../../../simulation/products/model.ts";

const definitions = new Map(["patroni", "haproxy", "pgbouncer"].map((name) => [name, loadBundled(name)]));
const FILE = readFileSync("docs/examples/pg-behind-proxies.yaml", "utf8").replace(/^rollout:.*\n/m, "");

function makePlan(verb: string, states: Record<string, object> = {}, options = {}) {
  const { cluster, definition } = readCluster("pg.yaml", FILE, definitions);
  const targets = listProxyTargets(cluster, ({ product }) => definitions.get(product));
  return plan({
    ...{
      cluster,
      definition,
      verb: readVerb(verb),
      readObservation: noObservations,
      probing: "none",
      clusterRecord: EMPTY_CLUSTER_RECORD,
    },
    options: { overrides: [], without: [], leader: "pg-2", ...options },
    proxies: targets.map((target) => ({ ...target, state: (states[target.proxy.name] ?? null) as never })),
  });
}
const listDuties = (verb: string, ...rest: [Record<string, object>?, object?]) =>
  makePlan(verb, ...rest).phases.flatMap(({ action, nodes, proxies }) =>
    proxies ? `${action} ${nodes}: ${proxies.steps.map((step) => step.split(" ")[0]).join(" ")}` : [],
  );

test("poolers are paused only where the leader is interrupted and a leader comes back", () => {
  expect(listDuties("roll")).toEqual([
    ...["stop pg-1: drain", "stop pg-3: drain"],
    ...["hand-over pg-2: pause point resume", "stop pg-2: drain"],
  ]);
  expect(listDuties("restart")).toEqual(["stop pg-1,pg-3: drain", "stop pg-2: drain pause point resume"]);
  expect(listDuties("stop")).toEqual(["stop pg-1,pg-3: drain", "stop pg-2: drain"]);
  expect(listDuties("start")).toEqual(["start pg-2: point"]);
});

test("a proxy that cannot be checked refuses a roll, but no start and no stop with a deadline", () => {
  const states = { lb: { known: false, reason: "no answer" } };
  const listRefused = (verb: string, options = {}) =>
    makePlan(verb, states, options).refused.map((one) => one.override);
  expect(listRefused("roll")).toEqual(["proxy-unusable:lb"]);
  expect(listRefused("roll", { overrides: ["proxy-unusable:lb"] })).toEqual([]);
  expect(listRefused("start")).toEqual([]);
  expect(listRefused("stop", { withinMs: 60_000 })).toEqual([]);
  expect(listDuties("stop", states, { withinMs: 60_000 })).toEqual([]);
  // Autostart and the UPS give their starts a deadline. These must still put drained servers back.
  expect(makePlan("start", states, { withinMs: 30_000 }).proxies).toMatchObject([{ name: "lb" }, { name: "pool" }]);
});

test.each(["roll", "restart"])("a %s promises waiting clients only if it can pause their pool", (verb) => {
  const shop = { backend: "shop", forLeader: true, node: null, paused: false, cannotPause: "" };
  const listWarnings = (pool: object): string => makePlan(verb, { pool }).warnings.join();
  expect(listWarnings({ known: true, servers: [shop] })).toContain("Clients of a paused pool wait");
  expect(listWarnings({ known: true, servers: [{ ...shop, cannotPause: "sessions" }] })).not.toContain("pool wait");
  expect(listWarnings({ known: false, reason: "no answer" })).not.toContain("pool wait");
});

test("with session pooling the plan has no pause, and says why", () => {
  const shop = { backend: "shop", forLeader: true, node: null, paused: false, cannotPause: "it pools sessions" };
  const states = { pool: { known: true, servers: [shop] } };
  expect(listDuties("roll", states)).toContain("hand-over pg-2: point");
  expect(makePlan("roll", states).warnings.join()).toContain("pool will not pause shop: it pools sessions");
});

test.each([
  ["product: haproxy", "product: haproxi", /:8: unknown proxy "haproxi".*haproxy/],
  ["  lb:", "  pg-1:", /:8: pg-1 is a node too/],
  ["leaderBackends: [shop]", "backends: [shop]", /:9: PgBouncer cannot drain a node/],
  ["[shop]", "[]", /:9: the proxy pool has no backends/],
  ["[replicas]", "[primary]", /:8: primary is under backends and leaderBackends/],
  ["[shop]", "[shop], servers: { pg-4: a }", /:9: there is no node "pg-4"/],
  ["[shop]", "[shop], options: { pauseLimit: soon }", /:9: option pauseLimit is "soon"/],
  ["product: patroni", "product: haproxy", /:2: haproxy is a proxy, not a cluster/],
])("%s written as %s is an error", (from, to, message) => {
  expect(() => readCluster("pg.yaml", FILE.replace(from, to), definitions)).toThrow(message);
});

// Null: the configuration does not tell whose backend it is, so the servers' health does.
test.each([true, null])(
  "a discovery follows a pooler through the balancer, and leaves out the backends of others: %s",
  (isWriter) => {
    const seen = (host: string, address: string, ports: number[], more = {}) => ({
      ...{ host, roles: ["member"], member: host, id: null, port: null, says: [], unknown: [], options: {}, asks: [] },
      ...{ units: [], identity: "a", name: "", members: [], uses: [], unsupported: "", addresses: [host, address] },
      ...{ ports, ...more },
    });
    const backend = (name: string, forLeader: boolean | null, port: string, ...servers: string[]) => ({
      ...{ name, forLeader, port },
      servers: servers.map((one) => ({
        name: one.split("=")[0],
        address: one.split("=")[1],
        health: name === "w" && one.startsWith("second") ? "down" : "up",
      })),
    });
    const nodes = [seen("pg-1", "10.0.0.1", [5432], { leads: true }), seen("pg-2", "10.0.0.2", [5432])];
    const both = ["pg-1=10.0.0.1:5432", "second=10.0.0.2:5432"];
    const balanced = [
      backend("w", isWriter, "5000", ...both),
      backend("r", isWriter ? false : null, "5001", ...both),
      backend("web", false, "80", "pg-1=10.0.0.1:80"),
    ];
    const pooled = [
      ...[
        backend("shop", null, "", "127.0.0.1=127.0.0.1:5000"),
        backend("reports", null, "", "127.0.0.1=127.0.0.1:5001"),
      ],
      ...[backend("direct", null, "", "10.0.0.1=10.0.0.1:5432"), backend("copy", null, "", "10.0.0.2=10.0.0.2:5432")],
    ];
    const proxies = [
      seen("px", "10.0.0.9", [5000, 5001], { product: "haproxy", drains: true, backends: balanced }),
      seen("px", "10.0.0.9", [6432], { product: "pgbouncer", drains: false, backends: pooled }),
    ];
    const [cluster] = groupClusters([{ definition: loadBundled("patroni"), seenServers: nodes }], [], proxies as never);
    const { text, problems } = writeClusterFile(cluster as never, { options: {}, others: [] }, definitions);
    expect(problems).toEqual([]);
    expect(parse(text).proxies).toEqual({
      "haproxy-1": {
        product: "haproxy",
        host: "px",
        backends: ["r"],
        leaderBackends: ["w"],
        servers: { "pg-2": ["second"] },
      },
      "pgbouncer-1": {
        ...{ product: "pgbouncer", host: "px", leaderBackends: ["shop", "direct"] },
        servers: { "pg-1": ["10.0.0.1"] },
      },
    });
  },
);

test("a plan warns of a drain that no run owes", () => {
  const server = (backend: string) => ({
    id: `${backend}/pg-1`,
    backend,
    node: "pg-1",
    drained: backend === "replicas",
  });
  const { warnings } = makePlan("roll", { lb: { known: true, servers: ["primary", "replicas"].map(server) } });
  expect(warnings).toContain("replicas/pg-1 is drained in lb, but not by Muster, which will leave it drained.");
});
