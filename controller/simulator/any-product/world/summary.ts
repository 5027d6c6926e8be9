/**
 * A summary of the world for state.json, for judges and people.
 */
import { faultText } from "../../world/faults.ts";
import type { World } from "./state.ts";

export const summarize = ({ setup, nowMs, faults, hosts, bound }: World) => ({
  cluster: setup.cluster,
  simMs: Math.round(nowMs),
  faults: faults.map(faultText),
  bound,
  nodes: hosts,
});
