/** Folds the events of a run into its state. Pure. Recovery is folding the log with this, and nothing else. */

import { overridesOf } from "../../plan/checks/overrides.ts";
import { readStepOrigin } from "../../plan/origin.ts";
import { isAuxiliary, issuesCommands } from "../../plan/phase-kinds.ts";
import { copyAlways, copyOnce, type EditMap } from "./edit-maps.ts";
import { evolveChangedNodes, markPatchedNodes } from "./evolve-changed-nodes.ts";
import { evolveChanges } from "./evolve-changes.ts";
import { commandEnded, commandIssued } from "./evolve-command.ts";
import { hostDead } from "./evolve-host-dead.ts";
import { evolveManual, withdrawShown } from "./evolve-manual.ts";
import { evolveProxies, noteCommand, noteTakeover } from "./evolve-proxies.ts";
import { rebind, resumed, retryAsked, skipped } from "./evolve-request.ts";
import { leaveCanary, noteSoak } from "./evolve-rollout.ts";
import { beginTrials, evolveTrials } from "./evolve-trials.ts";
import { evolveLosses } from "./losses.ts";
import type { Achieved, Run, Step } from "./run.ts";
import type { RunEvent } from "./run-events.ts";
import { applyNewPlan, createPhase } from "./run-turns.ts";
import { withPhase, withStep } from "./update-run.ts";

export function fold(events: readonly RunEvent[]): Run | null {
  const [first, ...rest] = events;
  if (first?.type !== "run-created") return null;
  const edit = copyOnce();
  return rest.reduce((run, event) => evolve(run, event, edit), begin(first));
}

/**
 * Returns the state of the run after one event. The calls for a series of events may share one `edit`, but then only the run after the last
 * event may be kept.
 */
export function evolve(run: Run, event: RunEvent, edit: EditMap = copyAlways): Run {
  const next = applyEvent(event.clockStepMs ? shiftTimes(run, event.clockStepMs) : run, event, edit);
  const tried = evolveChangedNodes(evolveTrials(evolveLosses(run, next, event), event), event);
  return tried.changes ? { ...tried, changes: evolveChanges(tried.changes, tried, event) } : tried;
}

/** Shifts the run's times by the amount by which the clock was set, so that durations and estimates stay true. */
function shiftTimes(run: Run, ms: number): Run {
  const shift = (atMs: number | null): number | null => (atMs === null ? null : atMs + ms);
  return {
    ...run,
    startedAtMs: run.startedAtMs + ms,
    waited: { ...run.waited, issuedAtMs: shift(run.waited.issuedAtMs) },
    open: mapValues(run.open, (command) => ({ ...command, issuedAtMs: command.issuedAtMs + ms })),
    issued: mapValues(run.issued, (command) => ({ ...command, atMs: command.atMs + ms })),
    phases: run.phases.map((phase) => ({
      ...phase,
      ...(phase.issuedAtMs !== undefined && { issuedAtMs: phase.issuedAtMs + ms }),
      beganAtMs: shift(phase.beganAtMs),
      endedAtMs: shift(phase.endedAtMs),
    })),
  };
}

function applyEvent(run: Run, event: RunEvent, edit: EditMap): Run {
  const next = { ...run, events: run.events + 1, lastAtMs: event.atMs };
  if (event.seenIn) next.boots = edit(run.boots ?? new Map<string, string>()).set(event.seenIn.node, event.seenIn.boot);
  switch (event.type) {
    case "run-created":
    case "change-checked":
      return next;
    case "epoch-began":
      return {
        ...next,
        ...noteTakeover(run),
        ...withdrawShown(run),
        waited: waitedUntil(run, event.atMs),
        epoch: event.epoch,
        wasTakenOver: true,
        watermark: event.token,
        reverify: true,
        gapMs: worse(run.gapMs, event.atMs - run.lastAtMs),
        open: mapValues(run.open, (command) => ({ ...command, unsettled: true })),
      };
    case "looked-anew":
      return { ...next, reverify: false, gapMs: null };
    case "phase-began":
      return {
        ...next,
        bound: event.bound ? { ...run.bound, [event.bound.binding]: boundOnly(event.bound) } : run.bound,
        phases: withPhase(followBinding(run, event.bound), event.phase, (phase) => ({
          ...phase,
          state: "begun",
          beganAtMs: event.atMs,
          steps: new Map(event.nodes.map((node): [string, Step] => [node, { is: "ahead", attempt: 1 }])),
          values: event.values ?? {},
          ...(event.copies ? { copies: event.copies } : {}),
        })),
      };
    case "turns-replanned":
      return leaveCanary(run, applyNewPlan(next, event));
    case "soak-noted":
      return noteSoak(next, event);
    case "held-listed":
      return {
        ...next,
        phases: withPhase(run, event.phase, (phase) => ({
          ...phase,
          held: edit(phase.held).set(event.node, event.held),
        })),
      };
    case "step-already":
      return achieve(
        withStep(next, event.phase, event.node, { is: "already", evidence: event.evidence }, edit),
        event.phase,
        event.node,
        edit,
      );
    case "command-issued":
      return commandIssued(Object.assign(next, noteCommand(run, event.phase)), event, edit);
    case "command-ended":
      return commandEnded(next, event, edit);
    case "step-seen": {
      const step = run.phases[event.phase]?.steps.get(event.node);
      const command = step && "command" in step ? step.command : null;
      const seen: Step = {
        is: "seen",
        evidence: event.evidence,
        command,
        ...(event.remarks ? { remarks: event.remarks } : {}),
      };
      return achieve(
        withStep(noteKept(next, event, edit), event.phase, event.node, seen, edit),
        event.phase,
        event.node,
        edit,
      );
    }
    case "phase-ended":
      return leaveCanary(run, endPhase(next, event));
    case "remembered":
      return { ...next, remembered: { ...run.remembered, [event.binding]: { ...boundOnly(event), atMs: event.atMs } } };
    case "debt-owed": {
      const { node, what, was, paidBy, proxy, unconfirmed } = event;
      const debt = { node, what, was, paidBy, ...(proxy && { proxy }), ...(unconfirmed && { unconfirmed }) };
      return { ...next, debts: [...run.debts, { ...debt, run: run.id, atMs: event.atMs }] };
    }
    case "proxy-command-issued":
    case "proxy-command-ended":
    case "proxies-drained":
    case "proxies-routed":
      return evolveProxies(next, event);
    case "command-shown":
    case "command-withdrawn":
    case "command-performed":
    case "gate-overruled":
      return evolveManual(next, event, edit);
    case "debt-paid":
      return { ...next, debts: run.debts.filter((debt) => debt.node !== event.node || debt.what !== event.what) };
    case "paused":
      return {
        ...next,
        status: {
          is: "paused",
          rule: event.rule,
          reason: event.reason,
          node: event.node,
          atMs: event.atMs,
          ...(event.refusal ? { refusal: event.refusal } : {}),
          ...(event.losses && { losses: event.losses }),
          ...(event.covers && { covers: event.covers }),
          ...(event.commands && { commands: event.commands }),
          ...(event.excerpts ? { excerpts: event.excerpts } : {}),
        },
        waited: { ...run.waited, asked: run.waited.asked || event.rule === "held" },
        ...withdrawShown(run),
        seenInstead: event.seen,
        pauses: run.pauses + 1,
        lastPause: notePause(run, event),
      };
    case "resumed":
      return resumed({ ...next, waited: waitedUntil(run, event.atMs) }, event);
    case "retry-asked":
      return retryAsked(next, event);
    case "skipped":
      return skipped(next, event);
    case "host-dead":
      return hostDead(next, event);
    case "abort-asked": {
      if (event.leavesCommands && run.status.is === "aborting")
        return { ...next, status: { ...run.status, leavesCommands: true }, watermark: event.token };
      const pause = run.status.is === "paused" && { pause: run.status };
      return {
        ...next,
        status: { is: "aborting", who: event.who, reason: event.reason, atMs: event.atMs, ...pause },
        abortedBy: event.who,
        watermark: event.token,
      };
    }
    case "run-ended":
      return endRun(next, event);
    default:
      // The event was written by a newer version. This controller does not lead then, and shows the run without the event.
      return next;
  }
}

function noteKept(run: Run, { node, keeps }: Extract<RunEvent, { type: "step-seen" }>, edit: EditMap): Run {
  return keeps ? { ...run, kept: edit(run.kept ?? new Map()).set(node, { ...run.kept?.get(node), ...keeps }) } : run;
}

/**
 * Selects the nodes of unfinished phases again if a phase begins with another bound node than the planned one. That happens where the run
 * itself compares the copies.
 */
export function followBinding(run: Run, bound: Extract<RunEvent, { type: "phase-began" }>["bound"]): Run {
  const planned = bound && run.bound[bound.binding];
  return planned && planned.node !== bound.node ? rebind(run, bound.binding, boundOnly(bound)) : run;
}

function endPhase(run: Run, event: Extract<RunEvent, { type: "phase-ended" }>): Run {
  const endsTurn = run.phases[event.phase]?.plan.turn !== run.phases[event.phase + 1]?.plan.turn;
  return {
    ...run,
    watermark: event.token,
    ...(run.replans && endsTurn && { replans: 0 }),
    ...(event.instances && { instances: { ...run.instances, ...event.instances } }),
    remembered: recordCopies(run, event),
    phases: withPhase(run, event.phase, (phase) => ({ ...phase, state: "done", endedAtMs: event.atMs })),
  };
}

function recordCopies(run: Run, { phase, copies }: Extract<RunEvent, { type: "phase-ended" }>): Run["remembered"] {
  const binding = run.phases[phase]?.plan.remembers ?? "";
  const known = run.remembered[binding];
  return known && copies ? { ...run.remembered, [binding]: { ...known, copies } } : run.remembered;
}

function achieve(run: Run, phase: number, node: string, edit: EditMap): Run {
  const planned = run.phases[phase]?.plan;
  if (!planned || planned.until === null || !issuesCommands(planned)) return run;
  const known = run.achieved.get(node);
  const reached: Achieved =
    isAuxiliary(planned) && known && !known.hook
      ? { ...known, also: planned.until }
      : { condition: planned.until, also: null, hook: isAuxiliary(planned), part: planned.part, phase };
  return { ...run, achieved: edit(run.achieved).set(node, reached) };
}

/**
 * Records how long the last command had been waited for at a takeover or resume. After either, every node is probed again, and every wait
 * starts from zero. A clock that went backwards adds nothing.
 */
const waitedUntil = ({ waited }: Run, atMs: number): Run["waited"] =>
  waited.issuedAtMs === null ? waited : { ...waited, beforeMs: Math.max(0, atMs - waited.issuedAtMs) };

/**
 * Returns the longest time without a leading controller since all nodes were last verified. A negative time, from a clock that went
 * backwards, counts as the longest.
 */
function worse(known: number | null, gapMs: number): number {
  if (known === null) return gapMs;
  return Math.min(known, gapMs) < 0 ? Math.min(known, gapMs) : Math.max(known, gapMs);
}

const boundOnly = ({ node, identity, detail }: { node: string; identity: string | null; detail: string }) => ({
  node,
  identity,
  detail,
});

function mapValues<K, V>(map: ReadonlyMap<K, V>, change: (value: V) => V): ReadonlyMap<K, V> {
  return new Map([...map].map(([key, value]) => [key, change(value)]));
}

/** The state of a run right after its first event. Pure. */
export function begin(event: Extract<RunEvent, { type: "run-created" }>): Run {
  const { run, cluster, clusterText, digest, who, reason, ticket, onPause, epoch, token, atMs } = event;
  const { plan } = event;
  const { earlierTurns } = readStepOrigin(event.options) ?? {};
  const bound = Object.fromEntries(
    Object.entries(plan.bindings).map(([name, b]) => [name, { node: b.node, identity: b.identity, detail: b.detail }]),
  );
  return markPatchedNodes({
    id: run,
    cluster,
    clusterText,
    digest,
    plan,
    who,
    reason,
    ticket,
    onPause,
    epoch,
    bound,
    options: event.options ?? null,
    ...(earlierTurns && { instances: earlierTurns.instances }),
    parentJob: event.parentJob ?? null,
    ...(event.key === undefined ? {} : { key: event.key }),
    approval: event.approval ?? null,
    overrides: overridesOf(plan),
    trials: beginTrials(plan, who),
    ...(plan.tasks && { changes: plan.changes ?? plan.inferredChanges ?? [] }),
    ...(plan.changedNodes && { changedNodes: plan.changedNodes }),
    status: { is: "running" },
    phases: plan.phases.map(createPhase),
    open: new Map(),
    waited: { issuedAtMs: null, beforeMs: 0, asked: false },
    achieved: new Map(),
    marks: new Map(),
    issued: new Map(),
    seenInstead: null,
    remembered: {},
    debts: event.owed ?? [],
    deadHosts: new Map(),
    watermark: token,
    reverify: false,
    gapMs: null,
    pauses: 0,
    startedAtMs: atMs,
    lastAtMs: atMs,
    events: 1,
  });
}

function endRun(run: Run, event: Extract<RunEvent, { type: "run-ended" }>): Run {
  const { how, verdict, limits, losses, powerObstacles, atMs } = event;
  const findings = { ...(limits && { limits }), ...(losses && { losses }), ...(powerObstacles && { powerObstacles }) };
  return {
    ...run,
    ...(event.series && { newSeries: event.series }),
    ...(event.rows && { verdictRows: event.rows }),
    status: { is: "ended", how, verdict, atMs, ...findings },
  };
}

function notePause(run: Run, { rule, node }: Extract<RunEvent, { type: "paused" }>): NonNullable<Run["lastPause"]> {
  // The commands that a person has typed meanwhile do nothing for a node that is out of turn.
  const issuedAtMs = rule === "out-of-turn" ? null : run.waited.issuedAtMs;
  // The time is relative to the run's beginning, so it stays the same when the clock is set.
  const commandMs = issuedAtMs === null ? "" : issuedAtMs - run.startedAtMs;
  const place = [rule, node, run.phases.findIndex(({ state }) => state !== "done"), commandMs].join(" ");
  return { place, isRepeated: place === run.lastPause?.place };
}
