/**
 * `muster rehearse`: runs a command unchanged against a real controller, real agents and a simulated cluster on this
 * machine.
 */
import { parse, stringify } from "yaml";
import { type Clock, systemClock } from "../../../shared/clock.ts";
import { MusterError } from "../../../shared/errors.ts";
import { createLogger } from "../../../shared/log.ts";
import { HOOK_POINTS, hasTasks } from "../../../shared/tasks.ts";
import { readVerb } from "../../../shared/verbs.ts";
import { needsApproval } from "../../cluster/approvals/second-person.ts";
import { validateTaskOptions } from "../../cluster/plan/tasks/requested-tasks.ts";
import { DEADLINE_FLOOR_MS } from "../../cluster/run/base/deadlines.ts";
import { killAgentsOfDeadHosts } from "../../rehearsal/blackout.ts";
import { runByHand } from "../../rehearsal/run-by-hand.ts";
import type { StagedCluster } from "../../rehearsal/scenes.ts";
import { uncheckedRules } from "../../rehearsal/simulator/any-product/rehearsed-definition.ts";
import { hasOwnSimulator } from "../../rehearsal/simulators.ts";
import { playSiteChecks, SITE_FAULT } from "../../rehearsal/site-checks.ts";
import { type Stage, setStage } from "../../rehearsal/stage.ts";
import { readFaults, recordFaults } from "../../rehearsal/staged-faults.ts";
import { type FleetSession, openSession } from "../client/session.ts";
import { change } from "../commands/change.ts";
import { drainHost } from "../commands/drain-host.ts";
import { planOptions, procedureNamed } from "../commands/plan-flags.ts";
import { EXIT, UsageError } from "../context/exit-codes.ts";
import { onInterrupt } from "../context/interrupt.ts";
import { processTerminal, type Terminal } from "../context/terminal.ts";
import { loadSite } from "../offline/site-files.ts";
import { wrap } from "../output/text/wrap.ts";
import { listAssumptions } from "./assumptions.ts";
import { PRACTICE_TASK } from "./exercises.ts";
import { listFaults } from "./faults.ts";
import { followBlackout } from "./follow-blackout.ts";
import { practise, practiseRefusal } from "./interactive-pauses.ts";
import { playAttendant } from "./play-attendant.ts";
import { prepareSite, type RehearsedCluster, type Site } from "./prepare-site.ts";
import { type Progress, recordSession } from "./recording-session.ts";
import { BLACKOUT, type OnPause, type RehearseOptions } from "./rehearsal-options.ts";
import {
  documentOf,
  exitOf,
  KNOWS_ORDER,
  type RehearsalResult,
  renderResult,
  saveEvidence,
} from "./rehearsal-result.ts";
import { serveSite } from "./serve-site.ts";

/** Makes the simulated time of a rehearsal reproducible. */
const SEED = 1;
/** `--fault list` lists the known faults. */
const LIST = "list";
/** A host must be drained before it can return. In a blackout nobody types anything, and without a verb a person does. */
const STEPS: Readonly<Record<string, readonly string[]>> = { return: ["drain", "return"], [BLACKOUT]: [], "": [] };

const stopsFirst = (verb: string, site: Site): boolean => verb === "start" && site.length > 1;

/** Returns the exit code. Throws InputError and UsageError before anything starts. */
export async function rehearse(
  options: RehearseOptions,
  terminal: Terminal = processTerminal(process.argv.includes("--no-color")),
): Promise<number> {
  if (options.faults.includes(LIST)) {
    const products = loadSite(options.files, terminal.err).map(({ cluster }) => cluster.product);
    return await listFaults(terminal, options.output, products);
  }
  const onPause = whatAPauseDoes(options, terminal);
  const cast = await prepareSite(options, terminal);
  terminal.err(announcement(options, cast));
  let { flags } = options;
  if (stopsFirst(options.verb, cast))
    terminal.err("The rehearsal stops the site first, so that Muster knows who led last.");
  for (const one of cast)
    for (const assumption of listAssumptions(
      { verb: stopsFirst(options.verb, cast) ? "restart" : options.verb, file: one.file, flags },
      one,
    )) {
      terminal.err(wrap(assumption.says, terminal.style().width).join("\n"));
      flags = { ...flags, ...assumption.flags };
    }
  const stopping = stopOnSignals();
  try {
    const rehearsed = await perform({ ...options, onPause, flags }, cast, terminal, stopping.signal);
    if (options.verb === "") {
      terminal.err(renderResult({ ...rehearsed, interrupted: false, asked: true }, terminal.style()));
      return EXIT.done;
    }
    if (options.output === "json") terminal.out(JSON.stringify(documentOf(rehearsed), null, 2));
    else terminal.out(renderResult(rehearsed, terminal.style()));
    return exitOf(rehearsed);
  } catch (error) {
    if (!stopping.signal.aborted) throw error;
    terminal.err("Rehearsal cancelled during setup; cleaned up.");
    return EXIT.detached;
  } finally {
    stopping.forget();
  }
}

/** Throws UsageError if nobody can be asked. */
function whatAPauseDoes({ onPause, output, yes }: RehearseOptions, terminal: Terminal): OnPause {
  const mayAsk = terminal.interactive && terminal.redraws && output !== "json";
  if (onPause === "ask" && !mayAsk)
    throw new UsageError("--on-pause ask needs a terminal, and no -o json", "leave it out, or write --on-pause end");
  return onPause ?? (mayAsk && !yes ? "ask" : "end");
}

function announcement({ speed, flags }: RehearseOptions, site: Site): string {
  const hosts = new Set(
    site.flatMap(({ cluster }) => [...cluster.nodes, ...(cluster.proxies ?? [])]).map(({ host }) => host),
  ).size;
  const titles = [...new Set(site.map(({ definition }) => definition.title))].join(", ");
  const time = speed === 1 ? "Time is not compressed" : `Time is compressed: ${speed} simulated seconds pass in 1 s`;
  return [
    `SIMULATOR. No host is touched: the real controller and ${hosts} real ${hosts === 1 ? "agent" : "agents"} run here`,
    `against a simulated ${titles}. ${time} (--speed ${speed}). Starting ...`,
    ...(speed === 1
      ? []
      : [
          "The plan shows the timeouts of production. In the run they are",
          `divided by ${speed}, but last at least ${DEADLINE_FLOOR_MS / 1000} s. Soaks and the database count in simulated time.`,
          "All of it slows down while this machine is busy.",
        ]),
    ...(site.every(({ cluster }) => hasOwnSimulator(cluster.product)) ? [] : [KNOWS_ORDER]),
    ...(hasTasks(flags)
      ? [
          "Tasks are simulated: they change nothing, except that --by-task restarts the simulated processes.",
          "A rehearsal accepts any name for a task. `muster tasks` lists the names that your hosts have.",
        ]
      : []),
    ...(flags.manual
      ? ["Do not type the commands below on a real host. The rehearsal types them on the simulated ones."]
      : []),
  ].join("\n");
}

function stageCluster({ verb }: RehearseOptions, rehearsed: RehearsedCluster): StagedCluster {
  const { text } = rehearsed;
  const isBlackout = verb === BLACKOUT;
  return {
    ...rehearsed,
    start: verb === "start" ? "stopped" : "up",
    simulator: {},
    // Its faults begin while the power is off.
    ...(isBlackout && { faults: [], text: stringify({ ...parse(text), autostart: true }) }),
  };
}

async function perform(
  options: RehearseOptions,
  site: Site,
  terminal: Terminal,
  signal: AbortSignal,
): Promise<RehearsalResult> {
  const { verb, speed, faults, flags } = options;
  const asked = planOptions(flags);
  validateTaskOptions(readVerb(verb || "restart"), asked);
  const checks = [...(asked.siteChecks ?? []), ...site.flatMap(({ cluster }) => cluster.rollout?.checks ?? [])];
  const failsChecks = faults.some((fault) => fault.endsWith(`:${SITE_FAULT}`));
  if (failsChecks && checks.length === 0)
    throw new UsageError("no site check is asked that could fail", "add --site-checks NAME");
  const played =
    failsChecks || (verb === "" && checks.length > 0) ? await playSiteChecks(checks, () => stage.dir) : null;
  const staged = stopsFirst(verb, site) ? { ...options, verb: "restart" } : options;
  const stage: Stage = await setStage({
    ...stageCluster(staged, site[0]),
    beside: site.slice(1).map((one) => stageCluster(staged, one)),
    definitions: new Map(site.flatMap(({ definitions }) => [...definitions])),
    tasks: listPlayedTasks(options),
    settings: { checks: played?.checks },
    poweredOff: staged.verb === "start" && flags.powerOn === true,
    speed,
    isPaced: speed > 1,
    seed: SEED,
    log: createLogger("warn", { service: "muster-rehearsal" }),
    signal,
  });
  try {
    for (const scene of stage.scenes)
      recordFaults({ ...scene, dir: stage.dir }, scene.cluster, scene.faults, played !== null);
    return await runOnStage(options, site, stage, terminal, signal);
  } finally {
    await stage[Symbol.asyncDispose]();
    played?.close();
  }
}

const listPlayedTasks = ({ verb, flags }: RehearseOptions): string[] => [
  ...new Set([
    ...(verb === "" ? [PRACTICE_TASK, "upgrade"] : []),
    ...HOOK_POINTS.flatMap((hookPoint) => flags[hookPoint] || []),
  ]),
];

async function runOnStage(
  options: RehearseOptions,
  site: Site,
  stage: Stage,
  terminal: Terminal,
  signal: AbortSignal,
): Promise<RehearsalResult> {
  const { verb, output, speed, yes, faults, onPause, flags: asked, runCommandLine } = options;
  const [{ cluster, definition }] = site;
  const names = site.map((one) => one.cluster.name);
  const session = openSession(stage.address, undefined);
  const attendant = playAttendant(terminal, session, onPause === "ask", (command) =>
    runByHand(stage, { cluster, definition }, command, signal),
  );
  const seen = recordSession({ terminal, output, session, signal, attendant });
  const steps = stopsFirst(verb, site) ? ["stop", verb] : (STEPS[verb] ?? [verb]);
  let returned: Progress | null = null;
  // Nobody else knows of this rehearsal, so nobody could approve it.
  const withoutApproval = steps.some((step) => site.some((one) => needsApproval(one.cluster, readVerb(step))));
  try {
    for (const name of names) await untilLeading(session, name, systemClock, signal);
    if (withoutApproval)
      terminal.err(`In production a second person must approve this ${verb}; the rehearsal skips that.`);
    for (const scene of stage.scenes) await killAgentsOfDeadHosts(stage, scene.cluster, scene.faults);
    if (verb !== "") terminal.err(describeSteering(stage, faults));
    else
      await serveSite(
        { ...seen.shell, terminal },
        { site, stage, session: await seen.shell.fleet(), tasks: listPlayedTasks(options), signal },
      );
    const flags = {
      ...asked,
      inWindow: false,
      reason: "rehearsal",
      ticket: "",
      onPause: onPause === "abort" ? "abort" : "ask",
      withoutApproval,
    } as const;
    // Nothing real is at risk: without a terminal there is no confirmation.
    const confirmed = { ...flags, yes: yes || !terminal.interactive };
    const practice =
      onPause === "ask"
        ? { shell: seen.shell, cluster: cluster.name, stageDir: stage.dir, shown: seen.run, signal, runCommandLine }
        : null;
    const runStep = (step: string) =>
      step === "drain" || step === "return"
        ? drainHost(seen.shell, step, asked.hosts?.[0] ?? "", confirmed)
        : change(
            seen.shell,
            step === "patch" ? step : procedureNamed(step),
            names,
            step === verb ? confirmed : { ...confirmed, powerOn: false, powerOff: asked.powerOn === true },
          );
    const practiseStep = async (step: string): Promise<void> => {
      await runStep(step);
      if (!practice) return;
      // Without a fault there is nothing to repair, and a refusal ends the rehearsal.
      if (faults.length === 0 || !seen.plan()?.refused.length) await practise(practice);
      else if (await practiseRefusal(practice, step)) await practiseStep(step);
    };
    if (verb === BLACKOUT) returned = await followBlackout({ seen, stage, cluster, faults, signal, practice });
    for (const step of steps) {
      await practiseStep(step);
      if (seen.run()?.state !== "done") break;
    }
  } catch (error) {
    if (!signal.aborted) throw error;
  } finally {
    session.close();
  }
  const generic = site.filter((one) => !hasOwnSimulator(one.cluster.product));
  const evidence = await saveEvidence(stage);
  return {
    verb,
    speed,
    unchecked: generic.length === 0 ? null : [...new Set(generic.flatMap((one) => uncheckedRules(one.definition)))],
    plan: seen.plan(),
    run: returned ?? seen.run(),
    evidence,
    cleared: readFaults(stage.dir).cleared,
    interrupted: signal.aborted,
    asked: onPause === "ask",
  };
}

function describeSteering({ address }: Stage, faults: readonly string[]): string {
  const steer = `From another terminal: export MUSTER_CONTROLLER=${address}; then muster status, why, pause, resume, console ...\n`;
  return faults.length === 0 ? steer : `${steer}To clear the faults from there: muster rehearse --clear all\n`;
}

// Waits until a new controller leads and knows its clusters, because it serves before that.

/** Usually takes a second or two, but much longer on a loaded machine. */
const LEADS_WITHIN_MS = 60_000;
const ASK_EVERY_MS = 100;

/** Throws the last MusterError if the controller never leads, or the signal's reason. */
export async function untilLeading(
  session: FleetSession,
  cluster: string,
  clock: Clock,
  signal: AbortSignal,
): Promise<void> {
  const until = clock.now() + LEADS_WITHIN_MS;
  for (;;) {
    const failure = await whyNot(session, cluster);
    if (!failure) return;
    if (clock.now() > until) throw failure;
    await clock.sleep(ASK_EVERY_MS, signal);
  }
}

async function whyNot(session: FleetSession, cluster: string): Promise<MusterError | null> {
  try {
    const { clusters } = await session.call("ListClusters", {});
    if (clusters.some((known) => known.name === cluster)) return null;
    return new MusterError("controller-away", `the controller has not loaded ${cluster}`);
  } catch (error) {
    if (error instanceof MusterError) return error;
    throw error;
  }
}

// Ctrl-C, SIGTERM and a closed terminal end the whole rehearsal instead of detaching.

interface StopSignal {
  readonly signal: AbortSignal;
  /** Restores the previous signal handling. */
  forget(): void;
}

export function stopOnSignals(): StopSignal {
  const stop = new AbortController();
  const forget = onInterrupt((name) => stop.abort(new Error(`ended by ${name}`)), ["SIGINT", "SIGTERM", "SIGHUP"]);
  return { signal: stop.signal, forget };
}
