/** What a node answers on its REST port. The keys of a statistic are those of the vendor's page "Statistics Monitoring". */
import { hasFault } from "./faults.ts";
import { wasRestarted } from "./scene.ts";
import type { World } from "./state.ts";

export function answerStatistics(world: World, node: string, url: string): { status: number; body: string } {
  if (url.endsWith("/v1/status")) return { status: 200, body: "Active" };
  if (url.endsWith("/v1/sysconfig")) {
    const failed = hasFault(world, node, "role-fails") && wasRestarted(world, node) ? ["vm"] : [];
    return { status: 200, body: JSON.stringify({ node_name: node, roles: ["health", "vm"], failed_roles: failed }) };
  }
  if (!/\/v1\/stats(\?|$)/.test(url)) return { status: 404, body: "" };
  if (hasFault(world, node, "stats-fail") && wasRestarted(world, node)) return { status: 503, body: "" };
  const time = String(Math.floor(world.setup.epochMs + world.nowMs) * 1_000);
  const statistic = { name: "localStorageService.device.spaceFree", time, node, value: 2 ** 38, device: "drive-0" };
  return { status: 200, body: JSON.stringify([statistic]) };
}
