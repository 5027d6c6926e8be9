/** Data pipelines: their start and stop, and what the end of their Loader does to them. */
import { hasFault } from "./faults.ts";
import { harm, isReady, type Scene, schedule } from "./scene.ts";
import type { Statement } from "./sql.ts";
import type { World } from "./state.ts";
import { PIPELINE_STOPS_MS } from "./timings.ts";

/** Adds a running pipeline for a Loader, unless it has one. */
export function addPipeline(world: World, node: string): void {
  const name = `orders_${node}`.replaceAll(/[^A-Za-z0-9_]/g, "_");
  if (!world.pipelines.some((one) => one.name === name))
    world.pipelines.push({ database: "system", name, node, state: "RUNNING" });
}

/** Runs START or STOP PIPELINE for a client on `node` that is logged in to `database`. Returns the server's error, or null. */
export function controlPipeline(
  scene: Scene,
  node: string,
  database: string,
  { how, name }: Extract<Statement, { kind: "pipeline" }>,
): string | null {
  const { world } = scene;
  const pipeline = world.pipelines.find((one) => one.name === name && one.database === database);
  if (!pipeline) return `Pipeline "${name}" does not exist`;
  if (hasFault(world, node, "pipelines-denied")) return `The user lacks the privilege EXECUTE on pipeline "${name}"`;
  const refusal = `Cannot ${how} pipeline "${name}" in status ${pipeline.state}`;
  if (how === "stop") {
    if (pipeline.told) harm(scene, "repeated", node, `pipeline ${name} was stopped again`);
    if (pipeline.state !== "RUNNING") return refusal;
    pipeline.told = true;
    schedule(scene, PIPELINE_STOPS_MS, { kind: "pipeline-stops", name });
    return null;
  }
  if (pipeline.state === "RUNNING") harm(scene, "repeated", node, `pipeline ${name} was started while it runs`);
  if (pipeline.state === "RUNNING" || pipeline.state === "COMPLETED") return refusal;
  if (!pipeline.told)
    harm(scene, "foreign-pipeline", node, `pipeline ${name} was started, and had not been stopped here`);
  if (!isReady(world, pipeline.node))
    harm(scene, "pipeline-before-loaders", node, `pipeline ${name} was started while ${pipeline.node} not ready`);
  pipeline.told = false;
  pipeline.state = "RUNNING";
  return null;
}

export function finishPipelineStop({ world }: Scene, name: string): void {
  for (const one of world.pipelines)
    if (one.name === name && one.told && one.state === "RUNNING") one.state = "STOPPED";
}

/** The vendor does not say what a pipeline does when its Loader is killed. The worst is assumed. */
export function failPipelines({ world }: Scene, node: string): void {
  for (const one of world.pipelines)
    if (one.node === node && one.state === "RUNNING" && !one.told) one.state = "FAILED";
}
