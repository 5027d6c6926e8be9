import { describe, expect, test } from "vitest";
import { findOptions } from "../../../agent/servers/found-options.ts";
import { loadDefinition } from "../../../shared/definition/load-definition.ts";
import type { FoundServer } from "../../../shared/state/found-server.ts";
import { createServer, surveySite } from "../../support/surveyed-site.ts";

const definition = loadDefinition("shared/products/patroni/product.yaml");

/** After the configuration was changed for an upgrade from 15 to 17. */
const settings = {
  ...{ scope: "shop", name: "n1", script: "/opt/venv/bin/patroni", config: "/etc/pg.d", stores: "dcs-1:2379" },
  ...{ restPort: "8019", port: "5434", socket: "/run/17", superuser: "postgres", superuserHost: "10.0.0.5" },
  ...{ programs: "/usr/pgsql-17/bin", realPrograms: "/usr/pgsql-17/bin", data: "/pg/17", realData: "/pg/17" },
};
const python = { name: "python3", program: "", home: "/usr/bin", folder: "/", ports: [8018], sockets: [] };
const postmaster = {
  ...{ name: "postgres", program: "", home: "/usr/pgsql-15/bin", folder: "/pg/15" },
  ...{ ports: [5433], sockets: ["/tmp/.s.PGSQL.5433"] },
};

describe("found options", () => {
  const find = (own: Partial<FoundServer>) =>
    findOptions(definition, { patroni: createServer("patroni", { settings, ...own }) }, {}, {}, (path) =>
      path.startsWith("/opt/"),
    );

  test("a member is reached as it runs, and started as it is configured", () => {
    const listens = [{ address: "fd00::5", port: 8018 }];
    expect(find({ processes: [python, postmaster], listens })).toMatchObject({
      ...{ address: "fd00::5", restPort: 8018, postgresPort: 5433, socket: "/tmp" },
      ...{ programs: "/usr/pgsql-15/bin", data: "/pg/15", patronictl: "/opt/venv/bin/patronictl" },
    });
    const next = {
      restPort: 8019,
      postgresPort: 5434,
      socket: "/run/17",
      programs: "/usr/pgsql-17/bin",
      data: "/pg/17",
    };
    expect(find({ running: false })).toMatchObject(next);
    expect(find({ processes: [{ ...python, ports: [] }] })).toMatchObject(next);
  });

  test("a file at the default path stays in use, unless the cluster file states another", () => {
    const found = { patroni: createServer("patroni", { settings }) };
    expect(findOptions(definition, found, {}, {}, () => true).config).toBe("/etc/patroni/config.yml");
    expect(findOptions(definition, found, {}, {}, (path) => path === "/etc/pg.d").config).toBe("/etc/pg.d");
    expect(findOptions(definition, found, { config: "/etc/pg.d" }, {}, () => true).config).toBe("/etc/pg.d");
  });

  test("a linked folder keeps the name that PostgreSQL's command line has", () => {
    const linked = { ...settings, data: "/pg/current", realData: "/pg/15" };
    expect(find({ settings: linked, processes: [python, postmaster] }).data).toBe("/pg/current");
  });
});

describe("discovery", () => {
  const member = (first: string, postgres: object | string = { recovery: false }, own: object = {}) => ({
    server: createServer("patroni", { settings: { ...settings, ...own } }),
    probes: {
      patroni: { json: { state: "running", patroni: { scope: "shop" } } },
      cluster: { status: 200, json: { members: [{ name: "n1", api_url: `http://${first}:8008/patroni` }] } },
      controldata: { state: "in production" },
      postgres,
    },
  });

  test("a standby cluster with the same scope and names is another cluster", () => {
    const { clusters } = surveySite(definition, { a: member("a"), b: member("b") });
    expect(clusters.map(({ name, nodes }) => [name, nodes.map((one) => [one.host, one.member, one.options])])).toEqual([
      ["shop", [["a", "n1", { scope: "shop", config: "/etc/pg.d" }]]],
      ["shop-2", [["b", "n1", { scope: "shop", config: "/etc/pg.d" }]]],
    ]);
  });

  test("a refused login is asked for, and no odd setting gets into the command", () => {
    const ask = (own: object) =>
      surveySite(definition, { a: member("a", "fe_sendauth: no password ***", own) }).seenServers[0]?.asks;
    expect(ask({})).toMatchObject([
      {
        once: expect.stringMatching(
          /^runuser -u postgres .* --host=10.0.0.5 .*"CREATE ROLE muster .* IN ROLE pg_monitor"$/,
        ),
      },
      { pins: { postgresUser: "muster" } },
    ]);
    expect(ask({ superuser: "data base" })?.[0]?.once).toBe("");
  });

  test("Citus is named as unsupported", () => {
    const [sighting] = surveySite(definition, { a: member("a", undefined, { kind: "citus" }) }).seenServers;
    expect(sighting?.unsupported).toContain("citus");
  });
});
