/** The settings of a found server or Sentinel. An empty text means "not set" or "no". */
import { dirname, resolve } from "node:path";
import type { Inspection } from "../../../inspection/inspection.ts";
import { demandsLogin, readConfiguration } from "../configuration.ts";

const toFlag = (holds: boolean): string => (holds ? "yes" : "");

export const inspect: Inspection = async (host, { config = "", portFlag, tlsPortFlag }) => {
  const configuration = await readConfiguration(host, config, { skipsLostIncludes: true });
  const { directives, folder, get, isOn, list } = configuration;
  const getPath = (name: string): string => get(name) && resolve(folder, get(name));
  const masters = list("sentinel monitor").map(({ values }) => values[0]);
  const known = directives
    .filter(({ name }) => /^sentinel (monitor|known-replica|known-sentinel)$/.test(name))
    .map(({ name, values: [master, address, port] }) =>
      [master, name === "sentinel known-sentinel" ? "sentinel" : "server", address, port].join(","),
    );
  const logs = get("logfile") && dirname(getPath("logfile"));
  const own = get("tls-client-cert-file") === "" ? "tls-" : "tls-client-";
  return {
    port: portFlag || get("port") || (masters.length > 0 ? "26379" : "6379"),
    tlsPort: String(Number(tlsPortFlag || get("tls-port")) || ""),
    dir: get("dir") && folder,
    logs: /^\/((dev|proc)(\/|$)|var\/log$|$)/.test(logs) ? "" : logs,
    masters: masters.join(" "),
    known: known.join(" "),
    cluster: toFlag(isOn("cluster-enabled")),
    replicatesWithTls: toFlag(isOn("tls-replication")),
    demandsLogin: toFlag(await demandsLogin(host, configuration)),
    acl: toFlag(get("aclfile") !== ""),
    loginFile: get("requirepass") && !get("aclfile") ? list("requirepass").at(-1)?.file : "",
    ca: getPath("tls-ca-cert-file"),
    certificate: getPath(`${own}cert-file`),
    key: getPath(`${own}key-file`),
  };
};
