/**
 * Redis on three hosts, each with a Sentinel. With `--server`, Valkey.
 */
import { fileURLToPath } from "node:url";
import { stringify } from "yaml";
import { installCertificates } from "../certificates.ts";
import type { Hosts } from "../hosts.ts";
import type { Database } from "../three-nodes/database.ts";
import { untilItWrites } from "../three-nodes/judge.ts";
import { until } from "../until.ts";
import type { Variant } from "../variant.ts";
import { buildConfiguration, buildHostFiles, listOptions, nameFlavor } from "./configuration.ts";
import { installOtherLayout, OTHER, WATCHERS } from "./other-layout.ts";

const NODES = ["red-1", "red-2", "red-3"];
const CLUSTER = "sessions";
const UP_WITHIN_MS = 3 * 60_000;
const LONG = { deadlineMs: UP_WITHIN_MS };

interface Redis extends Database {
  readonly units: readonly string[];
  leader(hosts: Hosts): Promise<string>;
  /** Replaces the cluster with an empty one whose master is red-1. `settings`: lines for each server's configuration. */
  recreate(hosts: Hosts, settings?: string): Promise<void>;
}

export function redis(variant: Variant): Redis {
  const flavor = nameFlavor(variant);
  const isOther = variant.layout === "other";
  const packaged = [`${flavor}-server`, `${flavor}-sentinel`] as const;
  const units = isOther ? OTHER.units : packaged;
  const [unit] = units;
  const program = `${variant.server ? "/opt/conda" : "/usr"}/bin/${packaged[0]}`;
  const readInfo = async (hosts: Hosts, host: string): Promise<string> => {
    const line = `lab-cli INFO replication; lab-cli -p ${isOther ? OTHER.sentinelPort : 26379} INFO sentinel`;
    return (await hosts.exec(host, ["sh", "-c", line])).stdout;
  };
  const watchers = isOther ? WATCHERS : NODES;
  const database: Redis = {
    product: "redis",
    cluster: CLUSTER,
    says: "Redis with Sentinel (--server: Valkey), and a client that writes all the time",
    nodes: NODES,
    servers: ["9.1"],
    ...(variant.server
      ? { packages: ["python3-redis"], conda: [`valkey-server=${variant.server}`] }
      : // One test gives a replica a newer series.
        { packages: [...packaged, "python3-redis"], conda: ["redis-server=7.2"] }),
    unit,
    units,
    writer: fileURLToPath(new URL("writer.py", import.meta.url)),

    async clusterFile(hosts) {
      const nodes = NODES.map((host) => [host, { roles: ["server", "sentinel"], member: hosts.address(host) }]);
      return stringify({
        cluster: CLUSTER,
        product: "redis",
        options: listOptions(variant),
        nodes: Object.fromEntries(nodes),
      });
    },

    async create(hosts) {
      if (variant.server) for (const host of hosts.nodes) await hosts.run(host, ["useradd", "-rU", flavor]);
      if (variant.tls) await installCertificates(hosts, { group: flavor });
      for (const host of NODES) {
        for (const [path, text] of Object.entries(buildHostFiles(variant)))
          await hosts.write(host, path, text, text.startsWith("#!") ? "755" : "644");
        await hosts.run(host, ["systemctl", "disable", ...packaged], LONG);
      }
      if (!isOther) return database.recreate(hosts);
      for (const host of NODES) await hosts.run(host, ["systemctl", "stop", ...packaged], LONG);
      await installOtherLayout(hosts, NODES, variant);
      await database.revive(hosts);
    },

    async recreate(hosts, settings = "appendonly yes") {
      const [both, data] = [units.join(" "), `/var/lib/${flavor}`];
      const configure = async (host: string) => {
        const end = `systemctl stop --no-block ${both}; systemctl kill -s KILL ${both}; systemctl stop ${both}; systemctl reset-failed ${both}`;
        await hosts.run(host, ["sh", "-c", `${end}; rm -rf ${data}; mkdir ${data}`], LONG);
        const files = buildConfiguration(variant, hosts.address(host), hosts.address("red-1"), settings);
        for (const [path, text] of Object.entries(files)) await hosts.write(host, path, text);
        await hosts.run(host, ["chown", "-R", `${flavor}:`, data, `/etc/${flavor}`]);
      };
      await Promise.all(NODES.map(configure));
      await database.revive(hosts);
    },

    async revive(hosts) {
      for (const host of NODES) await hosts.run(host, ["systemctl", "start", unit], LONG);
      for (const host of watchers) await hosts.run(host, ["systemctl", "start", units[1]], LONG);
      await until("all servers and Sentinels agree", UP_WITHIN_MS, () => database.inStep(hosts));
    },

    // The first host keeps files that call it the master.
    async losePower(hosts) {
      const master = await database.leader(hosts);
      await hosts.crash(master);
      await untilItWrites(hosts);
      await Promise.all(NODES.filter((host) => host !== master).map((host) => hosts.crash(host)));
    },

    async inStep(hosts) {
      const replies = await Promise.all(NODES.map((host) => readInfo(hosts, host)));
      const master = hosts.address(NODES[replies.findIndex((reply) => reply.includes("role:master"))] ?? "");
      // A Sentinel keeps a backup by `redis-cli --rdb` as a third replica, with port 0.
      const agreed = new RegExp(`status=ok,address=${master}:${isOther ? OTHER.port : 6379},slaves=[23],sentinels=3`);
      return (
        replies.filter((reply) => reply.includes("master_link_status:up")).length === 2 &&
        replies.every((reply, i) => !watchers.includes(NODES[i] ?? "") || agreed.test(reply))
      );
    },

    async leader(hosts) {
      for (const host of NODES) if ((await readInfo(hosts, host)).includes("role:master")) return host;
      throw new Error("no server is master");
    },

    held: async (hosts) =>
      new Set((await hosts.run(await database.leader(hosts), ["lab-cli", "SMEMBERS", "writes"])).split("\n")),

    readVersion: async (hosts) =>
      (await hosts.run("red-1", [program, "--version"])).replace(/ server v=(\S+).*/i, " $1"),

    // On no port, so that only its process shows it.
    async startOutsideUnit(hosts, host) {
      const properties = ["--unit=by-hand", "--collect", `--uid=${flavor}`, "--service-type=exec"];
      await hosts.run(host, [
        "systemd-run",
        ...properties,
        program,
        "--port",
        "0",
        "--unixsocket",
        "/tmp/by-hand",
        "--save",
        "",
      ]);
      return () => hosts.run(host, ["systemctl", "stop", "by-hand"], LONG);
    },
  };
  return database;
}
