import { expect, test } from "vitest";
import { describeDrift } from "../../../agent/servers/found-options.ts";
import { loadDefinition } from "../../../shared/definition/load-definition.ts";
import { createServer, type SurveyedHost, surveySite } from "../../support/surveyed-site.ts";

const ocient = loadDefinition("shared/products/ocient/product.yaml");
const createHost = (state: string, probes: SurveyedHost["probes"] = {}) => ({
  server: createServer("rolehostd"),
  probes: { port: { ports: [{ state }] }, ...probes },
});
const listRoles = (s1: unknown, n1: unknown) => ({
  rows: Object.entries({ s1, n1 }).map(([name, service_role_types]) => ({ name, service_role_types })),
});
/** They disagree with the view, to show which was read. */
const TABLES = {
  roster: { rows: ["s1", "n1"].map((name, id) => ({ id, name })) },
  duties: { rows: ["sql", "streamloader"].map((service_role_type, node_id) => ({ node_id, service_role_type })) },
};
const OF_VIEW = ["n1 foundation", "s1 administrator,sql"];
const OF_TABLES = ["n1 loader", "s1 sql"];

test.each([
  ["the view, without the tables", { listing: listRoles(["admin", "sql", "health"], ["lts"]) }, OF_VIEW],
  ["the view, with arrays as text", { ...TABLES, listing: listRoles("['ADMIN','SQL']", "{Foundation}") }, OF_VIEW],
  ["the tables, if the view is missing", { ...TABLES, listing: "no such view" }, OF_TABLES],
  ["the tables, if the view is empty", { ...TABLES, listing: { rows: [] } }, OF_TABLES],
  ["the tables, if the view has no known role", { ...TABLES, listing: listRoles(["other"], null) }, OF_TABLES],
])("roles are taken from %s", (_source, probes, roles) => {
  const { clusters } = surveySite(ocient, { s1: createHost("open", probes), n1: createHost("closed") });
  expect(clusters.map(({ nodes }) => nodes.map((one) => `${one.host} ${one.roles}`).toSorted())).toEqual([roles]);
});

test("a Foundation node without the statistics port differs from its file, unless statistics are switched off", () => {
  const found = { rolehostd: createServer("rolehostd") };
  const host = { definition: ocient, roles: ["foundation"], units: {}, found, values: {}, pinned: {}, unclaimed: [] };
  expect(describeDrift({ ...host, isSettled: true, file: {} })).toEqual([expect.stringContaining("not on port 9090")]);
  expect(describeDrift({ ...host, isSettled: true, file: { statistics: false } })).toEqual([]);
});
