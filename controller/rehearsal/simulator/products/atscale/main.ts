/**
 * One simulated AtScale cluster as a process; see controller/rehearsal/simulator/main.ts for its usage.
 */
import { runMain } from "../../main.ts";
import { simulator } from "./start.ts";

await runMain(simulator);
