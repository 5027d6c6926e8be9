/** Handles runs: read, watch and operator requests. */

import { systemClock } from "../../../shared/clock.ts";
import { isLarge } from "../../../shared/cluster/cluster.ts";
import { MusterError } from "../../../shared/errors.ts";
import { yieldIfLarge } from "../../../shared/slices.ts";
import type { NextStepInput } from "../../../shared/wire/generated/muster/controller/v1/NextStep.ts";
import type { RunInput as RunMessage } from "../../../shared/wire/generated/muster/controller/v1/Run.ts";
import { sendPatches } from "../../../shared/wire/patched-streams.ts";
import { freshTimers } from "../../cluster/run/base/timers.ts";
import type { Run } from "../../cluster/run/model/run.ts";
import type { OperatorRequest } from "../../cluster/run/operator-request.ts";
import { listStoppingNodes } from "../../health/quorums.ts";
import { evaluateAhead } from "../../runtime/execution/evaluate-ahead.ts";
import type { RunRecord } from "../../runtime/run-requests.ts";
import { type Answers, type ApiContext, leading, requireFields } from "../context.ts";
import { unapprovedView } from "../messages/approval-message.ts";
import { waitingView } from "../messages/job-message.ts";
import { runNodeView } from "../messages/log-message.ts";
import { describeClusterMargin } from "../messages/margin.ts";
import { adviseAfterWork, adviseOn } from "../messages/next-steps.ts";
import { describeRunPower } from "../messages/power-message.ts";
import { hindrancesOf, refusedView, runView } from "../messages/run-message.ts";
import { statusView } from "../messages/status-message.ts";
import { onlyExceptions } from "../messages/step-message.ts";
import type { OrchestratorApi } from "../orchestrator-api.ts";
import { streamView } from "../stream-view.ts";
import { describeUndo } from "./follow-up-handler.ts";
import { listHistory } from "./list-history.ts";
import { ofRun } from "./log-handler.ts";
import { adviseInstead } from "./plan-handler.ts";
import { refreshCluster } from "./status-handler.ts";

/** Default limit of the list of runs, newest first. */
export const RUNS_LISTED = 50;

export function runCalls(
  context: ApiContext,
): Pick<
  Answers,
  "ListRuns" | "GetRun" | "GetRunNode" | "WatchRun" | "Pause" | "Resume" | "Abort" | "Retry" | "Skip" | "HostDead"
> {
  const { orchestrator, clock } = context;
  return {
    ListRuns: (request) => listHistory(context, { ...request, limit: request.limit || RUNS_LISTED }),
    GetRun: async ({ run, steps, present: wantsPresent }) => {
      const shown = stepsShown(steps);
      const isIdleCluster = () =>
        orchestrator.openRuns(run).length === 0 &&
        (orchestrator.clusters().some(({ cluster }) => cluster.name === run) ||
          orchestrator.listUnusable().some(({ cluster }) => run !== "" && cluster === run));
      if (wantsPresent && isIdleCluster()) await refreshCluster(orchestrator, run);
      // The status that follows repeats it.
      if (wantsPresent && isIdleCluster()) adviseOn(orchestrator, run, clock.wall());
      const present = wantsPresent && isIdleCluster() ? statusView(orchestrator, run, clock.wall()) : null;
      const message =
        unapprovedView(orchestrator, run, clock.wall()) ??
        refusedNow(context, run) ??
        waitingView(orchestrator, run) ??
        (present && orchestrator.clusterOf(run) === null
          ? { cluster: run, state: "none" }
          : shown(await viewInOwnTurn(context, await named(context, run))));
      return { ...message, present, pausedOrder: findPausedJob(orchestrator, message.cluster ?? "") };
    },
    GetRunNode: async ({ run, node }) => {
      requireFields({ run, node });
      const { entries } = await ofRun(orchestrator, run);
      const record = await orchestrator.run(run);
      return runNodeView(record.run, view(context, record), entries, node);
    },
    WatchRun: ({ run, steps, patches }, signal) => {
      const views = watch(context, run, stepsShown(steps), signal);
      return patches ? sendPatches("WatchRun", views) : views;
    },
    Pause: ({ run, who, reason }) => ask(context, run, { do: "pause", who, reason }),
    Resume: ({ run, who, accept, reason }) =>
      ask(context, run, { do: "resume", who, accept, ...(reason && { reason }) }),
    Abort: ({ run, who, reason }) => ask(context, run, { do: "abort", who, reason }),
    Retry: ({ run, who, node }) => ask(context, run, { do: "retry", who, node }, { node }),
    Skip: ({ run, who, node, reason }) => ask(context, run, { do: "skip", who, node, reason }, { node }),
    HostDead: ({ host, who, reason }) =>
      leading(orchestrator, async () => {
        requireFields({ host, who, reason });
        return { runs: (await orchestrator.hostDead({ host, who, reason })).map((record) => view(context, record)) };
      }),
  };
}

/** Follows the run that `name` means now, even if the next run of the cluster starts meanwhile. */
async function* watch(
  context: ApiContext,
  name: string,
  shown: (run: RunMessage) => RunMessage,
  signal: AbortSignal,
): AsyncGenerator<RunMessage, void, void> {
  const { id, cluster } = (await named(context, name)).run;
  const isOver = () => context.orchestrator.openRuns(cluster.name).every(({ run }) => run.id !== id);
  const frame = async () => {
    const record = await named(context, id);
    return { view: shown(await viewInOwnTurn(context, record)), last: record.run.status.is === "ended" };
  };
  yield* streamView(context, signal, frame, isOver);
}

/** Throws MusterError("bad-input"). */
function stepsShown(steps: string): (run: RunMessage) => RunMessage {
  if (steps === "") return (run) => run;
  if (steps === "exceptions") return onlyExceptions;
  throw new MusterError("bad-input", `steps is "${steps}"; write exceptions, or nothing for all steps`);
}

function ask(
  context: ApiContext,
  run: string,
  request: OperatorRequest,
  fields: Readonly<Record<string, string>> = {},
): Promise<RunMessage> {
  return leading(context.orchestrator, async () => {
    requireFields({ run, who: request.who, ...fields });
    return view(context, await context.orchestrator.request(run, request));
  });
}

/** The newest plan of a cluster if it was refused and no run has started since. */
function refusedNow(context: ApiContext, name: string): RunMessage | null {
  const { orchestrator, refusals } = context;
  const refused = refusals.get(name);
  const [last] = orchestrator.runs(name);
  if (!refused || (last && (last.status.is !== "ended" || last.lastAtMs > refused.atMs))) return null;
  return { ...refusedView(refused, last?.id ?? ""), next: adviseInstead(context, refused.plan) };
}

async function named({ orchestrator }: ApiContext, run: string): Promise<RunRecord> {
  requireFields({ run });
  const record = await orchestrator.run(run);
  if (!isLarge(record.run.cluster) || record.run.status.is === "ended") return record;
  const { observations } = orchestrator;
  const input = { definition: record.definition, observations, speed: observations.speed, timers: freshTimers };
  // A view shows any live observation.
  await evaluateAhead(systemClock, { ...record.run, watermark: 0, reverify: false }, () => ({
    ...input,
    now: orchestrator.now(),
  }));
  return await orchestrator.run(record.run.id);
}

/** Encoding the view of a large run takes longer than making it. */
async function viewInOwnTurn(context: ApiContext, record: RunRecord): Promise<RunMessage> {
  const message = view(context, record);
  await yieldIfLarge(systemClock, record.run.cluster);
  return message;
}

const findPausedJob = (orchestrator: OrchestratorApi, cluster: string): string =>
  orchestrator.jobs.all().find(({ status, clusters }) => status.is === "paused" && clusters.includes(cluster))?.id ??
  "";

/** Only for the cluster's last run. One that is done has no next step, unless it only prepared the rest of a resume. */
function adviseAfter(
  orchestrator: OrchestratorApi,
  { id, status, cluster, options, parentJob }: Run,
  wallMs: number,
): NextStepInput[] {
  if (status.is !== "ended" || (status.how === "done" && (!options?.resumes || parentJob))) return [];
  return orchestrator.runs(cluster.name)[0]?.id === id ? adviseAfterWork(orchestrator, cluster.name, wallMs) : [];
}

function view({ orchestrator, clock }: ApiContext, record: RunRecord): RunMessage {
  const instant = { now: orchestrator.now(), wallMs: clock.wall() };
  const shown = runView(record, orchestrator.observations, instant, orchestrator.runs(record.run.cluster.name));
  const old = record.run.status.is !== "ended" && orchestrator.natsUnavailableSince() !== null;
  return {
    ...shown,
    ...describeRunPower(orchestrator, { ...record.run, cluster: record.run.cluster.name, verb: record.run.plan.verb }),
    ...(shown.pause && {
      pause: {
        ...shown.pause,
        margin: describeClusterMargin(orchestrator, record.run.cluster.name, listStoppingNodes(record)),
      },
    }),
    undo: describeUndo(orchestrator, record.run),
    hindrances: hindrancesOf(orchestrator, record),
    next: adviseAfter(orchestrator, record.run, clock.wall()),
    ...(old ? { sentence: `Before that: ${shown.sentence}` } : {}),
  };
}
