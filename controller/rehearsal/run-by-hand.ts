/** Runs a command of a manual run on a simulated host, in place of the person. It resolves to what a rehearsal's agent would run. */

import { join } from "node:path";
import { execa } from "execa";
import { type Cluster, nodeNamed, nodeOptions } from "../../shared/cluster/cluster.ts";
import { SIMULATED_COMMANDS } from "../../shared/config/patching.ts";
import { addVariables, expandEnvironment } from "../../shared/definition/command-environment.ts";
import { findActingNode } from "../../shared/definition/coordinator.ts";
import { loadDefinition } from "../../shared/definition/load-definition.ts";
import type { Definition } from "../../shared/definition/schema.ts";
import { expandWords, resolveTemplate, templateContext } from "../../shared/definition/template.ts";
import { listTaskVariables, parseTaskAction } from "../../shared/tasks.ts";
import type { ManualCommand } from "../../shared/wire/generated/muster/controller/v1/ManualCommand.ts";
import { definitionFile } from "./simulator/any-product/rehearsed-definition.ts";
import { hasOwnSimulator } from "./simulators.ts";
import { productsIn, type Stage } from "./stage.ts";

/** Resolves to the command's complaint, or to null if it has succeeded. `signal` ends it with the rehearsal. */
export async function runByHand(
  stage: Stage,
  { cluster, definition: written }: { readonly cluster: Cluster; readonly definition: Definition },
  { node, action: name, parameters }: ManualCommand,
  signal: AbortSignal,
): Promise<string | null> {
  if (parseTaskAction(name)) {
    const { host, roles } = nodeNamed(cluster, node);
    const script = join(stage.placeOf(host).sysroot, SIMULATED_COMMANDS, "task");
    return await runWords(
      addVariables([script, name], { env: listTaskVariables(cluster.name, node, roles, "by-hand") }),
      signal,
    );
  }
  const { product } = written;
  const definition = hasOwnSimulator(product)
    ? written
    : loadDefinition(definitionFile(productsIn(stage.dir), product));
  const action = definition.actions[name];
  if (!action) return `the simulated product has no action ${name}`;
  const acting = findActingNode({ cluster, definition }, node, name);
  const defaults = Object.entries(definition.options).map(([key, option]) => [key, option.default]);
  const options = { ...Object.fromEntries(defaults), ...nodeOptions(cluster, acting) };
  const place = { parameters, ...stage.placeOf(acting.host) };
  const context = templateContext(definition, options, { ...acting, node: acting.name }, place);
  const expand = (template: string): string => resolveTemplate(template, context);
  const [program = "", ...rest] = expandWords(action.run, expand);
  return await runWords(addVariables([program, ...rest], expandEnvironment(action, expand)), signal);
}

async function runWords([file = "", ...args]: readonly string[], signal: AbortSignal): Promise<string | null> {
  const { failed, exitCode, all } = await execa(file, args, {
    stdin: "ignore",
    all: true,
    reject: false,
    cancelSignal: signal,
  });
  return failed ? `it exited with ${exitCode}: ${all?.trim().split("\n").at(-1)}` : null;
}
