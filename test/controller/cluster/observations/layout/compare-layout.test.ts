/** Healthy sites whose product lists a node under another name or with an unusual role. */
import { describe, expect, test } from "vitest";
import { compareLayout, listAlarms } from "../../../../../controller/cluster/observations/layout/compare-layout.ts";
import { formatDifference } from "../../../../../controller/cluster/observations/layout/differences.ts";
import { readCluster } from "../../../../../shared/cluster/load-cluster.ts";
import { loadBundled, writeCluster } from "../../../../simulation/products/model.ts";
import { sightOf, type World } from "../../../../support/atscale-sight.ts";
import { createServer, surveySite } from "../../../../support/surveyed-site.ts";

interface Site {
  readonly product: string;
  readonly nodes: Parameters<typeof writeCluster>[2];
  readonly seen: World;
  /** By name: its address on the first host. The hosts have 10.0.0.1, 10.0.0.2 and so on. */
  readonly zone?: Readonly<Record<string, string>>;
  readonly server?: ReturnType<typeof createServer>;
  readonly more?: string;
}

function listDifferences({ product, nodes, seen, zone = {}, server, more = "" }: Site): string[] {
  const text = `${writeCluster("db", product, nodes)}\n${more}`;
  const { cluster, definition } = readCluster("db.yaml", text, new Map([[product, loadBundled(product)]]));
  const resolved = Object.entries(zone).map(([name, address]) => ({ name, addresses: [address] }));
  const world = cluster.nodes.map(({ name }, i) => {
    const servers = server && i === 0 ? [server] : [];
    const units = Object.fromEntries(servers.map((one) => [one.server, one.unit]));
    const site = { servers, units, strays: [], unnamed: {}, drift: [], addresses: [name, `10.0.0.${i + 1}`] };
    return [name, { ...seen[name], "roll-call": { site: i === 0 ? { ...site, resolved } : site } }];
  });
  const readObservation = sightOf(Object.fromEntries(world));
  return compareLayout({ cluster, definition, readObservation, baseline: {} }).differences.map(formatDifference);
}

const listRows = (...hosts: string[]) => hosts.map((host) => ({ host, port: 3306, state: "online" }));
const listWarehouse = (master: string, ...leaves: string[]): Site => ({
  product: "singlestore",
  nodes: { m: ["master-aggregator"], l1: ["leaf"], l2: ["leaf"], l3: ["leaf"] },
  seen: { m: { cluster: { aggregators: listRows(master), leaves: listRows(...leaves) } } },
});
const listSentinels = (...others: string[]): Site => ({
  product: "redis",
  nodes: Object.fromEntries(
    ["a", "b", "c"].map((name, i) => [name, { roles: ["server", "sentinel"], member: `10.0.0.${i + 1}` }]),
  ),
  seen: { a: { sentinel: { master: "10.0.0.1" } } },
  server: createServer("sentinel", {
    settings: { known: others.map((host) => `mymaster,sentinel,${host},26379`).join(" ") },
  }),
});

describe("a member under another name", () => {
  const bi: Site = {
    product: "atscale",
    nodes: { c: ["coordinator"], e1: { roles: ["engine"], member: "bi-1" }, e2: { roles: ["engine"], member: "bi-2" } },
    seen: { c: { hosts: { text: "coordinator.corp.example\nbi-1\nbi-2" } } },
  };

  test.each<[string, Site, Record<string, string>]>([
    [
      "a master under an alias",
      listWarehouse("sql.corp.example", "l1", "l2", "l3"),
      { "sql.corp.example": "10.0.0.1" },
    ],
    ["a master whose alias is a loopback address", listWarehouse("sql", "l1", "l2", "l3"), { sql: "127.0.1.1" }],
    ["leaves on an interconnect", listWarehouse("m", "l1", "ib-b", "ib-a"), { "ib-a": "10.0.0.3", "ib-b": "10.0.0.4" }],
    ["a coordinator under an alias", bi, { "coordinator.corp.example": "10.0.0.1" }],
    ["a Sentinel that announces a name", listSentinels("10.0.0.2", "watch-c"), { "watch-c": "10.0.0.3" }],
  ])("%s is matched by its address, and only by that", (_, site, zone) => {
    expect(listDifferences({ ...site, zone })).toEqual([]);
    const elsewhere = Object.fromEntries(Object.keys(zone).map((name) => [name, "10.0.0.99"]));
    expect(listDifferences({ ...site, zone: elsewhere }).join()).toContain("which is not a declared node");
  });

  test("does not take the place of a node that is listed by its own name", () => {
    const site = listWarehouse("m", "second", "l1", "l2", "l3");
    expect(listDifferences({ ...site, zone: { second: "10.0.0.2" } })).toEqual([
      expect.stringContaining("lists second:3306"),
    ]);
  });
});

test.each(["", "retired: [10.0.0.9]"])("a Sentinel that is gone is answered with SENTINEL RESET (%s)", (more) => {
  expect(listDifferences({ ...listSentinels("10.0.0.2", "10.0.0.3", "10.0.0.9"), more })).toEqual([
    expect.stringMatching(/10\.0\.0\.9.*SENTINEL RESET mymaster was run on each Sentinel/),
  ]);
});

test("a Sentinel that is gone from a host whose server stays is answered with SENTINEL RESET", () => {
  const site = listSentinels("10.0.0.2", "10.0.0.3");
  const nodes = { ...site.nodes, c: { roles: ["server"], member: "10.0.0.3" } };
  expect(listDifferences({ ...site, nodes })).toEqual([
    expect.stringMatching(
      /roles: \[server, sentinel\].*gone for good, SENTINEL RESET mymaster was run on each Sentinel/,
    ),
  ]);
});

describe("an AtScale host with the role spare", () => {
  const show = (state: string, name = "virtualization_worker") => ({
    services: {
      supervisor: "up",
      services: [
        { name: "agent", state: "RUNNING" },
        { name, state },
      ],
    },
  });
  const nodes = { c: ["coordinator"], e: ["engine"], v: ["spare"] };
  const compare = (v: World[string]) => listDifferences({ product: "atscale", nodes, seen: { v } });

  test("fits only while it has no other role", () => {
    expect(compare(show("STOPPED"))).toEqual([]);
    expect(compare(show("RUNNING"))).toEqual([expect.stringContaining("`roles: [virtualization-worker]`")]);
    expect(compare(show("RUNNING", "coordinator"))).toEqual([expect.stringContaining("`roles: [coordinator]`")]);
  });

  test("is discovered, unlike one whose service has failed", () => {
    const discover = (state: string) =>
      surveySite(loadBundled("atscale"), {
        v: { probes: { ...show(state), processes: { processes: [{}] }, hosts: { text: "v" } } },
      }).seenServers[0]?.roles;
    expect([discover("STOPPED"), discover("FATAL")]).toEqual([["spare"], []]);
  });
});

test("the alarm about a remembered address names the silent node that may have it, and `member` ends it", () => {
  const listMessages = (c1: object): string[] => {
    const nodes = { m: ["master-aggregator"], c1: { roles: ["child-aggregator"], ...c1 }, l1: ["leaf"], l2: ["leaf"] };
    const definitions = new Map([["singlestore", loadBundled("singlestore")]]);
    const { cluster, definition } = readCluster("db.yaml", writeCluster("db", "singlestore", nodes), definitions);
    const input = { cluster, definition, readObservation: sightOf({}), baseline: {} };
    return listAlarms(input, [{ name: "10.0.0.2:3306", roles: ["child-aggregator"] }]).map(({ message }) => message);
  };
  expect(listMessages({})).toEqual([expect.stringMatching(/unless it is an address of the silent c1$/)]);
  expect(listMessages({ member: "10.0.0.2:3306" })).toEqual([]);
});
