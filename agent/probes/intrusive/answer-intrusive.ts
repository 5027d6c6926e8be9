/** Answers a request for an intrusive probe at once: with a result that still holds, or with why there is none yet. */
import { isDeepStrictEqual } from "node:util";
import { formatDuration } from "../../../shared/duration-text.ts";
import { LIMITS } from "../../../shared/limits.ts";
import { type IntrusiveProbe, NOT_RUN_YET, STILL_RUNNING } from "../../../shared/state/intrusive-probe.ts";
import type { NodeName } from "../../commands/node-guard.ts";
import { runBounded } from "../../host/bounded-command.ts";
import { type PreparedCommand, prepareCommand } from "../kinds/command.ts";
import { type ProbeAnswer, unknown } from "../probe-answer.ts";
import type { ProbeDependencies } from "../probe-dependencies.ts";
import type { Expand } from "../run-kind.ts";
import { buildFingerprintArgv, type Job, type JobResult } from "./job-files.ts";

export interface IntrusiveRequest {
  readonly node: NodeName;
  readonly name: string;
  readonly probe: IntrusiveProbe;
  /** The request is for a start. */
  readonly mayRun: boolean;
  /** Evaluates `askIf` and `given` with new readings; an answer if they forbid the probe. */
  readonly admit: () => Promise<Expand | ProbeAnswer>;
}

/** For listing a few folders. */
const FINGERPRINT_WITHIN_MS = 10_000;
/** As a shell reports SIGKILL. */
const KILLED = 137;

export async function answerIntrusive(
  { node, name, probe, mayRun, admit }: IntrusiveRequest,
  dependencies: ProbeDependencies,
  signal: AbortSignal,
): Promise<ProbeAnswer> {
  const about = `the probe ${name} ${probe.intrusive}`;
  const running = (lastFailure: string): ProbeAnswer => {
    const before = lastFailure === "" ? "" : `. The attempt before failed: ${lastFailure}`;
    const reason = `${STILL_RUNNING}${about}, for at most ${formatDuration(probe.within)}${before}`;
    return { yields: unknown(reason, "still-running") };
  };
  const postpone = (why: string): ProbeAnswer => ({
    yields: { result: "unknown", reason: `${NOT_RUN_YET}${about}, ${why}`, code: "not-run-yet", notAsked: true },
  });
  const jobs = dependencies.intrusive;
  if (!jobs) return postpone("so only an agent runs it, for a start");
  const job = jobs.find(node, name);
  if (job && job === jobs.running) return running(job.lastFailure);

  const stayedIdle = jobs.guard.watchIdle(node);
  const expand = await admit();
  if (typeof expand !== "function") return expand;
  const command = await prepareCommand(probe, expand, dependencies, signal);
  if ("yields" in command) return command;
  const data = (probe.keptUntilChanged ?? []).map((template) => expand(template)).filter((path) => path !== "");
  const fingerprint = await readFingerprint(data, dependencies, signal);
  if (fingerprint === null)
    return { yields: unknown(`the folder of ${data.join(", ") || "its data"} cannot be listed`) };
  if (!stayedIdle()) return postpone("so it waits for the command that runs on this node");

  const kept = job && readKept(job, jobs.readResult(job), command, fingerprint);
  if (kept && (kept.failure === "" || (mayRun && jobs.showFailure(job)))) return kept.answer;
  const lastFailure = kept?.failure ?? "";
  if (!mayRun) return postpone("so it runs only for a start");
  jobs.guard.assertMayChange(`the probe ${name}, which ${probe.intrusive},`);
  if (jobs.running) return postpone(`so it waits for that of ${jobs.running.intent.node} on the same host`);
  await jobs.start({
    node,
    probe: name,
    does: probe.intrusive,
    argv: command.argv,
    data,
    withinMs: probe.within,
    lastFailure,
  });
  return running(lastFailure);
}

interface KeptAnswer {
  readonly answer: ProbeAnswer;
  /** Empty if the command succeeded. */
  readonly failure: string;
}

/** Null if the job ran another command, or the data have changed since. */
function readKept(job: Job, result: JobResult, command: PreparedCommand, fingerprint: string): KeptAnswer | null {
  if (!isDeepStrictEqual(job.intent.argv, command.argv) || ![fingerprint, ""].includes(result.fingerprint)) return null;
  const answer = interpretResult(result, command, job.withinMs);
  if (answer.yields.result === "unknown") return { answer, failure: answer.yields.reason };
  return { answer, failure: result.raw?.exit === 0 ? "" : `it exited with ${result.raw?.exit}` };
}

async function readFingerprint(
  data: readonly string[],
  { processGroups, unkillable }: ProbeDependencies,
  signal: AbortSignal,
): Promise<string | null> {
  const key = data.join(" ");
  if (data.length === 0 || !data.every((path) => path.startsWith("/")) || unkillable.pid(key) !== null) return null;
  const ending = await runBounded(
    { argv: buildFingerprintArgv(data), withinMs: FINGERPRINT_WITHIN_MS },
    processGroups,
    signal,
  );
  if (ending.kind === "overdue" && !ending.gone) unkillable.note(key, ending.pid);
  return ending.kind === "exited" && ending.raw.exit === 0 ? ending.raw.stdout : null;
}

function interpretResult({ raw, fingerprint }: JobResult, command: PreparedCommand, withinMs: number): ProbeAnswer {
  if (raw === null || fingerprint === "")
    return {
      yields: unknown("it left no result: it was ended from outside, or the disk of the agent's state is full"),
    };
  if (raw.exit === KILLED)
    return { yields: unknown(`it was killed: at its deadline of ${formatDuration(withinMs)}, or for lack of memory`) };
  return command.read({ kind: "exited", raw, truncated: Buffer.byteLength(raw.stdout) > LIMITS.outputBytes });
}
