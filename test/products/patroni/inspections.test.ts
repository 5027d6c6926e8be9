/** Patroni's inspections on played answers of its programs. test/lab/patroni runs the real ones. */
import { expect, test } from "vitest";
import type { InspectedHost } from "../../../shared/inspection/inspection.ts";
import { inspect as inspectArchiver } from "../../../shared/products/patroni/inspections/archiver.ts";
import { inspect as find } from "../../../shared/products/patroni/inspections/find.ts";
import { inspect as listPaths } from "../../../shared/products/patroni/inspections/paths.ts";

/** Every path exists. */
const playHost = (print: (argv: readonly string[]) => string, files: Record<string, string>): InspectedHost => ({
  ...{ user: "postgres", folder: "/", environment: {}, signal: new AbortController().signal },
  findCommand: () => ({
    interpreter: ["python3"],
    program: "/bin/patroni",
    args: ["p.yml"],
    environment: {},
    folder: "/etc",
    origin: "unit",
  }),
  run: async (argv) => ({ exit: 0, stdout: print(argv), stderr: "" }),
  validate: (validator) => validator.run(),
  readFile: async (path) => files[path] ?? null,
  readBytes: async () => null,
  askSocket: async () => "",
  stat: async (name) => ({ name, type: "file", size: 0, mode: 0o600, owner: "postgres", modifiedMs: 0 }),
  listFolder: async () => [],
  makeTemporaryFolder: async () => "/tmp/check",
});

const STATISTICS = "/run/postgresql/14-main.pg_stat_tmp";

const STORE = { hosts: ["https://u:s3cret@a:443", "[fd00::1]"] };

function playMember(major: string, parameters: object = {}, error?: object, etcd3: object = STORE): InspectedHost {
  const settings = {
    ...{ scope: "main", restapi: { listen: "[::]:8018" }, etcd3 },
    postgresql: { listen: "10.0.0.1,10.0.0.2:5433", data_dir: "/data", bin_dir: "/bin", parameters },
  };
  const loaded = JSON.stringify({ settings, stores: ["etcd3"], parameters, error });
  const askPostgres = (argv: readonly string[]) => (argv.includes("stats_temp_directory") ? STATISTICS : "");
  return playHost((argv) => (argv[0] === "python3" ? loaded : askPostgres(argv)), { "/data/PG_VERSION": major });
}

test("the folder for statistics must exist up to PostgreSQL 14, unless Patroni creates it", async () => {
  const [required, free] = [expect.stringContaining(STATISTICS), expect.not.stringContaining(STATISTICS)];
  expect(await listPaths(playMember("14"), {})).toMatchObject({ fault: "", reads: required, creates: "" });
  expect(await listPaths(playMember("15"), {})).toMatchObject({ fault: "", reads: free });
  expect(await listPaths(playMember("14", { stats_temp_directory: STATISTICS }), {})).toMatchObject({
    reads: free,
    creates: STATISTICS,
  });
});

test("a member's addresses are found without the store's login", async () => {
  expect(await find(playMember("15"), {})).toMatchObject({
    config: "/etc/p.yml",
    stores: "a:443,[fd00::1]:2379",
    restPort: "8018",
    port: "5433",
    superuserHost: "10.0.0.1",
  });
});

test("a member that names another etcd has another identity, and one that only respells it has not", async () => {
  const readStore = async (etcd3: object) =>
    (await listPaths(playMember("15", {}, undefined, etcd3), {})).identity?.store;
  const own = await readStore(STORE);
  expect(own).toBe("etcd3 at [fd00::1]:2379, a:443 under /service");
  expect(await readStore({ hosts: "[fd00::1]:2379,A:443", protocol: "https" })).toBe(own);
  for (const other of [{ hosts: ["b:443"] }, { host: "a:2379" }, { srv: "example.com" }])
    expect(await readStore(other)).not.toBe(own);
});

test("an error of the loader quotes no password", async () => {
  const error = {
    step: "load",
    type: "ComposerError",
    text: "found undefined alias 's3cret'\n  in line 1:\n    password: *s3cret",
  };
  expect(await listPaths(playMember("15", {}, error), {})).toMatchObject({
    fault: "ComposerError in /etc/p.yml: found undefined alias in line 1:",
  });
});

const ARCHIVING = "archiver archiving 000000010000000000000003";

test.concurrent.each([
  { state: "stuck", title: ARCHIVING, children: [8, 8] },
  { state: "stuck", title: "archiver ", children: [8, 8] },
  { state: "stuck", title: ARCHIVING },
  { state: "failing", title: ARCHIVING, children: [8, 9] },
  { state: "failing", title: "archiver failed on 000000010000000000000003" },
  { state: "behind", title: ARCHIVING, children: [8, 8], archivedAgo: 1 },
  { state: "current", title: ARCHIVING, children: [8, 8], waited: 1 },
  { state: "off", title: "archiver sales [local] idle" },
])("the archiver: %j", async ({ state, title, children = [], waited = 600, archivedAgo = 600 }) => {
  const now = Date.now() / 1000;
  const print = (argv: readonly string[]) =>
    argv.join().includes("PPid") ? String(children.shift() ?? "") : `6/${now - waited}/${now - archivedAgo}\n`;
  const host = playHost(print, { "/proc/7/cmdline": `postgres: main: ${title}\0\0` });
  expect(await inspectArchiver(host, { pids: "7" })).toMatchObject({ state });
});
