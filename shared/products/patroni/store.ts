/** The store that a member's configuration names. Pure. */
import type { Configuration } from "./configuration.ts";

const STORE_PORTS = { etcd: 2379, etcd3: 2379, consul: 8500, zookeeper: 2181 };
/** The other settings that say where a store is. */
const LOCATORS: readonly string[] = [
  "etcd.srv",
  "etcd.srv_suffix",
  "etcd3.srv",
  "etcd3.srv_suffix",
  "consul.dc",
  "exhibitor.hosts",
];

/** As HOST:PORT, without the login that a URL may have. */
export function listStoreServers({ get }: Configuration): string[] {
  return Object.entries(STORE_PORTS).flatMap(([store, usualPort]) =>
    get(...["proxy", "url", "hosts", "host"].map((key) => `${store}.${key}`))
      .replaceAll(/\/\/[^/]*@/g, "//")
      .split(",")
      // With the scheme http or https, the parser would drop the ports 80 and 443.
      .flatMap((server) => URL.parse(`store://${server.trim().split("://").at(-1)}`) ?? [])
      .filter(({ hostname }) => hostname !== "")
      .map(({ hostname, port }) => `${hostname.toLowerCase()}:${port || get(`${store}.port`) || usualPort}`),
  );
}

/** Members that differ in this may not see each other, so that each elects a leader. The order of servers and their scheme do not count. */
export function nameStore(config: Configuration): string {
  const { get, stores = [] } = config;
  const namespace = (get("namespace") || "service").split("/").filter(Boolean).join("/");
  const places = [...new Set([...listStoreServers(config), ...LOCATORS.map((key) => get(key))])].filter(Boolean).sort();
  return `${stores.join(" or ")}${places.length > 0 ? ` at ${places.join(", ")}` : ""} under /${namespace}`;
}
