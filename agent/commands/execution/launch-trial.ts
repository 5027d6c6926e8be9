/**
 * Asks whether programs may run through the path that will run them: the same kind of unit, user, groups and security context. A shell
 * takes their place, and asks the kernel. None of them is run.
 */
import type { Clock } from "../../../shared/clock.ts";
import { describeError } from "../../../shared/text.ts";
import type { Accounts } from "../../host/accounts.ts";
import { runBounded } from "../../host/bounded-command.ts";
import { ProbeProcessGroups } from "../../host/probe-process-groups.ts";
import type { Launch, TryLaunch } from "../../probes/probe-dependencies.ts";
import { launchSpec } from "./launch-spec.ts";
import type { RunTrial } from "./runner.ts";

/** A unit starts in some 20 ms, but takes several calls, each behind the probes of every cluster on a busy host. A plan waits 20 s for the answer. */
const WITHIN_MS = 15_000;
/** The nodes of one host share a trial. */
const SHARED_MS = 2_000;
/** Heartbeats repeat only a failed trial, so that a repair shows without a plan. */
const REPEAT_FAILED_MS = 60_000;
const DENIED = 99;
const ASK = `for name; do test -x "$(command -v -- "$name")" || test -x "/bin/$name" || exit ${DENIED}; done`;

interface Trial {
  readonly result: Promise<ReadonlyMap<string, string>>;
  endedAt: number;
  hasPassed: boolean;
}

const runAsChild: RunTrial = async ({ argv }, signal) => {
  const ending = await runBounded({ argv, withinMs: WITHIN_MS }, new ProbeProcessGroups(), signal);
  if (ending.kind === "exited") return ending.raw.exit;
  throw new Error(`${argv[0]}: ${ending.kind}`);
};

/** `runInUnit`: missing where commands are child processes, and where the agent only observes. */
export function createLaunchTrial(accounts: Accounts, clock: Clock, runInUnit?: RunTrial): TryLaunch {
  const dependencies = { accounts, runner: runInUnit ? "systemd" : "detached", rehearsal: false } as const;
  const findDenied = async (launch: Launch, programs: readonly string[], signal: AbortSignal): Promise<string[]> => {
    // The name of the shell keeps the units of two launches apart.
    const argv = ["/bin/sh", "-c", ASK, `muster-${Object.values(launch).join("-")}`, ...programs] as const;
    const spec = await launchSpec({ ...launch, argv }, dependencies, signal);
    if (!spec.ok) throw new Error(spec.reason);
    const status = await (runInUnit ?? runAsChild)(spec, signal);
    if (status === 0) return [];
    if (status !== DENIED) throw new Error(`exit status ${status}`);
    if (programs.length === 1) return [...programs];
    return (await Promise.all(programs.map((one) => findDenied(launch, [one], signal)))).flat();
  };
  const runTrial = async (launch: Launch, programs: readonly string[]): Trial["result"] => {
    const user = launch.user ?? "the agent's user";
    const over = new AbortController();
    const late = clock
      .sleep(WITHIN_MS, over.signal)
      .then(() => Promise.reject(new Error(`no result within ${WITHIN_MS / 1000} s`)));
    try {
      const denied = await Promise.race([findDenied(launch, programs, over.signal), late]);
      return new Map(denied.map((one) => [one, `${one} may not be executed by ${user}: see namei -l ${one}`]));
    } catch (error) {
      const reason = `a trial command as ${user} failed (${describeError(error)}): see journalctl on this host`;
      return new Map(programs.map((one) => [one, reason]));
    } finally {
      over.abort("over");
    }
  };
  const trials = new Map<string, Trial>();
  return async (launch, programs, onBeat) => {
    const key = JSON.stringify([launch, programs]);
    const last = trials.get(key);
    const ageMs = clock.now() - (last?.endedAt ?? 0);
    if (last && (onBeat ? last.hasPassed || ageMs <= REPEAT_FAILED_MS : ageMs <= SHARED_MS)) return await last.result;
    const trial = { result: runTrial(launch, programs), endedAt: Number.POSITIVE_INFINITY, hasPassed: false };
    trials.set(key, trial);
    trial.hasPassed = (await trial.result).size === 0;
    trial.endedAt = clock.now();
    return await trial.result;
  };
}
