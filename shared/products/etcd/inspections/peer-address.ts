/** Whether etcd's next start would listen where the other members expect it. `urls`: its peer URLs in the member list. */

import { isReachedAt, type Listener, resolveName } from "../../../inspection/addresses.ts";
import type { Inspection } from "../../../inspection/inspection.ts";
import { toOutcome } from "../../../parsers/outcome.ts";
import { parseUrls, readConfiguration } from "../configuration.ts";
import type { Results } from "../results.ts";

export const inspect: Inspection<Results["etcd/peer-address"]> = async (host, { urls = "" }) => {
  const configured = (await readConfiguration(host)).get("listen-peer-urls") || "http://localhost:2380";
  const listeners: (Listener & { scheme: string })[] = [];
  for (const { scheme, name, port } of parseUrls(configured)) {
    // Go listens for both IPv4 and IPv6 on either wildcard.
    const addresses = ["", "0.0.0.0", "::"].includes(name) ? ["0.0.0.0", "::"] : await resolveName(host, name);
    listeners.push(...addresses.map((address) => ({ address, port, scheme })));
  }
  const listed = parseUrls(urls);
  if (listed.length === 0) throw new Error("the member list has no TCP address for it");
  for (const { scheme, name, port } of listed) {
    const addresses = await resolveName(host, name);
    const onPort = listeners.filter((one) => one.scheme === scheme && one.port === port);
    // Only the others look this name up. Debian gives a host's own name the address 127.0.1.1.
    const isHidden = !addresses.includes(name) && addresses.every((address) => /^(127\.|::1$|fe80:)/.test(address));
    if (isHidden && name !== "localhost" && onPort.length > 0) {
      if (onPort.some(({ address }) => address === "::")) return toOutcome([]);
      throw new Error(`Muster cannot tell from this host how the other members resolve ${name}`);
    }
    if (addresses.length > 0 && (await isReachedAt(onPort, addresses, port))) return toOutcome([]);
  }
  return toOutcome([`the member list has ${urls}, but listen-peer-urls is ${configured}`]);
};
