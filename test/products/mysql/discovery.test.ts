import { expect, test } from "vitest";
import { ProbeError } from "../../../shared/state/failure-code.ts";
import { loadBundled } from "../../simulation/products/model.ts";
import {
  describeServer,
  findOptionsOf,
  MARIADB,
  MYSQL,
  readSettings,
  sightServer,
} from "../../support/found-database.ts";

const definition = loadBundled("mysql");
const settings = { port: "3310", socket: "/srv/db/s.sock", group: "g-1" };
const member = describeServer([3306, 3310], ["/srv/db/x.sock", "/srv/db/s.sock"], { settings });
const NO_ROOT = new ProbeError(
  "/srv/db/s.sock: Access denied for user 'root'@'localhost'. Create a login for muster, and put its password into /etc/muster/mysql.password",
  "secret-missing",
);

function answer(own: object = {}, hosts = ["h1", "h2"]) {
  const members = hosts.map((host, id) => ({ id: `id-${id}`, host, state: "ONLINE", role: "SECONDARY" }));
  const row = { id: "id-0", name: "G-1", seeds: "h1:33061,[fd00::2]:33061", leaving: 0, ...own };
  return { sql: { server: [{ version: "8.4.2", plugin: 1 }], own: [row], members, failed: {} } };
}

test("the inspection reads option files, flags and what was persisted, and returns no secret", async () => {
  const options = ["--port=1", "--log-error=errors", "--super-read-only", "--report-password=secret", "--socket=/a b"];
  const stored = '{"Version":2,"mysql_dynamic_variables":{"group_replication_group_name":{"Value":"G-1"}}}';
  expect(await readSettings("mysql", MYSQL, options, { givenPort: "3310" }, { "mysqld-auto.cnf": stored })).toEqual({
    ...{ port: "3310", socket: "/a b", group: "g-1", fenced: "on", log: "errors.err" },
  });
  expect(
    await readSettings("mysql", MYSQL, ["--super_read_only=1", "--skip-super-read-only", "--datadir=/d/"]),
  ).toEqual({
    ...{ data: "/d", port: "3306", group: "none", fenced: "off" },
  });
  expect(await readSettings("mysql", MARIADB, options)).toEqual({ unrelated: "true" });
});

test("neither the port nor the socket of the X Protocol is taken for SQL, also while it starts", () => {
  const found = { port: 3310, socket: "/srv/db/s.sock", data: "/srv/db", address: "10.0.0.5", startsAs: "writable" };
  expect(findOptionsOf(definition, member)).toMatchObject(found);
  const starting = findOptionsOf(definition, describeServer([3306], ["/srv/db/x.sock"], { settings }));
  expect([starting.port, starting.socket]).toEqual([undefined, undefined]);
  const unnamed = describeServer([3306], ["/tmp/mysqlx.sock", "/tmp/mysql.sock"], { settings: { fenced: "on" } });
  expect(findOptionsOf(definition, unnamed)).toMatchObject({ socket: "/tmp/mysql.sock", startsAs: "read-only" });
});

test("a group is known by its name, also before a login exists", () => {
  expect(sightServer(definition, member, answer())).toMatchObject({ identity: "g-1", member: null, unknown: [] });
  expect(sightServer(definition, member, answer({ name: "g-2" })).identity).toBe("g-2");
  expect(sightServer(definition, member, { sql: NO_ROOT }).identity).toBe("g-1");
});

test("a member that is down is named by its seed", () => {
  expect(sightServer(definition, member, answer()).members).toEqual(["h1", "h2"]);
  expect(sightServer(definition, member, answer({}, ["a"]))).toMatchObject({
    ...{ member: "a", members: ["a", "h1", "[fd00::2]"] },
  });
});

test("a server without a group is unsupported, with or without a login", () => {
  const alone = { ...member, settings: { ...settings, group: "none" } };
  expect(sightServer(definition, alone, { sql: NO_ROOT }).unsupported).toContain("runs without Group Replication");
  expect(sightServer(definition, member, answer({ name: "" })).unsupported).toContain("runs without Group Replication");
  expect(sightServer(definition, alone, answer()).unsupported).toBe("");
});

test("a login is asked for only where none works, and no odd path reaches root's shell", () => {
  expect(sightServer(definition, member, answer()).asks).toEqual([]);
  expect(sightServer(definition, member, { sql: NO_ROOT }).asks[0]?.each).toMatch(
    />\/etc\/muster\/mysql.password\)\n.*-S \/srv\/db\/s.sock <<'SQL'\nCREATE USER .*\nSQL$/s,
  );
  const odd = describeServer([3310], ["/srv/;id"], { settings: { ...settings, socket: "/srv/;id" } });
  expect(sightServer(definition, odd, { sql: NO_ROOT }).asks[0]?.each).toContain(
    "mysql -u root -h 10.0.0.5 -P 3310 <<",
  );
});
