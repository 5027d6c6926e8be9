/** Counts what the steps of a run ask of the agents. Raise a ceiling only together with the figures of `npm run bench -- outage`. */
import type { Definition } from "../../shared/definition/schema.ts";
import type { Observation } from "../../shared/state/observation.ts";

/** `programs`: those of the probes that may start a process. */
export function countProbes({ probes }: Definition, names: readonly string[]) {
  const programs = names.filter((name) => ["run", "inspect", "needs"].some((kind) => kind in (probes[name] ?? {})));
  return { probes: names.length, programs: programs.length };
}

/** The averages for one command, with the plan's share. A probe that is repeated while the database is waited for counts once. */
export function countStepCost(definition: Definition, observations: readonly Observation[], commands: number) {
  const requests = new Map(observations.map(({ node, probe, token }) => [`${node}/${probe}/${token}`, probe]));
  const { probes, programs } = countProbes(definition, [...requests.values()]);
  return { probes: probes / commands, programs: programs / commands };
}
