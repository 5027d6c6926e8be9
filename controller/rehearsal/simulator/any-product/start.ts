/**
 * The simulator for products that have none of their own. It knows the order in their definition, and nothing of the product.
 */
import { join } from "node:path";
import { loadDefinition } from "../../../../shared/definition/load-definition.ts";
import { commandScript } from "../calls/scripts.ts";
import { sysroot } from "../files.ts";
import { installScript } from "../install.ts";
import type { Simulator } from "../simulator.ts";
import { type FullWorldConfig, worldSchema } from "./config.ts";
import { PROGRAM } from "./rehearsed-definition.ts";
import { faults } from "./world/faults.ts";
import { standing } from "./world/goals.ts";
import { holds } from "./world/shows.ts";
import { beginWorld, summarize, type World } from "./world/state.ts";
import { step } from "./world/step.ts";

export const simulator: Simulator<World, FullWorldConfig> = {
  schema: worldSchema,
  faults,
  step,
  summarize,
  isRunning: (world, node) => !holds(world, node, standing(world.setup.definition, "stop") ?? ""),
  beginRun: (world, run) => ({
    ...world,
    setup: { ...world.setup, ...run },
    hosts: Object.fromEntries(Object.entries(world.hosts).map(([node, host]) => [node, { ...host, commands: 0 }])),
  }),
  prepare: async ({ dir, nodes }) => {
    for (const node of Object.keys(nodes))
      installScript(join(sysroot(dir, node), PROGRAM), commandScript(dir, node, "simulated"));
  },
  begin: ({ definition, ...config }) => beginWorld({ ...config, definition: loadDefinition(definition) }),
  // Its program tells all that there is to see: no processes, ports or logs.
  machine: () => ({ see: async () => {}, close: async () => {} }),
};
