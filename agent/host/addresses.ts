/** The IP addresses of this host. */
import { existsSync } from "node:fs";
import { type NetworkInterfaceInfo, networkInterfaces } from "node:os";
import { tryOr } from "../../shared/errors.ts";

/** The addresses that each interface had when it was last seen up. */
const known = new Map<string, readonly NetworkInterfaceInfo[]>();

/**
 * Lists the addresses of all interfaces. Node omits an interface whose link is down, so such an interface keeps its last addresses.
 * Otherwise a member that its product lists by address would look like an undeclared node after a network fault.
 */
export function listHostAddresses(): NetworkInterfaceInfo[] {
  for (const name of known.keys()) if (!existsSync(`/sys/class/net/${name}`)) known.delete(name);
  for (const [name, addresses = []] of Object.entries(tryOr(networkInterfaces, {}))) known.set(name, addresses);
  return [...known.values()].flat();
}
