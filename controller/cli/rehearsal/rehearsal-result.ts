/** The result of a rehearsal, from the simulator's own records: for people, as JSON, and as an exit code. */

import { copyFile, mkdir, mkdtemp, readdir, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Plan } from "../../../shared/wire/generated/muster/controller/v1/Plan.ts";
import { type Assessment, judge, type RecordedCommand } from "../../rehearsal/judge.ts";
import type { Scene } from "../../rehearsal/scenes.ts";
import { type CommandRecord, type HarmRecord, readCommands, readHarm } from "../../rehearsal/simulator/records.ts";
import { EXIT } from "../context/exit-codes.ts";
import { planDocument } from "../output/plan/plan-document.ts";
import { paint, type TextStyle } from "../output/text/style.ts";
import { wrap, wrapUnder } from "../output/text/wrap.ts";
import type { Progress } from "./recording-session.ts";
import { BLACKOUT } from "./rehearsal-options.ts";

type Result = "done" | "paused" | "failed" | "aborted" | "refused";

export interface RehearsalResult {
  readonly verb: string;
  readonly speed: number;
  /** Null if the simulator knows the product. Else it is made from the definition, and these rules passed unchecked. */
  readonly unchecked: readonly string[] | null;
  /** Null if the rehearsal ended before there was a plan. */
  readonly plan: Plan | null;
  readonly run: Progress | null;
  readonly evidence: Evidence;
  /** The faults that a person cleared. */
  readonly cleared: readonly string[];
  /** A person ended the rehearsal. */
  readonly interrupted: boolean;
  /** A person was asked at each pause. */
  readonly asked: boolean;
}

/** What a rehearsal without a simulator of the product can show. */
export const KNOWS_ORDER =
  "Generic simulator: the order of the steps is real; commands, checks and timings are not the product's.";

/** 0 only if the run succeeded, did no harm and ran nothing twice. */
export function exitOf(rehearsed: RehearsalResult): number {
  if (rehearsed.interrupted) return EXIT.detached;
  switch (resultOf(rehearsed)) {
    case "done":
      return isClean(rehearsed) ? EXIT.done : EXIT.ended;
    case "paused":
      return EXIT.paused;
    case "refused":
      return EXIT.refused;
    case "failed":
    case "aborted":
      return EXIT.ended;
  }
}

export function documentOf(rehearsed: RehearsalResult): object {
  const { verb, speed, plan, run, evidence } = rehearsed;
  const planned = plan ? planDocument(plan) : null;
  return {
    result: resultOf(rehearsed),
    phases: planned?.phases ?? [],
    commands: begun(evidence).map(({ began, ended }) => ({
      node: began.node,
      command: began.command,
      exit: ended?.exit ?? null,
      beganSeconds: began.simMs / 1000,
      endedSeconds: ended ? ended.simMs / 1000 : null,
    })),
    harm: evidence.harm,
    twice: evidence.twice,
    cleared: rehearsed.cleared,
    verb,
    cluster: planned?.cluster ?? null,
    speed,
    simulated: true,
    knows: rehearsed.unchecked === null ? "the order and the product" : "the order, not the product",
    unchecked: rehearsed.unchecked ?? [],
    verdict: run?.verdict ?? "",
    ...(run?.hosts?.length && { hosts: run.hosts }),
    pause: run?.pause ?? null,
    refused: planned?.refused ?? [],
    warnings: planned?.warnings ?? [],
    files: { ...evidence.files, dir: evidence.dir },
  };
}

export function renderResult(rehearsed: RehearsalResult, style: TextStyle): string {
  const { evidence, speed, unchecked, cleared } = rehearsed;
  const commands = begun(evidence).map(({ began }) => `${began.node} ${began.command}`);
  const line = (label: string, text: string) => wrapUnder(label.padEnd(11), text, style.width);
  const twice = unasked(rehearsed);
  const bad = (count: number, lines: string[]) => (count > 0 ? lines.map((one) => paint(style, "bad", one)) : lines);
  return [
    ...ending(rehearsed).flatMap((text) => ["", ...wrap(text, style.width)]),
    "",
    paint(style, "bold", "Recorded by the simulator, independently of Muster:"),
    ...line("commands", `${commands.length}${commands.length > 0 ? `: ${commands.join(", ")}` : ""}`),
    ...(cleared.length > 0 ? line("cleared", cleared.join(", ")) : []),
    ...bad(twice.length, line("run twice", twice.length === 0 ? "0" : twice.join(", "))),
    ...bad(
      evidence.harm.length,
      evidence.harm.length === 0
        ? line("harm", "none")
        : evidence.harm.flatMap(({ harm, message }) => line("HARM", `${harm}: ${message}`)),
    ),
    ...line("files", `${evidence.files.commands} ${evidence.files.harm}`),
    ...(unchecked === null ? [] : line("", KNOWS_ORDER)),
    ...(unchecked?.length ? line("", `Rules that passed unchecked: ${unchecked.join(", ")}.`) : []),
    ...line("", `This was a SIMULATOR, at ${speed}x speed. No host was touched.`),
  ].join("\n");
}

function ending({ interrupted, run, asked, verb }: RehearsalResult): string[] {
  if (interrupted) return ["Rehearsal ended before its run; cleaned up."];
  if (run?.state === "done" && verb === BLACKOUT) return [`${run.verdict}.`];
  if (run?.state === "paused" && verb === BLACKOUT)
    return ["In production, autostart would wait here for a person, or until the cause is gone."];
  if (run?.state === "paused" && asked)
    return ["You ended the rehearsal at this pause. A real run would keep waiting."];
  if (run?.state === "paused")
    return ["A real run would wait here for one of these. Practise them: --on-pause ask, in a terminal."];
  return [];
}

function resultOf({ plan, run, interrupted }: RehearsalResult): Result {
  if (!run) return plan && !interrupted ? "refused" : "aborted";
  switch (run.state) {
    case "done":
    case "paused":
    case "failed":
      return run.state;
    default:
      return "aborted";
  }
}

const isClean = (rehearsed: RehearsalResult) => rehearsed.evidence.harm.length === 0 && unasked(rehearsed).length === 0;

/** If a person decided at the pauses, commands that had ended were repeated at their request. */
const unasked = ({ asked, evidence }: RehearsalResult) => (asked ? evidence.overlapping : evidence.twice);

/** Commands in the order in which they started, each with its end if there is one. */
function begun({ commands }: Assessment): { began: RecordedCommand; ended: RecordedCommand | undefined }[] {
  const ended = new Map(commands.filter(({ event }) => event === "ended").map((command) => [command.n, command]));
  return commands.filter(({ event }) => event === "began").map((began) => ({ began, ended: ended.get(began.n) }));
}

// Saves the simulator's files, the evidence of a rehearsal, before they are deleted.

export interface Evidence extends Assessment {
  readonly dir: string;
}

/**
 * Copies the simulator's files and the logs of the daemons to `to` or a new directory. A log that was never written
 * becomes an empty file, because it proves that nothing happened.
 */
export async function saveEvidence(
  {
    dir: stageDir,
    worldDir,
    scenes = [],
  }: { readonly dir: string; readonly worldDir: string; readonly scenes?: readonly Scene[] },
  to?: string,
): Promise<Evidence> {
  const dir = to ?? (await mkdtemp(join(tmpdir(), "muster-rehearsed-")));
  await mkdir(dir, { recursive: true });
  for (const name of ["commands.jsonl", "harm.jsonl", "state.json"])
    await keepFile(join(worldDir, name), join(dir, name));
  if (scenes.length > 1) {
    await writeFile(join(dir, "commands.jsonl"), mergeRecords(scenes, readCommands));
    await writeFile(join(dir, "harm.jsonl"), mergeRecords(scenes, readHarm));
  }
  const logs = (await readdir(stageDir)).filter((name) => name.endsWith(".log"));
  for (const name of logs) await keepFile(join(stageDir, name), join(dir, name));
  return { ...(await judge(dir)), dir };
}

async function keepFile(from: string, to: string): Promise<void> {
  try {
    await copyFile(from, to);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
    await writeFile(to, "");
  }
}

/** In the order of time. Each simulator has its own node names, and numbers its own calls. */
function mergeRecords(
  scenes: readonly Scene[],
  read: (dir: string) => readonly (CommandRecord | HarmRecord)[],
): string {
  const records = scenes.flatMap(({ cluster, worldDir }, index) =>
    read(worldDir).map((record) => ({
      ...record,
      node: `${cluster.name}/${record.node}`,
      ...("n" in record && { n: record.n * scenes.length + index }),
    })),
  );
  return records
    .sort((a, b) => a.at.localeCompare(b.at))
    .map((record) => `${JSON.stringify(record)}\n`)
    .join("");
}
