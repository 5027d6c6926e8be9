/**
 * RabbitMQ on three hosts. The client writes into a quorum queue.
 */
import { fileURLToPath } from "node:url";
import { installCertificates } from "../certificates.ts";
import type { Hosts } from "../hosts.ts";
import { CLIENT, type Database } from "../three-nodes/database.ts";
import { untilItWrites } from "../three-nodes/judge.ts";
import { until } from "../until.ts";
import type { Variant } from "../variant.ts";
import { buildConfiguration, NODES } from "./configuration.ts";

const CLUSTER = "orders";
const UNIT = "rabbitmq-server";
const UP_WITHIN_MS = 5 * 60_000;
export const LONG = { deadlineMs: UP_WITHIN_MS };

const locate = (file: string): string => fileURLToPath(new URL(file, import.meta.url));

export const rabbitmq = (variant: Variant): Database => ({
  product: "rabbitmq",
  cluster: CLUSTER,
  says: "RabbitMQ with a quorum queue, and a client that writes all the time",
  nodes: NODES,
  servers: ["4.2"],
  ...(variant.server
    ? { packages: ["python3-pika"], conda: [`rabbitmq-server=${variant.server}`], prepare: locate("prepare-conda.sh") }
    : { packages: ["rabbitmq-server", "python3-pika"] }),
  unit: UNIT,
  writer: locate("writer.py"),
  clusterFile: async () => `cluster: ${CLUSTER}
product: rabbitmq
${variant.tls ? "options: { port: 5671 }" : ""}
nodes:
${NODES.map((host) => `  ${host}: { roles: [member] }\n`).join("")}`,

  async create(hosts) {
    if (variant.tls) await installCertificates(hosts, { group: "rabbitmq" });
    for (const host of NODES) {
      for (const [file, content] of Object.entries(buildConfiguration(host, variant)))
        await hosts.write(host, `/etc/rabbitmq/${file}`, content);
      await hosts.write(host, "/var/lib/rabbitmq/.erlang.cookie", "of-the-lab", "400");
      if (variant.server) await hosts.run(host, ["ln", "-sf", "/opt/conda/lib/erlang/bin/erl_call", "/usr/bin"]);
      await hosts.run(host, ["chown", "-R", "rabbitmq:", "/var/lib/rabbitmq"]);
    }
    // The first alone: two new nodes that do not see each other would become two clusters.
    await start(hosts, "mq-1");
    await start(hosts, "mq-2", "mq-3");
    for (const file of ["broker.py", "reader.py"]) await hosts.copy(locate(file), CLIENT, `/root/${file}`);
  },

  revive: async (hosts) => start(hosts, ...NODES),

  async losePower(hosts) {
    await hosts.crash("mq-1");
    await untilItWrites(hosts);
    await Promise.all(["mq-2", "mq-3"].map((host) => hosts.crash(host)));
  },

  inStep: areAllRunning,

  async held(hosts) {
    const words = ["python3", "/root/reader.py", hosts.address("mq-1"), "/root/received"];
    return new Set((await hosts.run(CLIENT, ["env", `LAB_TLS=${Number(variant.tls)}`, ...words], LONG)).split("\n"));
  },

  readVersion: async (hosts) => `RabbitMQ ${await hosts.run("mq-1", ["rabbitmqctl", "version"], LONG)}`,

  async startOutsideUnit(hosts, host) {
    await hosts.run(host, [
      "systemd-run",
      "--unit=by-hand",
      "--collect",
      "--uid=rabbitmq",
      "/usr/sbin/rabbitmq-server",
    ]);
    await until("the server's process exists", UP_WITHIN_MS, async () => {
      return (await hosts.run(host, ["systemctl", "status", "--full", "by-hand"])).includes("beam.smp");
    });
    // A node that waits for its peers does not react to SIGTERM.
    return async () => {
      await hosts.run(host, ["systemctl", "kill", "--signal=KILL", "by-hand"]);
      await hosts.exec(host, ["systemctl", "stop", "by-hand"], LONG);
    };
  },
});

/** Each rabbitmqctl costs a second of CPU time, so it asks one node, and only once all units are up. */
async function areAllRunning(hosts: Hosts): Promise<boolean> {
  for (const host of NODES) if ((await hosts.exec(host, ["systemctl", "is-active", UNIT])).exitCode !== 0) return false;
  const ask = () => hosts.run("mq-1", ["rabbitmqctl", "-q", "cluster_status", "--formatter=json"], LONG);
  // On a busy machine the connection can time out.
  return JSON.parse(await ask().catch(ask)).running_nodes.length === NODES.length;
}

/** All at once: each may wait for another one. */
async function start(hosts: Hosts, ...nodes: readonly string[]): Promise<void> {
  await Promise.all(nodes.map((host) => hosts.run(host, ["systemctl", "start", UNIT], LONG)));
  if (nodes.length > 1) await until("all nodes run", UP_WITHIN_MS, () => areAllRunning(hosts));
}
