import { awaitRetry, type CommandDelivery, type Outcome, resolveCommand } from "./command-delivery.ts";

const hasRebooted = ({ agents, host }: CommandDelivery, boot: string): Promise<boolean> =>
  agents.describe(host).then(
    (agent) => agent.boot !== boot,
    () => false,
  );

/**
 * Asks again for a command's outcome while it is unknown: the command may still be running, until the host reboots. Also gives up when
 * `isWanted` turns false. Null if the signal aborts.
 */
export async function awaitOutcome(
  delivery: CommandDelivery,
  boot: string,
  first: Outcome | null,
  isWanted: () => boolean = () => true,
): Promise<Outcome | null> {
  let outcome = first;
  while (outcome?.ended.outcome === "unknown" && isWanted() && !(await hasRebooted(delivery, outcome.boot ?? boot))) {
    await awaitRetry(delivery);
    outcome = await resolveCommand(delivery);
  }
  return outcome;
}

/**
 * Waits until the host has another boot id. False if the reboot command has failed or never ran, the signal aborts, or `isWanted` turns
 * false.
 */
export async function awaitReboot(
  delivery: CommandDelivery,
  boot: string,
  { ended, boot: recordedIn = boot }: Outcome,
  isWanted: () => boolean = () => true,
): Promise<boolean> {
  if (ended.outcome === "void" || ended.outcome === "refused") return false;
  // Only an exit code other than 0 shows a failure: the shutdown itself may have cut the command off.
  const isUnderWay = ended.outcome !== "exited" || ended.code === 0;
  while (!delivery.signal.aborted) {
    if (await hasRebooted(delivery, recordedIn)) return true;
    if (!isUnderWay || !isWanted()) break;
    await awaitRetry(delivery);
  }
  return false;
}

/**
 * Returns the outcome of a reboot command for a run. A run reads exit code 0 as success, so that code is reported once the host has
 * rebooted, and never otherwise. Null if the signal aborts.
 */
export async function confirmReboot(
  delivery: CommandDelivery,
  boot: string,
  first: Outcome | null,
  isWanted: () => boolean,
): Promise<Outcome | null> {
  const outcome = await awaitOutcome(delivery, boot, first, isWanted);
  if (!outcome) return null;
  const { ended, tail } = outcome;
  if (await awaitReboot(delivery, boot, outcome, isWanted)) return { ended: { outcome: "exited", code: 0 }, tail };
  if (delivery.signal.aborted) return null;
  if (ended.outcome !== "exited" || ended.code !== 0) return outcome;
  return { ended: { outcome: "interrupted", reason: "it exited with 0, but no new boot id was seen" }, tail };
}
