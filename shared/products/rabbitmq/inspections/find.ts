/** A found node's name, folders and ports, from its variables, rabbitmq-env.conf and its configuration. It starts no Erlang VM. */
import { hostname } from "node:os";
import { dirname, resolve } from "node:path";
import { type InspectedHost, type Inspection, Unreadable, type Variables } from "../../../inspection/inspection.ts";
import { listMatches } from "../../../inspection/list-matches.ts";
import { listPorts, parseConf, parseTerms } from "../parsers/settings.ts";

const AMQP_PORT = 5672;
const DISTRIBUTION_OFFSET = 20_000;
const PRINT_VARIABLES = 'set -a; . "$1" >/dev/null 2>&1; exec /usr/bin/env -0';

export const inspect: Inspection = async (host, given) => {
  const { prefix = "", folder = host.folder } = given;
  const etc = `${prefix}/etc/rabbitmq`;
  const configVariables = resolve(folder, given.variables || `${etc}/rabbitmq-env.conf`);
  const ofFile = await readVariables(host, configVariables, prefix);
  // A variable of the process wins over that file.
  const choose = (input: string, name: string, otherwise = ""): string =>
    given[input] || ofFile[`RABBITMQ_${name}`] || ofFile[name] || otherwise;
  const base = choose("givenFile", "CONFIG_FILE", `${etc}/rabbitmq`).replace(/\.conf(ig)?$/, "");
  const more = choose("givenFiles", "CONFIG_FILES", `${etc}/conf.d`);
  const settings = await readSettings(host, [
    `${base}.conf`,
    ...(await listMatches(host, (await host.stat(more))?.type === "folder" ? `${more}/*.conf` : more)),
    `${base}.config`,
    choose("givenAdvanced", "ADVANCED_CONFIG_FILE", `${etc}/advanced.config`),
  ]);
  const port = Number(choose("givenPort", "NODE_PORT"));
  const plain = listPorts(settings, "tcp");
  const ports = port ? [port, ...(plain ?? [])] : (plain ?? [AMQP_PORT]);
  const logs = choose("givenLogs", "LOG_BASE", `${prefix}/var/log/rabbitmq`);
  return {
    name: await completeName(host, choose("givenName", "NODENAME", "rabbit"), choose("longNames", "USE_LONGNAME")),
    settings: dirname(base),
    config: `${base}.conf`,
    configVariables,
    cookieHome: resolve(folder, given.givenHome ?? ""),
    data: choose("givenData", "MNESIA_BASE", `${prefix}/var/lib/rabbitmq/mnesia`),
    ports: [...ports, ...(listPorts(settings, "ssl") ?? [])].join(" "),
    distribution:
      settings.get("distribution.listener.port_range.min") ??
      choose("givenDistribution", "DIST_PORT", String((port || AMQP_PORT) + DISTRIBUTION_OFFSET)),
    logs: (logs.endsWith("/var/log/rabbitmq") && settings.get("log.dir")) || logs,
    label: settings.get("cluster_name") ?? "",
  };
};

/** The file is a shell script, which RabbitMQ runs as this user too. */
async function readVariables(host: InspectedHost, file: string, prefix: string): Promise<Variables> {
  if ((await host.readFile(file)) === null) return {};
  // The unit's own settings may have changed since the server started.
  const inherited = Object.entries(host.environment).filter(([name]) => !name.startsWith("RABBITMQ_"));
  const environment = { ...Object.fromEntries(inherited), SYS_PREFIX: prefix };
  const { exit, stdout } = await host.run(["/bin/sh", "-c", PRINT_VARIABLES, "sh", file], { environment });
  if (exit !== 0) throw new Error(`${file} is a shell script, and it exited with ${exit}`);
  return Object.fromEntries(stdout.split("\0").map((entry) => entry.split(/=(.*)/s)));
}

async function readSettings(host: InspectedHost, files: readonly string[]): Promise<Map<string, string>> {
  const settings = new Map<string, string>();
  for (const file of files) {
    const parse = file.endsWith(".config") ? parseTerms : parseConf;
    // The check config-loads reports a file that the server may not read.
    const text = await host
      .readFile(file)
      .catch((error: unknown) => (error instanceof Unreadable ? null : Promise.reject(error)));
    for (const [key, value] of parse(text ?? "")) settings.set(key, value);
  }
  return settings;
}

async function completeName(host: InspectedHost, name: string, longNames: string): Promise<string> {
  if (name.includes("@")) return name;
  return `${name}@${longNames === "true" ? (await host.run(["hostname", "-f"])).stdout.trim() : hostname().split(".")[0]}`;
}
