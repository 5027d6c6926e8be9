/** Messages as a controller sends them; tests specify only the fields that matter. */
import type { Choice } from "../../../../shared/wire/generated/muster/controller/v1/Choice.ts";
import type { Plan } from "../../../../shared/wire/generated/muster/controller/v1/Plan.ts";
import type { PlannedPhase } from "../../../../shared/wire/generated/muster/controller/v1/PlannedPhase.ts";
import type { Run } from "../../../../shared/wire/generated/muster/controller/v1/Run.ts";
import type { RunPhase } from "../../../../shared/wire/generated/muster/controller/v1/RunPhase.ts";
import type { RunStep } from "../../../../shared/wire/generated/muster/controller/v1/RunStep.ts";

export const WALL_MS = Date.UTC(2026, 9, 14, 22, 4, 11);

export function planOf(given: Partial<Plan> = {}): Plan {
  return {
    id: "9f3a2c11",
    next: [],
    mode: "",
    estimate: null,
    cluster: "bi-prod",
    product: "atscale",
    verb: "stop",
    warnings: [],
    overridden: [],
    outageWarning: "",
    unchecked: [],
    risks: [],
    without: [],
    refused: [],
    phases: [phaseOf({ name: "Query engines", nodes: ["bi-04"] })],
    bindings: [],
    notes: [],
    title: "AtScale",
    rollCall: [],
    usual: null,
    madeMs: 0,
    needsApproval: false,
    nodes: [
      {
        node: "bi-04",
        host: "bi-04",
        roles: ["query-engine"],
        isNow: "up",
        evidence: "5 services RUNNING",
        ageMs: 1800,
        bindings: [],
      },
    ],
    ...given,
  };
}

export function phaseOf(given: Partial<PlannedPhase> = {}): PlannedPhase {
  return {
    name: "Query engines",
    part: "stop",
    action: "stop",
    mode: "serial",
    atOnce: 0,
    isMinor: false,
    staggerSeconds: 0,
    nodes: [],
    already: [],
    gate: { condition: "0 services, 0 processes, ports closed", why: "queries are refused first", source: "S3" },
    within: "10m",
    does: [],
    reads: "",
    remembers: "",
    byHand: [],
    proxySteps: [],
    turn: "",
    ...given,
  };
}

export function runOf(given: Partial<Run> = {}): Run {
  return {
    undo: null,
    next: [],
    verdictRows: [],
    pausedOrder: "",
    abortedBy: "",
    hasCountdown: false,
    id: "bi-prod.42",
    ...{
      mode: "",
      commands: [],
      withdrawn: [],
      unverified: [],
      safeToPowerOff: false,
      powerObstacles: [],
      undone: "",
      choices: [],
    },
    order: "",
    cluster: "bi-prod",
    product: "atscale",
    verb: "stop",
    state: "running",
    who: "ann@desk",
    reason: "",
    startedMs: WALL_MS - 68_000,
    endedMs: 0,
    phases: [],
    sentence: "Waiting for bi-04.",
    pause: null,
    verdict: "",
    bindings: [],
    debts: [],
    events: 3,
    elapsedMs: 68_000,
    ticket: "",
    title: "AtScale",
    usual: null,
    leftMs: -1,
    refused: [],
    hindrances: [],
    turnBack: "muster start bi-prod",
    overdue: false,
    planAgain: "",
    approvedBy: "",
    present: null,
    ...given,
  };
}

export function runPhaseOf(given: Partial<RunPhase> = {}): RunPhase {
  return {
    index: 1,
    name: "Query engines",
    part: "stop",
    action: "stop",
    state: "begun",
    steps: [],
    gate: { condition: "0 services", why: "queries are refused first", source: "S3" },
    elapsedMs: 12_000,
    within: "10m",
    usualMs: -1,
    endedMs: 0,
    counts: {},
    aboutTurn: "",
    turn: "",
    ...given,
  };
}

export const stepOf = (node: string, state: string, given: Partial<RunStep> = {}): RunStep => ({
  node,
  state,
  says: "",
  failure: "",
  reached: false,
  error: "",
  lookAgeMs: -1,
  command: "",
  progress: "",
  outcome: "",
  ...given,
});

export const ended = (state: "done" | "failed" | "aborted", verdict: string): Run =>
  runOf({
    state,
    verdict,
    sentence: verdict,
    endedMs: WALL_MS,
    phases: [runPhaseOf({ state: "done", steps: [stepOf("bi-04", "seen")] })],
  });

export const pausedRun = (): Run =>
  runOf({
    state: "paused",
    sentence: "Paused.",
    phases: [runPhaseOf({ steps: [stepOf("bi-04", "ended", { outcome: "exited 1" })] })],
    pause: {
      excerpts: [],
      margin: "",
      ongoingRisk: "",
      rule: "command-failed",
      reason: "atscale_stop on bi-04 exited 1",
      sinceMs: WALL_MS - 180_000,
      node: "bi-04",
      roles: null,
      goingOn: [],
      commands: [],
      outputOn: "",
      error: null,
      output: ["\u001b[31mcannot stop: disk full\u001b[0m"],
      choices: [
        choiceOf("run the command on bi-04 once more", "muster retry bi-prod.42 bi-04"),
        choiceOf("leave it here", "muster abort bi-prod.42", "nothing is undone"),
      ],
    },
  });

export function choiceOf(does: string, command: string, follows = ""): Choice {
  return { does, command, follows, asks: "", accept: [], risks: [], node: "", host: "", recommended: false };
}
