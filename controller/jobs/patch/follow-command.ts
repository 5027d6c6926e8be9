/** Sends a command of a patch, follows it to its end, and says what it has done. */

import type { Definition } from "../../../shared/definition/schema.ts";
import { LIMITS } from "../../../shared/limits.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import { outcomeOf } from "../../cluster/run/log/command-entry.ts";
import type { PackageChange } from "../../cluster/run/log/log-entry.ts";
import { awaitOutcome, awaitReboot } from "../../runtime/agents/await-reboot.ts";
import { type CommandDelivery, type Outcome, sendCommand } from "../../runtime/agents/command-delivery.ts";
import type { HostCommand } from "../../store/jobs/job.ts";
import type { JobEventBody } from "../../store/jobs/job-events.ts";
import { isPackageLine, namePackages, parsePackages } from "./package-list.ts";
import { changesRelease, isServerPackage } from "./package-release.ts";

/** A download that a reboot has interrupted begins again, up to this many attempts in all. */
const MAX_DOWNLOADS = 3;

type CommandEnd = Extract<JobEventBody, { type: "host-command-ended" }>;
type Result = Pick<CommandEnd, "how" | "verdict" | "again" | "packages" | "newReleases">;
type FindDefinition = (cluster: string) => Definition | undefined;

const succeed = (verdict: string): Result => ({ how: "done", verdict });

/**
 * Sends a command, and returns the event that ends it, or null if the signal aborts. Only a new boot id proves a reboot. If `maySend` is
 * false, the command is only resolved, so that it never starts on old observations.
 */
export async function followHostCommand(
  findDefinition: FindDefinition,
  given: CommandDelivery,
  command: HostCommand,
  maySend: () => boolean,
): Promise<JobEventBody | null> {
  const { id, step, action, boot, download, withoutPackages } = command;
  const delivery = { ...given, keepsOutput: action === "download" || action === "patch" };
  const parameters = {
    boot,
    ...(download && { download }),
    ...(withoutPackages && { without: withoutPackages.join(" ") }),
  };
  const first = await sendCommand(delivery, { node: {}, action, parameters }, maySend);
  const whole = await awaitOutcome(delivery, boot, first);
  if (!whole) return null;
  const outcome = { ...whole, tail: whole.tail.filter((line) => !isPackageLine(line)) };
  const end = (result: Result): CommandEnd => ({
    type: "host-command-ended",
    step,
    id,
    ended: outcome.ended,
    tail: outcome.tail,
    ...result,
  });
  if (action === "reboot") {
    if (await awaitReboot(delivery, boot, outcome)) return end(succeed("rebooted: the host has a new boot id"));
    if (delivery.signal.aborted) return null;
  }
  return end(
    action === "download" ? evaluateDownload(findDefinition, command, outcome) : evaluateCommand(command, outcome),
  );
}

const readExit = ({ ended }: Outcome): number | null => (ended.outcome === "exited" ? ended.code : null);

function describeFailure(outcome: Outcome): Result {
  const lastLine = outcome.tail.findLast((line) => line.trim() !== "")?.slice(0, 400);
  return { how: "failed", verdict: `${outcomeOf(outcome)}${lastLine ? `: ${lastLine}` : ""}` };
}

const recordPackages = (packages: readonly PackageChange[]): Pick<Result, "packages"> =>
  packages.length > 0 ? { packages: packages.slice(0, LIMITS.packagesPerHost) } : {};

function evaluateCommand({ action }: HostCommand, outcome: Outcome): Result {
  const exit = readExit(outcome);
  if (action === "reboot-needed" && (exit === 0 || exit === 1))
    return succeed(`${exit === 0 ? "a" : "no"} reboot is needed`);
  if (action === "has-updates" && (exit === 0 || exit === 1))
    return succeed(exit === 0 ? "it has updates" : "it has no updates");
  const { packages } = parsePackages(outcome.output ?? "");
  const verdict = packages.length > 0 ? `patched ${namePackages(packages)}` : "patched";
  return { ...(exit === 0 ? succeed(verdict) : describeFailure(outcome)), ...recordPackages(packages) };
}

function evaluateDownload(
  findDefinition: FindDefinition,
  { attempt, servers = [] }: HostCommand,
  outcome: Outcome,
): Result {
  if (outcome.ended.outcome === "interrupted" && attempt < MAX_DOWNLOADS)
    return { ...describeFailure(outcome), again: true };
  if (readExit(outcome) !== 0) return describeFailure(outcome);
  if (outcome.isOutputCut)
    return { how: "failed", verdict: "part of its output was lost, so it is unknown what it has fetched" };
  const { packages, unread } = parsePackages(outcome.output ?? "");
  if (unread !== undefined)
    return {
      how: "failed",
      verdict: `it printed "${sanitize(unread.slice(0, 200))}", not "muster-package NAME OLD NEW"`,
    };
  const newReleases = servers.flatMap((server) => {
    const definition = findDefinition(server.cluster);
    return packages
      .filter(
        (change) => isServerPackage(change.name, server.name) && (!definition || changesRelease(definition, change)),
      )
      .map((change) => ({ ...server, ...change }));
  });
  return {
    ...succeed(packages.length > 0 ? `downloaded ${namePackages(packages)}` : "the download names no package"),
    ...recordPackages(packages),
    ...(newReleases.length > 0 && { newReleases }),
  };
}
