/** The cases of the products' discovery that their labs do not have. */
import { describe, expect, test } from "vitest";
import { listDiscoveryProbes, probesOf } from "../../controller/cluster/plan/required-probes.ts";
import { loadDefinition } from "../../shared/definition/load-definition.ts";
import { ProbeError } from "../../shared/state/failure-code.ts";
import { createServer, type SurveyedHost, surveySite } from "../support/surveyed-site.ts";

const load = (product: string) => loadDefinition(`shared/products/${product}/product.yaml`);

describe("etcd", () => {
  const etcd = load("etcd");
  const raft = { status: 200, json: { "raft.status": { id: "a1", lead: "a1", progress: {} } } };
  const settings = { name: "one", advertised: "https://dcs-1.corp.example:2379" };
  const see = (probes: SurveyedHost["probes"], options = {}) =>
    surveySite(etcd, { a: { server: createServer("etcd", { settings }), probes } }, options).seenServers[0];
  const members = new ProbeError(
    "/usr/bin/etcdctl is not there (or the interpreter it names is not)",
    "program-missing",
  );

  test("without etcdctl the peer port tells a learner, or else etcdctl is asked for", () => {
    const roster = { json: [{ name: "two" }, { name: "one", isLearner: true }] };
    expect(see({ raft, members, roster })).toMatchObject({ roles: ["learner"], asks: [] });
    expect(see({ raft, members })).toMatchObject({ roles: [], asks: [{ says: expect.stringContaining("Install") }] });
  });

  test("a certificate that lacks the address gets the advertised name", () => {
    const name = "dcs-1.corp.example";
    expect(see({ raft: new ProbeError("set the name to expect (tlsServerName)", "tls-name") })?.asks).toMatchObject([
      { pins: { tlsServerName: name, etcdctlHost: name } },
    ]);
  });

  test("a login is created with the pinned certificates", () => {
    const options = { scheme: "https", tlsCa: "/etc/ca.pem", etcdctlHost: "fd00::5" };
    expect(see({ raft, members: "Error: etcdserver: user name is empty" }, options)?.asks[0]?.once).toBe(
      "/usr/bin/etcdctl --endpoints='https://[fd00::5]:2379' --cacert=/etc/ca.pem --user=root user add 'muster:PASSWORD'",
    );
  });
});

test("AtScale: a host of atscale.yaml that was not seen is reported", () => {
  const services = { supervisor: "up", services: [{ name: "coordinator" }] };
  const probes = { services, processes: { processes: [{}] }, hosts: { text: "a.corp.example\nb.corp.example\n" } };
  const { clusters } = surveySite(load("atscale"), { a: { probes } });
  expect(clusters.map(({ problems }) => problems)).toEqual([[expect.stringMatching(/^b.corp.example is a member/)]]);
});

describe("SingleStore", () => {
  const singlestore = load("singlestore");
  const processes = { processes: [{ name: "memsqld" }] };
  const list = (...own: [string, string, number][]) => ({
    nodes: own.map(([id, role, port]) => ({ id, role, port, host: null, connectable: true })),
  });
  const rows = (host: string, port: number) => ({ rows: [{ host, port }] });

  test("two clusters stay apart, although each host has nodes of both", () => {
    const { clusters } = surveySite(singlestore, {
      a: {
        probes: {
          processes,
          nodes: list(["A1", "master", 3306], ["B2", "leaf", 3307]),
          aggregators: rows("127.0.0.1", 3306),
          leaves: rows("b", 3307),
        },
      },
      b: {
        probes: {
          processes,
          nodes: list(["B1", "master", 3306], ["A2", "leaf", 3307]),
          aggregators: rows("b", 3306),
          leaves: rows("a", 3307),
        },
      },
    });
    expect(clusters.map(({ nodes }) => nodes.map(({ id }) => id).toSorted()).toSorted()).toEqual([
      ["A1", "A2"],
      ["B1", "B2"],
    ]);
    expect(clusters.flatMap(({ problems }) => problems)).toEqual([]);
  });

  test("hosts are asked only for what a discovery reads, and plans for none of its own probes", () => {
    const node = { roles: Object.keys(singlestore.roles) };
    expect(listDiscoveryProbes(singlestore, node).toSorted()).toEqual([
      "aggregators",
      "leaves",
      "login",
      "nodes",
      "processes",
      "unit",
    ]);
    expect(probesOf(singlestore, node)).not.toContain("login");
  });
});

describe("Ocient", () => {
  const ocient = load("ocient");
  const host = (state: string, probes: SurveyedHost["probes"] = {}) => ({
    server: createServer("rolehostd"),
    probes: { port: { ports: [{ state }] }, ...probes },
  });
  const system = (sql: string, foundation: string) =>
    host("open", {
      roster: {
        rows: [
          { id: 1, name: sql },
          { id: 2, name: foundation },
        ],
      },
      duties: {
        rows: [
          [1, "admin"],
          [1, "sql"],
          [2, "lts"],
        ].map(([node_id, service_role_type]) => ({ node_id, service_role_type })),
      },
    });

  test("each node has the roles that a SQL node of its own system lists", () => {
    const hosts = {
      s1: system("s1", "f1"),
      s2: system("s2", "f2"),
      f1: host("closed"),
      f2: host("closed"),
      x: host("closed"),
    };
    const { clusters } = surveySite(ocient, hosts);
    expect(clusters.map(({ nodes }) => nodes.map((one) => `${one.host} ${one.roles}`)).toSorted()).toEqual([
      ["s1 administrator,sql", "f1 foundation"],
      ["s2 administrator,sql", "f2 foundation"],
      ["x "],
    ]);
  });

  test("a login is asked for on SQL nodes alone", () => {
    const roster = "pyocient exited with 65, an SQL or login error: Error: Authentication failed";
    const refused = { roster, sysconfig: { status: 404, json: null, body: "" } };
    const { seenServers } = surveySite(ocient, { s1: host("open", refused), f1: host("closed", refused) });
    expect(seenServers.map(({ asks }) => asks.length)).toEqual([1, 0]);
    expect(seenServers[0]?.unknown.join()).toContain("Authentication failed");
  });
});
