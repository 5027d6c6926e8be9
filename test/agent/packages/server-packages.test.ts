/** The bundled definitions on hosts that are laid out like the vendors' packages. The real dpkg and rpm say who owns a file. */
import { mkdirSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { userInfo } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { beforeEach, describe, expect, test } from "vitest";
import type { NodeRef } from "../../../agent/node-ref.ts";
import { findServerPackages } from "../../../agent/packages/server-packages.ts";
import { HostServers } from "../../../agent/servers/host-servers.ts";
import { loadDefinition } from "../../../shared/definition/load-definition.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import type { ServerPackages } from "../../../shared/wire/generated/muster/agent/v1/ServerPackages.ts";
import { describeUnit } from "../../support/inspected-host.ts";
import { calm, definition, node, ports, script } from "../probes/support.ts";
import { createPackagedHost, type Format, type PackagedHost, type Packages } from "./packaged-host.ts";

/** In all of these, ~ stands for the host's root. */
interface Layout {
  readonly product: string;
  readonly roles: readonly string[];
  /** The packages that must be found, and those that must not. */
  readonly servers: Packages;
  readonly others?: Packages;
  readonly unowned?: readonly string[];
  readonly pins?: Readonly<Record<string, string>>;
  /** By unit: ExecStart. */
  readonly units?: Readonly<Record<string, readonly string[]>>;
  /** While it runs: the unit, executable and command line of each process. */
  readonly processes: readonly (readonly [unit: string, exe: string, line: string])[];
}

// biome-ignore format: a table
const LAYOUTS: Readonly<Record<string, Layout>> = {
  "etcd behind a shell": {
    product: "etcd", roles: ["member"],
    unowned: ["/var/lib/etcd/member"],
    servers: { etcd: ["/usr/bin/etcd"] },
    others: { bash: ["/usr/bin/bash"], "other-etcd": ["/opt/other/etcd"] },
    units: { etcd: ["~/usr/bin/bash", "-c", "cd ~/var/lib/etcd && GOMAXPROCS=$(nproc) ~/usr/bin/etcd"], other: ["~/opt/other/etcd"] },
    processes: [["etcd", "~/usr/bin/etcd", "etcd"], ["other", "~/opt/other/etcd", "etcd"]],
  },
  "Galera, packaged before /usr was merged": {
    product: "galera", roles: ["member"],
    unowned: ["/usr/sbin/other", "/sbin -> usr/sbin"],
    servers: { "mariadb-server-core": ["/sbin/mariadbd"] },
    others: { numactl: ["/usr/bin/numactl"] },
    units: { mariadb: ["~/usr/bin/numactl", "--interleave=all", "~/usr/sbin/mariadbd"] },
    processes: [["mariadb", "~/usr/sbin/mariadbd", "mariadbd"]],
  },
  "MySQL through alternatives": {
    product: "mysql", roles: ["member"],
    unowned: ["/usr/sbin/mysqld -> /etc/alternatives/mysqld", "/etc/alternatives/mysqld -> /usr/libexec/mysqld-8.0"],
    servers: { "mysql-server-core-8.0": ["/usr/libexec/mysqld-8.0"] },
    units: { mysql: ["~/usr/sbin/mysqld"] },
    processes: [["mysql", "~/usr/libexec/mysqld-8.0", "~/usr/sbin/mysqld"]],
  },
  MongoDB: {
    product: "mongodb", roles: ["member"],
    servers: { "mongodb-org-server": ["/usr/bin/mongod"] },
    others: { "mongodb-org-mongos": ["/usr/bin/mongos"] },
    units: { mongod: ["~/usr/bin/mongod", "--config", "~/etc/mongod.conf"] },
    processes: [["mongod", "~/usr/bin/mongod", "mongod"]],
  },
  "Redis and Sentinel, which are links to a tool": {
    product: "redis", roles: ["server", "sentinel"],
    servers: {
      "redis-server": ["/usr/bin/redis-server -> redis-check-rdb"],
      "redis-sentinel": ["/usr/bin/redis-sentinel -> redis-check-rdb"],
      "redis-tools": ["/usr/bin/redis-check-rdb"],
    },
    units: { "redis-server": ["~/usr/bin/redis-server"], "redis-sentinel": ["~/usr/bin/redis-sentinel"] },
    processes: [["redis-server", "/ (deleted)", "~/usr/bin/redis-server *:6379"]],
  },
  "RabbitMQ, not Erlang": {
    product: "rabbitmq", roles: ["node"],
    servers: { "rabbitmq-server": ["/usr/lib/rabbitmq/bin/rabbitmq-server"] },
    others: { "erlang-base": ["/usr/lib/erlang/erts-13/bin/beam.smp"] },
    units: { "rabbitmq-server": ["~/usr/lib/rabbitmq/bin/rabbitmq-server"] },
    processes: [["rabbitmq-server", "~/usr/lib/erlang/erts-13/bin/beam.smp", "beam.smp -s rabbit boot"]],
  },
  "Patroni and its PostgreSQL, not Python": {
    product: "patroni", roles: ["member"],
    pins: { programs: "~/usr/lib/postgresql/15/bin" },
    servers: { patroni: ["/usr/bin/patroni"], "postgresql-15": ["/usr/lib/postgresql/15/bin/postgres"] },
    others: {
      "platform-python": ["/usr/libexec/platform-python3.6"],
      "postgresql-14": ["/usr/lib/postgresql/14/bin/postgres"],
    },
    units: { patroni: ["~/usr/bin/patroni", "~/etc/patroni/config.yml"] },
    processes: [["patroni", "~/usr/libexec/platform-python3.6", "~/usr/bin/patroni ~/etc/patroni/config.yml"]],
  },
  "Ocient and LAT, not Java": {
    product: "ocient", roles: ["loader"],
    pins: { latRoot: "~/opt/lat" },
    servers: { ocient: ["/opt/ocient/rolehostd"], lat: ["/opt/lat/lat.jar"] },
    others: { openjdk: ["/usr/bin/java"] },
    units: { rolehostd: ["~/opt/ocient/rolehostd"], lat: ["~/usr/bin/java", "-cp", "/none:~/opt/lat/lat.jar", "Main"] },
    processes: [["rolehostd", "~/opt/ocient/rolehostd", "rolehostd"], ["lat", "~/usr/bin/java", "java -jar ~/opt/lat/lat.jar"]],
  },
  "AtScale in a moved /opt": {
    product: "atscale", roles: ["engine"],
    pins: { root: "~/opt/atscale" },
    unowned: ["/data/atscale/bin/atscale_start", "/opt -> data", "/opt/atscale/current -> versions/2024.2.1"],
    servers: { atscale: ["/opt/atscale/versions/2024.2.1/bin/configurator.sh"] },
    others: { python3: ["/usr/bin/python3.11"], "site-drivers": ["/opt/atscale/data/driver.jar"] },
    processes: [["", "~/usr/bin/python3.11", "python3 ~/opt/atscale/current/bin/supervisord"]],
  },
  "SingleStore, not its neighbours in /opt": {
    product: "singlestore", roles: ["leaf"],
    pins: { installRoot: "~/opt" },
    servers: { "singlestoredb-server8.5.18-a22abb5ba4": ["/opt/singlestoredb-server-8.5.18-a22abb5ba4/memsqld"] },
    others: { backup: ["/opt/backup/backupd"] },
    processes: [["", "~/opt/singlestoredb-server-8.5.18-a22abb5ba4/memsqld", "memsqld"], ["", "~/opt/backup/backupd", "backupd"]],
  },
};

let host: PackagedHost;
let units: NonNullable<Layout["units"]>;
let pins: Record<string, Record<string, string>>;
let servers: HostServers;
let nowMs = 0;

const onHost = (text: string): string => text.replaceAll("~", host.root);

beforeEach(() => {
  [host, units, pins] = [createPackagedHost(), {}, {}];
  host.add("/proc/net/tcp");
  servers = new HostServers(null, pins, { now: () => nowMs });
});

function setProcesses(processes: Layout["processes"]): void {
  const proc = join(host.root, "proc");
  for (const pid of readdirSync(proc).filter(Number)) rmSync(join(proc, pid), { recursive: true });
  for (const [i, [unit, exe, line]] of processes.entries()) {
    const folder = join(proc, String(5_000_000 + i));
    const argv = onHost(line).split(" ");
    mkdirSync(join(folder, "fd"), { recursive: true });
    writeFileSync(join(folder, "cmdline"), `${argv.join("\0")}\0`);
    writeFileSync(join(folder, "stat"), `1 (${argv[0]?.split("/").at(-1)}) S ${"1 ".repeat(30)}\n`);
    writeFileSync(join(folder, "status"), `Uid:\t${userInfo().uid}\n`);
    writeFileSync(join(folder, "cgroup"), unit ? `0::/system.slice/${unit}.service\n` : "0::/\n");
    symlinkSync(onHost(exe), join(folder, "exe"));
    symlinkSync("/", join(folder, "cwd"));
  }
}

/** Without the inspections of its servers, which would ask the real product for its settings. */
function loadProduct(product: string): Definition {
  const loaded = loadDefinition(`shared/products/${product}/product.yaml`);
  const plain = Object.entries(loaded.servers ?? {}).map(([name, { inspect: _, ...server }]) => [name, server]);
  return loaded.servers ? { ...loaded, servers: Object.fromEntries(plain) } : loaded;
}

function find(
  product: string | Definition,
  roles = ["member"],
  more: readonly NodeRef[] = [],
): Promise<ServerPackages> {
  const own = typeof product === "string" ? loadProduct(product) : product;
  const dependencies = ports({
    definitions: new Map([[own.product, own]]),
    pinnedOptions: pins,
    servers,
    proc: join(host.root, "proc"),
    readUnits: async (names) =>
      names.map((name) =>
        describeUnit((units[name] ?? []).map(onHost), {
          Id: `${name}.service`,
          ControlGroup: `/system.slice/${name}.service`,
          LoadState: units[name] ? "loaded" : "not-found",
        }),
      ),
  });
  nowMs += 600_000;
  const nodes = [node({ product: own.product, digest: own.digest, roles }), ...more];
  return findServerPackages(nodes, dependencies, calm(), host.tools);
}

const summarize = ({ found, error }: ServerPackages) => ({ names: found.map(({ name }) => name).sort(), error });

async function installEtcd(format: Format): Promise<void> {
  await host.install(format, { "etcd-server": ["/usr/bin/etcd"] });
  units = { etcd: ["~/usr/bin/etcd"] };
}

for (const format of ["deb", "rpm"] as const)
  describe(`with ${format} packages`, { tags: format === "rpm" ? ["long"] : [] }, () => {
    test.each(Object.entries(LAYOUTS))("%s: found before its first start, and while it runs", async (_, layout) => {
      host.add(...(layout.unowned ?? []));
      await host.install(format, { ...layout.servers, ...layout.others });
      units = layout.units ?? {};
      pins[layout.product] = Object.fromEntries(Object.entries(layout.pins ?? {}).map(([k, v]) => [k, onHost(v)]));
      const expected = { names: Object.keys(layout.servers).sort(), error: "" };
      expect(summarize(await find(layout.product, [...layout.roles]))).toEqual(expected);
      setProcesses(layout.processes);
      expect(summarize(await find(layout.product, [...layout.roles]))).toEqual(expected);
    });

    test.each(["", ".dpkg-new", ";65a1b2c3"])(
      "a replaced program (%s) that a script has started is found, also after its stop",
      async (suffix) => {
        await host.install(format, { "etcd-server": ["/opt/etcd/etcd"], site: ["/usr/bin/start-store"] });
        units = { etcd: ["~/usr/bin/start-store"] };
        pins.etcd = { unit: "etcd" };
        const entry = { cluster: "toys", node: "toy-1", name: "etcd-server", file: onHost("~/opt/etcd/etcd") };
        setProcesses([["etcd", `~/opt/etcd/etcd${suffix} (deleted)`, "etcd"]]);
        expect(await find("etcd")).toEqual({ found: [entry], error: "" });
        setProcesses([]);
        expect(await find("etcd")).toEqual({ found: [entry], error: "" });
      },
    );

    test("a file that no package owns yields no entry and no error, even if it is gone", async () => {
      await installEtcd(format);
      host.add("/usr/local/bin/etcd");
      for (const program of ["~/usr/local/bin/etcd", "~/gone/etcd"]) {
        units = { etcd: [program] };
        expect(await find("etcd")).toEqual({ found: [], error: "" });
      }
    });

    test("a damaged database is an error", async () => {
      await installEtcd(format);
      const database = host.databases[format];
      for (const entry of readdirSync(database, { withFileTypes: true }))
        if (entry.isFile()) writeFileSync(join(database, entry.name), "damaged\n".repeat(1000));
      expect(await find("etcd")).toEqual({ found: [], error: expect.stringMatching(/^\S+ failed: ./) });
    });
  });

test("a host with dpkg and rpm gets the answers of both, and no new database", { tags: ["long"] }, async () => {
  await host.install("deb", { patroni: ["/usr/bin/patroni"] });
  await host.install("rpm", { "postgresql15-server": ["/usr/pgsql-15/bin/postgres"] });
  pins.patroni = { patroni: onHost("~/usr/bin/patroni"), programs: onHost("~/usr/pgsql-15/bin") };
  expect(summarize(await find("patroni"))).toEqual({ names: ["patroni", "postgresql15-server"], error: "" });
  rmSync(host.databases.rpm, { recursive: true });
  expect(summarize(await find("patroni"))).toEqual({ names: ["patroni"], error: "" });
  expect(() => readdirSync(host.databases.rpm)).toThrow("ENOENT");
});

test("a diversion is no package", async () => {
  await installEtcd("deb");
  const flags = [`--admindir=${host.databases.deb}`, "--no-rename", "--package", "site"];
  await execa("dpkg-divert", [...flags, "--add", onHost("~/usr/bin/etcd")]);
  expect(summarize(await find("etcd"))).toEqual({ names: ["etcd-server"], error: "" });
});

test("a node that cannot be examined is named, and the others are still listed", async () => {
  await installEtcd("deb");
  expect(summarize(await find("etcd", ["member"], [node({ node: "other" })]))).toEqual({
    names: ["etcd-server"],
    error: "toys/other: this host has no definition of toy",
  });
});

test("a server whose program is nowhere is an error", async () => {
  expect((await find("ocient", ["sql"])).error).toBe("toys/toy-1: no program of Ocient was found");
});

test("a tool that is killed is an error", async () => {
  await installEtcd("deb");
  Object.assign(host.tools, { rpm: [script(join(host.root, "rpm"), "kill -9 $$")] });
  expect(summarize(await find("etcd"))).toEqual({ names: ["etcd-server"], error: "rpm did not finish" });
});

test("a site's own product that names no program has that of its unit", async () => {
  await host.install("deb", { toy: ["/usr/bin/toy[1]"] });
  units = { toy: ["~/usr/bin/toy[1]"] };
  const toy = definition({ probes: { unit: { unit: "toy" } } });
  expect(summarize(await find(toy, ["engine"]))).toEqual({ names: ["toy"], error: "" });
});
