/**
 * SingleStore's simulator for real hosts: the vendor's tools there ask it, and memsqld is a real process with a port.
 * `node test/lab/singlestore/simulator.ts --config FILE`, on a host of its own.
 */
import { runMain } from "../../../controller/rehearsal/simulator/main.ts";
import { setupOf, worldSchema } from "../../../controller/rehearsal/simulator/products/singlestore/config.ts";
import { settingsPath } from "../../../controller/rehearsal/simulator/products/singlestore/paths.ts";
import { programArguments, simulatorOn } from "../../../controller/rehearsal/simulator/products/singlestore/start.ts";
import { SHARED } from "../stand-in/begin.ts";
import { hearingFaults } from "../stand-in/real-events.ts";
import { keepRealHosts } from "../stand-in/real-hosts.ts";
import { model } from "./model.ts";

/** The version's folder, below the definition's installRoot. */
const PROGRAMS = "/opt/memsql-server-8.5.14";
const { nodes } = setupOf(worldSchema.parse({ ...model(() => "127.0.0.1"), dir: SHARED }), 0);

const keep = keepRealHosts(SHARED, "memsqld", ({ node, service }) => {
  const program = service?.name === "memsqld_safe" ? "memsqld_safe" : "memsqld";
  const settings = settingsPath(SHARED, node, nodes[node]?.id ?? "");
  const supervisor = program === "memsqld" ? "memsqld_safe" : undefined;
  return { argv: [`${PROGRAMS}/${program}`, ...programArguments(program, settings)], user: "memsql", supervisor };
});

const simulator = simulatorOn(keep);
await runMain(
  hearingFaults({
    ...simulator,
    // Its caller has another host's process ids.
    machine: (config, world, news) => ({
      ...simulator.machine(config, world, news),
      read: (request) => ({ ...request, pid: 0 }),
    }),
  }),
);
