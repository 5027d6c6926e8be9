import { expect, test } from "vitest";
import { listSupplies, writeClusterFile } from "../../../../controller/cluster/discovery/cluster-file.ts";
import type { DiscoveredCluster, SeenServer } from "../../../../controller/cluster/discovery/discovered-site.ts";
import { groupClusters } from "../../../../controller/cluster/discovery/group-clusters.ts";
import { readCluster } from "../../../../shared/cluster/load-cluster.ts";
import { loadDefinition } from "../../../../shared/definition/load-definition.ts";

const etcd = loadDefinition("shared/products/etcd/product.yaml");
const app = { ...etcd, product: "app" };
const definitions = new Map([["etcd", etcd]]);
const write = (cluster?: DiscoveredCluster) =>
  writeClusterFile(cluster as DiscoveredCluster, { options: {}, others: [] }, definitions);

const seen = (host: string, more: Partial<SeenServer> = {}): SeenServer => ({
  ...{ host, roles: ["member"], member: null, id: null, port: null, says: [], unknown: [], options: {}, asks: [] },
  ...{ units: [], identity: "", name: "", members: [], uses: [], ports: [], unsupported: "" },
  addresses: [host, `10.0.0.${host.slice(1)}`],
  ...more,
});
const group = (...seenServers: SeenServer[]) => groupClusters([{ definition: etcd, seenServers }], []);
const layOut = (clusters: ReturnType<typeof group>) =>
  clusters.map(({ name, nodes, needs }) => [name, ...nodes.map(({ host }) => host), ...needs].join(" "));

test("two clusters of one product stay apart on the same hosts, even with the same name and members", () => {
  const both = ["x", "y"].flatMap((identity) =>
    ["h1", "h2"].map((host) => seen(host, { identity, name: "Main DB", members: ["h1", "h2"] })),
  );
  expect(layOut(group(...both))).toEqual(["main-db h1 h2", "main-db-2 h1 h2"]);
});

test("without an identity, nodes belong together if one lists the other by name, or by address and port", () => {
  const clusters = group(
    seen("h1", { members: ["10.0.0.3:7000"], ports: [7000] }),
    seen("h2", { members: ["h3.corp.example:7000"], ports: [7000] }),
    seen("h3", { ports: [7000] }),
    seen("h3", { ports: [7001], member: "id-1" }),
    seen("h4", { members: ["ID-1"] }),
  );
  expect(layOut(clusters)).toEqual(["etcd h1 h2 h3", "etcd-2 h3 h4"]);
  expect(clusters.flatMap(({ problems }) => problems)).toEqual([]);
});

test("a cluster comes after the one that it uses, also through loopback, and another store is only mentioned", () => {
  const users = [
    seen("h1", { identity: "a", uses: ["127.0.0.1:2379"] }),
    seen("h2", { identity: "b", uses: ["h1:8500"] }),
  ];
  const store = [seen("h1", { identity: "s", ports: [2379] })];
  const clusters = groupClusters(
    [
      { definition: app, seenServers: users },
      { definition: etcd, seenServers: store },
    ],
    [],
  );
  expect(layOut(clusters)).toEqual(["etcd h1", "app h1 etcd", "app-2 h2"]);
  expect(clusters[2]?.notes[0]).toContain("It uses h1:8500, where no cluster was found");
});

test("hosts that name nobody are one cluster only where the product declares no servers", () => {
  const seenServers = [seen("h1"), seen("h2")];
  expect(layOut(groupClusters([{ definition: { ...etcd, servers: undefined }, seenServers }], []))).toEqual([
    "etcd h1 h2",
  ]);
  expect(group(...seenServers)).toHaveLength(2);
});

test("a member without an agent makes the file incomplete", () => {
  const [cluster] = group(seen("h1", { members: ["h1", "10.0.0.11"] }));
  const { text, problems } = write(cluster);
  expect(problems).toEqual([expect.stringMatching(/^10.0.0.11 is a member, and was not seen running/)]);
  expect(text).toContain("# INCOMPLETE: 10.0.0.11 is a member");
});

test("what differs between nodes is written for each, and what apply would refuse is incomplete", () => {
  const node = (host: string, unit: string) =>
    seen(host, { identity: "x", member: "1e5", options: { unit, otherUnits: ["old"] } });
  const [cluster] = group(node("h1", "dcs-1"), node("h2", "dcs-2"));
  const { text, problems } = write(cluster);
  expect(problems).toEqual([]);
  expect(readCluster("f", text, definitions).cluster).toMatchObject({
    options: { otherUnits: ["old"] },
    nodes: [{ member: "1e5", options: { unit: "dcs-1" } }, { options: { unit: "dcs-2" } }],
  });
  const [learners] = group(seen("h1", { roles: ["learner"] }));
  expect(write(learners).problems[0]).toContain("needs at least 1 member");
});

test("a cluster that has a file keeps its name, and one in another unit of the same host is new", () => {
  const { cluster } = readCluster("f", "cluster: etcd\nproduct: etcd\nnodes: { h1: { roles: [member] } }", definitions);
  const seenServers = [
    seen("h1", { identity: "new", options: { unit: "dcs" }, units: [{ unit: "dcs", enabled: true }] }),
    seen("h1", { identity: "old", units: [{ unit: "etcd", enabled: true }] }),
    seen("h2", { identity: "old" }),
  ];
  expect(groupClusters([{ definition: etcd, seenServers }], [cluster])).toMatchObject([
    { name: "etcd-2", isManaged: false },
    { name: "etcd", isManaged: true, problems: ["h2 is a member, and its cluster file lacks it"] },
  ]);
});

test("a statement is asked for once, a file on each host, and each host's pins together", () => {
  const login = { says: "it needs a login", once: "create user", each: "write file", pins: { login: "muster" } };
  const tls = { says: "it needs TLS", once: "", each: "", pins: { tlsCa: "/ca.pem" } };
  const clusters = group(
    seen("h1", { identity: "x", asks: [login, tls] }),
    seen("h2", { identity: "x", asks: [login] }),
  );
  expect(listSupplies(clusters)).toMatchObject([
    { hosts: ["h1", "h2"], once: true, command: "create user" },
    { hosts: ["h1", "h2"], once: false, command: "write file" },
    { hosts: ["h1"], agentYaml: "pinnedOptions:\n  etcd:\n    login: muster\n    tlsCa: /ca.pem\n" },
    { hosts: ["h2"], agentYaml: "pinnedOptions:\n  etcd:\n    login: muster\n" },
  ]);
});

test("a node may have only the options that can differ from host to host", () => {
  const read = (options: string) => () =>
    readCluster("f", `cluster: k\nproduct: etcd\nnodes:\n  h1: { roles: [member], options: ${options} }`, definitions);
  expect(read("{ othersWithin: 1m }")).toThrow("option othersWithin cannot differ from node to node");
  expect(read("{ clientPort: 0 }")).toThrow("option clientPort is 0");
});
