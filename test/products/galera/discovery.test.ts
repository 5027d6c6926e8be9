import { expect, test } from "vitest";
import { ProbeError } from "../../../shared/state/failure-code.ts";
import {
  describeServer,
  findOptionsOf,
  MARIADB,
  MYSQL,
  readSettings,
  sightServer,
} from "../../support/found-database.ts";
import { definition, UUID, ZERO } from "./captured.ts";

const settings = { port: "3310", galeraPort: "4570", provider: "/usr/lib/libgalera_smm.so" };
const member = describeServer([3310, 4570], ["/srv/db/s.sock"], { settings });
const NO_ROOT = new ProbeError(
  "/srv/db/s.sock: Access denied for user 'root'@'localhost'. Create a login for muster, and put its password into /etc/muster/galera.password",
  "secret-missing",
);

function answer(variables: object = {}, status: object = {}, names = ["h1", "h2"]) {
  const listRows = (texts: object) =>
    Object.entries(texts).map(([name, value]) => ({ variable_name: `wsrep_${name}`, value }));
  const wsrep = {
    status: listRows({ local_state_comment: "Synced", cluster_status: "Primary", cluster_state_uuid: UUID, ...status }),
    variables: listRows({ cluster_name: "shop", node_name: "h1", cluster_address: "gcomm://h1,h2", ...variables }),
    members: names.map((name) => ({ name, address: "10.0.0.5:0" })),
    failed: {},
  };
  return { wsrep };
}

test("the inspection reads the last of each option in any spelling, lets flags win, and returns no secret", async () => {
  const options = [
    "--port=1",
    "--loose-port=3310",
    "--datadir=/a/",
    "--log-error=./errors",
    "--wsrep_sst_auth=u:secret",
  ];
  const given = { config: "/etc/db.cnf", suffix: ".b", givenData: "/b" };
  expect(await readSettings("galera", MARIADB, options, given)).toEqual({
    flags: "--defaults-file=/etc/db.cnf --defaults-group-suffix=.b --loose-datadir=/b",
    ...{ data: "/b", port: "3310", log: "errors.err", galeraPort: "4567" },
  });
  expect(await readSettings("galera", MYSQL, options)).toEqual({ unrelated: "true" });
});

test.each([
  [["--wsrep-node-address=10.0.0.5:4570"], "4570"],
  [["--wsrep_node_address=[fd00::5]:4570"], "4570"],
  [["--wsrep_node_address=fd00::5"], "4567"],
  [["--wsrep_node_address=h1:1", "--wsrep_provider_options=gcache.size=1G; base_port = 4571"], "4571"],
  [["--wsrep_provider_options=gmcast.listen_addr=tcp://[::]:4572;base_port=1;ist.recv_addr=h1:2"], "4572"],
])("with %s members talk on port %s", async (options, port) => {
  expect((await readSettings("galera", MARIADB, options)).galeraPort).toBe(port);
});

test("a joiner's only port is never taken for SQL, and a stopped member follows its configuration", () => {
  const earlier = findOptionsOf(definition, member);
  const found = { port: 3310, galeraPort: 4570, address: "10.0.0.5", socket: "/srv/db/s.sock", user: "dba" };
  expect(earlier).toMatchObject({ ...found, state: "/srv/db/grastate.dat", serverFlags: "" });
  const joiner = describeServer([4570], [], { folder: "/", settings: { ...settings, port: "3311" } });
  expect(findOptionsOf(definition, joiner, earlier)).toEqual(earlier);
  const stopped = describeServer([], [], { running: false, settings: { ...settings, port: "3311", data: "/new" } });
  expect(findOptionsOf(definition, stopped, earlier)).toMatchObject({
    ...found,
    port: 3311,
    state: "/new/grastate.dat",
  });
});

test("clusters differ in their uuid or name, and a member that has not joined is in none", () => {
  const identify = (...of: Parameters<typeof answer>) => sightServer(definition, member, answer(...of)).identity;
  const identities = [identify(), identify({ cluster_name: "copy" }), identify({}, { cluster_state_uuid: "other" })];
  expect(new Set(identities).size).toBe(3);
  expect(identify({ node_name: "h2" })).toBe(identities[0]);
  expect(identify({}, { cluster_state_uuid: ZERO })).toBe("");
});

test("a member that is down is named by its address, and a node's own name only if it is not the host's", () => {
  expect(sightServer(definition, member, answer())).toMatchObject({ member: null, members: ["h1", "h2"], unknown: [] });
  const variables = { node_name: "a", cluster_address: "gcomm://h1, h2:4570?pc.wait_prim=no" };
  expect(sightServer(definition, member, answer(variables, {}, ["a"]))).toMatchObject({
    ...{ name: "shop", member: "a", members: ["a", "h1", "h2:4570"] },
  });
});

test("a server without Galera is unsupported, with or without a login", () => {
  const alone = describeServer([3310], [], { settings: { port: "3310", galeraPort: "4567" } });
  expect(sightServer(definition, alone, { wsrep: NO_ROOT }).unsupported).toContain("runs without Galera");
  expect(sightServer(definition, member, answer({ on: "OFF" })).unsupported).toContain("runs without Galera");
  expect(sightServer(definition, member, { wsrep: NO_ROOT }).unsupported).toBe("");
});

test("flags that a shell could interpret never reach galera_recovery", () => {
  const odd = { ...member, settings: { ...settings, flags: "--defaults-file=/etc/$(id).cnf" } };
  expect(findOptionsOf(definition, odd)).not.toHaveProperty("serverFlags");
  expect(sightServer(definition, odd, answer()).unsupported).toContain("unusual characters");
});

test("a login is asked for only where none works, and a password file that exists is kept", () => {
  const ask = (wsrep: string | ProbeError, server = member) => sightServer(definition, server, { wsrep }).asks;
  expect(sightServer(definition, member, answer()).asks).toEqual([]);
  expect(ask("/srv/db/s.sock: connect ECONNREFUSED")).toEqual([]);
  expect(ask(NO_ROOT)).toMatchObject([
    {
      once: expect.stringMatching(/^mysql -u root -S \/srv\/db\/s.sock <<'SQL'\nCREATE USER .* muster@'localhost' /),
      each: "(umask 077; set -C; echo 'PASSWORD' >/etc/muster/galera.password)",
    },
  ]);
  const local = { ...member, listens: [{ address: "127.0.0.1", port: 3310 }] };
  expect(
    ask(new ProbeError("127.0.0.1:3310: Host '127.0.0.1' is not allowed to connect", "access-denied"), local),
  ).toMatchObject([{ each: "", pins: { address: "localhost" } }]);
});
