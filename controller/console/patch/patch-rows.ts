/** The steps of a patch as a grid: a row for each host, a column for each stage. It reads verbs and states, never sentences. */
import { isStepFinished } from "../../../shared/job-progress.ts";

export type Stage = "download" | "check" | "down" | "patch" | "reboot" | "up";

export interface PatchStep {
  readonly verb: string;
  readonly cluster: string;
  readonly host: string;
  readonly asks: boolean;
}

export interface PatchRow<Step> {
  readonly host: string;
  /** In their order. The stop and the start of an outage are in the row of each of its hosts. */
  readonly steps: readonly Step[];
}

const STAGES: Readonly<Record<string, Stage>> = {
  download: "download",
  stop: "down",
  drain: "down",
  patch: "patch",
  "reboot-needed": "reboot",
  reboot: "reboot",
  return: "up",
  start: "up",
};

export const findStage = ({ verb, asks }: PatchStep): Stage | undefined =>
  asks && verb !== "download" ? "check" : STAGES[verb];

/** The hosts of an outage stand between its stops and its starts, which have no host. */
export function groupByHost<Step extends PatchStep>(steps: readonly Step[]): PatchRow<Step>[] {
  const rows = new Map<string, Step[]>();
  let stops: Step[] = [];
  let stopped: Step[][] = [];
  // The drain and the return of a group are in the row of each of its hosts.
  const placed = steps.flatMap((step) => step.host.split(", ").map((host) => ({ step, host })));
  for (const [i, { step, host }] of placed.entries()) {
    if (step.verb !== "start" && placed[i - 1]?.step.verb === "start") [stops, stopped] = [[], []];
    if (step.verb === "stop") stops.push(step);
    else if (step.verb === "start") for (const row of stopped) row.push(step);
    else {
      const row = rows.get(host) ?? [];
      if (stops.length > 0 && !stopped.includes(row)) {
        row.push(...stops);
        stopped.push(row);
      }
      row.push(step);
      rows.set(host, row);
    }
  }
  return [...rows].map(([host, own]) => ({ host, steps: own }));
}

/** Those that the patch has, each with its heading. */
export function listStages(steps: readonly PatchStep[]): { stage: Stage; heading: string }[] {
  const join = (words: Readonly<Record<string, string>>) =>
    Object.entries(words)
      .flatMap(([verb, word]) => (steps.some((step) => step.verb === verb) ? word : []))
      .join(" / ");
  const headings: readonly [Stage, string][] = [
    ["download", "Download"],
    ["check", "Check"],
    ["down", join({ drain: "Drain", stop: "Stop" })],
    ["patch", "Patch"],
    ["reboot", "Reboot"],
    ["up", join({ return: "Return", start: "Start" })],
  ];
  return headings.flatMap(([stage, heading]) =>
    steps.some((step) => findStage(step) === stage) ? { stage, heading } : [],
  );
}

type LiveStep = PatchStep & { readonly state: string };

/** The worst first. */
const ACTIVE = ["failed", "aborted", "paused", "aborting", "running", "beginning"];
const UNBEGUN = ["waiting", "untouched"];

const findActive = (steps: readonly LiveStep[]): LiveStep | undefined =>
  ACTIVE.flatMap((state) => steps.find((step) => step.state === state) ?? [])[0];

/** The state of one cell, and the step that stands for it. Null if the host has no such stage. */
export function evaluateStage<Step extends LiveStep>(
  { steps }: PatchRow<Step>,
  stage: Stage,
): { state: string; step: Step } | null {
  const own = steps.filter((step) => findStage(step) === stage);
  const last = own.at(-1);
  if (!last) return null;
  const active = findActive(own) as Step | undefined;
  if (active) return { state: active.state, step: active };
  // The question before a reboot is no part of one.
  const isAlike = stage === "reboot" || own.every(({ state }) => state === last.state);
  if (isAlike) return { state: last.state, step: last };
  const done = own.findLast(({ state }) => state === "done");
  if (!done) return { state: (own.find((step) => !isStepFinished(step)) ?? last).state, step: last };
  return { state: own.every(({ state }) => state === "done" || state === "unneeded") ? "done" : "partial", step: done };
}

/** What has become of a host, in the order in which a person wants to see them. */
export const RESULTS = [
  "needs a person",
  "incomplete",
  "in progress",
  "waiting",
  "untouched",
  "skipped",
  "patched",
  "no updates",
] as const;
export type Result = (typeof RESULTS)[number];

/** `isBlocking`: the job has paused because of this host. */
export function evaluateHost({ steps }: PatchRow<LiveStep>, hasEnded: boolean, isBlocking: boolean): Result {
  const has = (...states: readonly string[]) => steps.some(({ state }) => states.includes(state));
  if (isBlocking || has("paused") || (!hasEnded && has("failed", "aborted"))) return "needs a person";
  if (has("running", "beginning", "aborting")) return "in progress";
  const patch = steps.find(({ verb }) => verb === "patch");
  if (steps.every(isStepFinished)) {
    // Its nodes were taken down, and nothing has brought them back.
    const isLeftDown = ["down", "up"].every((stage, i) =>
      steps.some((step) => findStage(step) === stage && step.state === (i === 0 ? "done" : "skipped")),
    );
    if (isLeftDown) return "incomplete";
    if (has("skipped")) return "skipped";
    return patch?.state === "done" ? "patched" : patch?.state === "unneeded" ? "no updates" : "incomplete";
  }
  const isUnbegun = steps.every(({ asks, state }) => asks || UNBEGUN.includes(state));
  if (hasEnded) return isUnbegun ? "untouched" : "incomplete";
  return isUnbegun ? "waiting" : "in progress";
}

/** The step that tells why a host is where it is. */
export const findCurrentStep = <Step extends LiveStep>({ steps }: PatchRow<Step>): Step | undefined =>
  (findActive(steps) as Step | undefined) ??
  steps.find((step) => !isStepFinished(step)) ??
  steps.find(({ state }) => state === "skipped");
