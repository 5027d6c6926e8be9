/** What a plan says about `--manual` and `--step`. Pure. */
import type { PlannedPhase, PlanRequest, Refusal } from "../plan-types.ts";

/**
 * Refuses a manual run that includes a reboot. Only the run itself checks, right before a reboot, that the host's other clusters can do
 * without the host.
 */
export function refuseManualReboot({ options, definition }: PlanRequest, phases: readonly PlannedPhase[]): Refusal[] {
  if (!options.manual || !phases.some(({ action }) => definition.actions[action]?.ends === "reboot")) return [];
  const passesWhen = "you leave out the reboot, or use --step";
  return [{ rule: "manual-reboot", message: "a manual run cannot follow a reboot", passesWhen, override: null }];
}

export function warnOfAttendance({ options, cluster: { proxies = [] } }: PlanRequest): string[] {
  if (options.step)
    return ["Muster waits for your go-ahead before each phase that runs a command, also while nodes are down."];
  if (!options.manual) return [];
  const names = proxies.map(({ name }) => name).join(", ");
  return [
    "This is a manual run: Muster sends no command. Run each command only when Muster shows it.",
    ...(names === ""
      ? []
      : [
          `A manual run does not drain, pause or route ${names}. Do that yourself: writes fail while a proxy still leads to a former leader.`,
        ]),
  ];
}
