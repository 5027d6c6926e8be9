import { expect, test } from "vitest";
import type { Cluster } from "../../../../shared/cluster/cluster.ts";
import {
  atscale,
  clusterOf,
  leader,
  listing,
  ROLES,
  replica,
  service,
  services,
  sightOf,
  stoppedWorld,
  upWorld,
  type World,
} from "../../../support/atscale-sight.ts";
import { discoverHost } from "../../../support/discover-host.ts";

/** The provisional hosts of a discovery: each with every role. */
const HOSTS: Cluster = {
  ...clusterOf(),
  nodes: Object.keys(ROLES).map((host) => ({
    ...{ name: host, host, id: null, port: null, member: null, roles: Object.keys(atscale.roles) },
  })),
};

function on(host: string, world: World) {
  const node = HOSTS.nodes.find(({ name }) => name === host);
  if (!node) throw new TypeError(`no host ${host}`);
  const hosts = { text: Object.keys(ROLES).join("\n") };
  return discoverHost(HOSTS, atscale, node, sightOf({ ...world, [host]: { ...world[host], hosts } }));
}

test("each host has the role whose services it shows", () => {
  const world = upWorld();
  expect(Object.keys(ROLES).map((host) => on(host, world))).toEqual(
    Object.entries(ROLES).map(([host, role]) => ({ host, roles: [role], member: null, says: [], unknown: [] })),
  );
});

test("the member name is declared if the listing has another name for the host, found by its host column", () => {
  const members = listing({ ...leader("pg-a"), host: "bi-02.example.com:10520" }, replica("bi-03"));
  expect(on("bi-02", upWorld(members))).toMatchObject({ member: "pg-a", says: [] });
  expect(on("bi-03", upWorld(members))).toMatchObject({ member: null });
});

test("skips a stopped host, and says why the role is unknown if supervisord does not answer", () => {
  expect(on("bi-04", stoppedWorld())).toMatchObject({ roles: [], unknown: [] });
  const { roles, says } = on("bi-04", { "bi-04": { services: { supervisor: "down", services: [] } } });
  expect(roles).toEqual([]);
  expect(says[0]).toMatch(/^unknown whether it is coordinator.*the node's services cannot be listed/);
});

test("an engine without Postgres that has Design Center's modeler could have either role, and so gets none", () => {
  const world = { ...upWorld(), "bi-04": { services: services(service("engine"), service("modeler")) } };
  const { roles, says } = on("bi-04", world);
  expect(roles).toEqual([]);
  expect(says).toEqual([expect.stringMatching(/^unknown whether it is engine: .*runs on separate hosts/)]);
});

test("a host that shows nothing of the product, or that was not probed, is reported as such", () => {
  const world = { "bi-01": { services: services(service("cron")) } };
  expect(on("bi-01", world).says).toEqual(["nothing of AtScale was seen"]);
  expect(on("bi-02", world).says[0]).toContain("bi-02 was not checked (services)");
});
