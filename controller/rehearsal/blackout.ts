/** Takes the power of a stage's hosts and of its controller, and gives it back. Only processes and files of the stage are touched. */
import type { Cluster } from "../../shared/cluster/cluster.ts";
import { HOST_FAULTS } from "./simulator/calls/host-commands.ts";
import { parseFault } from "./simulator/world/faults.ts";
import type { Stage } from "./stage.ts";
import { bootHosts, DEAD_HOST, groupByHost, isHostDead, tellSimulator } from "./staged-faults.ts";

/** `faults`: each NODE:FAULT begins while the power is off. A host with `dead-host` stays off. */
export async function blackOut(stage: Stage, { nodes }: Cluster, faults: readonly string[]): Promise<void> {
  const { worldDir } = stage;
  const names = nodes.map(({ name }) => name);
  await stage.controller.kill();
  await Promise.all([...stage.agents.values()].map((agent) => agent.kill()));
  const ofModel = faults.filter((text) => !text.endsWith(`:${DEAD_HOST}`) && !parseFault(HOST_FAULTS, text, names));
  await tellSimulator(worldDir, ...names.map((node) => `${node}:${DEAD_HOST}`), ...ofModel);
  for (const here of groupByHost(nodes)) if (!isHostDead(faults, here)) await bootHosts(worldDir, [here]);
  await stage.restartController();
}

/** A simulator takes only the product down with a dead host. Its agent is a real process. */
export async function killAgentsOfDeadHosts(
  stage: Stage,
  { nodes }: Cluster,
  faults: readonly string[],
): Promise<void> {
  for (const { name, host } of nodes) if (isHostDead(faults, [name])) await stage.agents.get(host)?.kill();
}
