/**
 * Runs one procedure as a person would who does what Muster says: resumes it when it has paused, and gives up after some pauses.
 */
import { createInterface } from "node:readline";
import { setTimeout as after } from "node:timers/promises";
import { execa } from "execa";
import type { RunDocument } from "../../../controller/cli/output/run/shown-run.ts";
import type { Hosts } from "../hosts.ts";
import { muster } from "../install-muster.ts";
import type { Fault } from "../report/results.ts";
import type { Drilled } from "./drilled.ts";

const RUN_WITHIN_MS = 15 * 60_000;
/** The exit code of timeout(1). */
const TIMED_OUT = 124;
const MAX_PAUSES = 5;
const BEGIN_WITHIN_MS = 3 * 60_000;
const BETWEEN_TRIES_MS = 10_000;

/** Something that happens while a phase is under way. */
export interface Meanwhile {
  /** The phase's place in the plan. A short one may be over before it is struck: the next is under way then. */
  readonly index: number;
  act(): Promise<void>;
}

export interface Ended {
  readonly run: RunDocument;
  /** Why it was refused at first, or paused, each time. */
  readonly pauses: readonly string[];
}

export async function runProcedure(
  hosts: Hosts,
  { admin, cluster, followAdvice }: Drilled,
  line: string,
  meanwhile?: Meanwhile,
): Promise<Ended> {
  const [verb, ...flags] = line.split(" ");
  let acted: Promise<void> | null = null;
  const onPhase = (index: number) => {
    if (meanwhile && index >= meanwhile.index) acted ??= meanwhile.act();
  };
  const typed = [verb, cluster, "--yes", "--detach", ...flags].join(" ");
  const pauses = await begin(hosts, admin, cluster, typed);
  const refusals = pauses.length;
  for (;;) {
    await follow(hosts, admin, cluster, onPhase);
    await acted;
    const run = await currentRun(hosts, admin, cluster);
    if (!run) throw new Error(`muster ${line}: there is no run`);
    if (run.state === "paused") {
      pauses.push(`${run.pause?.rule}: ${run.pause?.reason}`);
      await followAdvice?.(hosts, run.pause?.reason ?? "");
      await muster(hosts, admin, answerTo(run, pauses.length - 1 - refusals));
    } else if (run.state !== "running" && run.state !== "aborting") return { run, pauses };
  }
}

/** Returns why it was refused at first: what the databases still do by themselves, such as electing a leader, is waited for. */
async function begin(hosts: Hosts, admin: string, cluster: string, typed: string): Promise<string[]> {
  const before = (await currentRun(hosts, admin, cluster))?.run;
  const refusals = new Set<string>();
  const deadline = performance.now() + BEGIN_WITHIN_MS;
  for (;;) {
    const { stderr } = await muster(hosts, admin, typed);
    const run = await currentRun(hosts, admin, cluster);
    if (run?.state !== "refused" && run?.run !== before) return [...refusals];
    if (run?.state !== "refused") throw new Error(`muster ${typed} did not begin: ${stderr}`);
    for (const { message, rule } of run.refused) refusals.add(`refused, ${rule}: ${message}`);
    if (performance.now() > deadline) return [...refusals];
    await after(BETWEEN_TRIES_MS);
  }
}

/** Until it ends or pauses. */
async function follow(hosts: Hosts, admin: string, cluster: string, onPhase: (index: number) => void): Promise<void> {
  const [file = "", ...args] = hosts.entering(admin);
  const options = { reject: false, stdin: "ignore", stderr: "ignore" } as const;
  // On the host: a signal from here would end only the program that enters it.
  const watching = execa(file, [...args, "timeout", `${RUN_WITHIN_MS / 1000}`, "muster", "watch", cluster], options);
  for await (const line of createInterface({ input: watching.stdout })) {
    const phase = /\bphase=(\d+)\//.exec(line);
    if (phase) onPhase(Number(phase[1]));
  }
  if ((await watching).exitCode !== TIMED_OUT) return;
  const { stdout } = await muster(hosts, admin, `why ${cluster}`);
  throw new Error(`${cluster}: no end within ${RUN_WITHIN_MS / 60_000} minutes\n${stdout}`);
}

/** The first offered choice that overrides nothing, then the next one; in the end it is given up. Roles that have moved are accepted. */
function answerTo({ run, pause }: RunDocument, earlier: number): string {
  const offered = (pause?.choices ?? []).map(({ command }) => command.replace(/^muster /, ""));
  const careful = offered.filter((command) =>
    /^(resume|retry) [^ ]+( [^- ]\S*| --override roles-changed)?$/.test(command),
  );
  return earlier < MAX_PAUSES && careful.length > 0 ? (careful[earlier % careful.length] ?? "") : `abort ${run}`;
}

/** The open run, or the last one; null if there was none. */
async function currentRun(hosts: Hosts, admin: string, cluster: string): Promise<RunDocument | null> {
  const { stdout } = await muster(hosts, admin, `explain ${cluster} -o json`);
  return stdout ? (JSON.parse(stdout) as RunDocument) : null;
}

/** The phase that was under way at that time: the first that ended later. */
export function phaseAt({ phases }: RunDocument, atMs: number): Fault["phase"] {
  const { name, action } = phases.find(({ endedMs }) => endedMs === 0 || endedMs > atMs) ??
    phases.at(-1) ?? { name: "", action: "" };
  return { name, action };
}
