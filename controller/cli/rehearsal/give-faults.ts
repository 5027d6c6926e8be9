/** `muster rehearse --fault` without a verb or a file: gives faults to a rehearsal that is running. */
import { InputError } from "../../../shared/errors.ts";
import { simulatorOf } from "../../rehearsal/simulators.ts";
import { SITE_FAULT } from "../../rehearsal/site-checks.ts";
import { giveFault, holdsUpCommand, listActive, readFaults } from "../../rehearsal/staged-faults.ts";
import { type CliContext, printResult } from "../context/cli-context.ts";
import { UsageError } from "../context/exit-codes.ts";
import { wrap } from "../output/text/wrap.ts";
import { requireStageDir } from "./clear-faults.ts";
import { checkHostFault, faultProblems } from "./faults.ts";

/** `named`: each is NODE:FAULT. Throws InputError or UsageError before any is given. */
export async function giveFaults(
  context: Pick<CliContext, "terminal" | "settings">,
  named: readonly string[],
): Promise<number> {
  const dir = requireStageDir(context.settings.controller);
  const staged = readFaults(dir);
  const worlds = await Promise.all(
    Object.entries(staged.worlds).map(async ([worldDir, world]) => ({
      ...world,
      worldDir,
      simulator: await simulatorOf(world.product),
    })),
  );
  const given = [...new Set(named)];
  const takers = given.map((fault) => {
    const knowing = worlds.filter((world) => faultProblems(world.simulator, world, [fault]).length === 0);
    const [node] = fault.split(":");
    const owner = worlds.find(({ nodes }) => nodes.some(({ name }) => name === node));
    if (knowing.length === 0)
      throw new InputError((owner ? [owner] : worlds).flatMap((one) => faultProblems(one.simulator, one, [fault])));
    if (fault.endsWith(`:${SITE_FAULT}`) && !staged.playsChecks)
      throw new UsageError("this rehearsal has no site check", "start it without a verb, with --site-checks NAME");
    checkHostFault(fault, worlds);
    return [fault, knowing.map(({ worldDir }) => worldDir)] as const;
  });
  for (const [fault, worldDirs] of takers) await giveFault(dir, fault, worldDirs);
  const active = listActive(readFaults(dir));
  const sentences = [
    `Active faults: ${active.join(", ")}.`,
    ...(given.some(holdsUpCommand) ? ["Muster waits for that host as long as it would in production."] : []),
    "To end that: muster rehearse --clear all",
  ];
  return printResult(context, { given, active }, ({ width }) => wrap(sentences.join(" "), width).join("\n"));
}
