/** `muster rehearse`: runs a procedure on this machine, against simulated nodes of a real cluster file. */
import { InvalidArgumentError, Option } from "commander";
import { PROCEDURES } from "../../../shared/definition/procedures.ts";
import { nearest } from "../../../shared/document/nearest.ts";
import { HOOK_POINTS } from "../../../shared/tasks.ts";
import type { CliContext, MusterCommand, RunCommandLine } from "../context/cli-context.ts";
import { UsageError } from "../context/exit-codes.ts";
import { BLACKOUT, ON_PAUSE, type OnPause } from "../rehearsal/rehearsal-options.ts";
import { addPath, addPlanFlags, listed, type PlanFlags, planOptions } from "./plan-flags.ts";

interface Flags extends PlanFlags {
  readonly file?: readonly string[];
  readonly fault?: readonly string[];
  readonly clear?: readonly string[];
  readonly speed: number;
  readonly yes?: boolean;
  readonly onPause?: OnPause;
}

/** Shows a restart of several minutes in well under one. */
const SPEED = 20;
const VERBS: readonly string[] = [...PROCEDURES, "patch", "drain", "return", BLACKOUT];

export function addRehearse(program: MusterCommand, runCommandLine: RunCommandLine): void {
  const command = program
    .command("rehearse")
    .summary("try a run, or a whole site, on simulated nodes")
    .description(
      "Runs the real controller and one real agent per host against a simulator of your cluster file. No host is touched. Without a verb, the simulated site stays up until Ctrl-C.",
    )
    .argument("[verb]", `${VERBS.slice(0, -1).join(", ")} or ${VERBS.at(-1)}`)
    .option("-f, --file <file>", "a cluster file, or a folder of them; repeatable", addPath)
    .option(
      "--fault <node:fault>",
      "inject a fault, without -f into the running rehearsal; repeatable; --fault list shows them all",
      fault,
    )
    .option(
      "--clear <node:fault>",
      "clear a fault of the running rehearsal at --controller, or all; repeatable",
      listed,
    )
    .option("--speed <n>", "speed-up factor for simulated delays, heartbeats and timeouts", speed, SPEED)
    .option("-y, --yes", "do not ask (without a terminal there is no question)")
    .addOption(
      new Option("--on-pause <what>", "ask what to do, abort the run, or end; without a terminal: end").choices(
        ON_PAUSE,
      ),
    );
  addPlanFlags(command);
  command
    .examples([
      ["muster rehearse -f site/", "a site to practise on, from another terminal, the console or curl"],
      ["muster rehearse restart -f site/ --speed 50", "every cluster of a folder, fifty times as fast"],
      ["muster rehearse stop -f bi-prod.yaml --fault bi-03:stop-hangs", "with a fault: practise what to do"],
      ["muster rehearse --clear bi-03:stop-hangs", "repair it from another terminal"],
      ["muster rehearse return -f pg.yaml --hosts db-2", "drain a host, then return it"],
      ["muster rehearse blackout -f pg.yaml", "all hosts lose their power, and autostart brings them back"],
      ["muster rehearse -f bi-prod.yaml --fault list", "list the faults of its product"],
    ])
    .perform((context, verb: string | undefined, flags: Flags) => runRehearsal(context, verb, flags, runCommandLine));
}

async function runRehearsal(
  context: CliContext,
  verb: string | undefined,
  flags: Flags,
  runCommandLine: RunCommandLine,
): Promise<number> {
  const { file, fault: faults = [], speed, leader, yes, onPause } = flags;
  if (flags.clear) {
    if (verb !== undefined || file !== undefined || faults.length > 0)
      throw new UsageError(
        "--clear is for a rehearsal that is already running, and takes no verb, -f or --fault",
        "write only: muster rehearse --clear NODE:FAULT",
      );
    const { clearFaults } = await import("../rehearsal/clear-faults.ts");
    return await clearFaults(context, flags.clear);
  }
  if (verb === undefined && file === undefined && faults.length > 0 && !faults.includes("list"))
    return await (await import("../rehearsal/give-faults.ts")).giveFaults(context, faults);
  const { output } = context.settings;
  // Loaded on demand, because it brings a controller, agents and NATS.
  const { rehearse } = await import("../rehearsal/run-rehearsal.ts");
  const options = {
    faults,
    speed,
    output,
    leader: leader ?? null,
    yes: yes ?? false,
    onPause: onPause ?? null,
    flags,
    runCommandLine,
  } as const;
  if (faults.includes("list")) return rehearse({ ...options, verb: verb ?? "", files: file ?? [] });
  if (verb !== undefined) checkVerb(verb);
  if (file === undefined) throw new UsageError("rehearse which cluster?", "add -f FILE, the cluster file");
  if (verb === undefined) checkSiteFlags(flags);
  return rehearse({ ...options, verb: verb ?? "", files: file });
}

/** A script that has lost its verb must not wait for Ctrl-C. Tasks and site checks only name what is played. */
function checkSiteFlags({ yes, onPause, ...flags }: Flags): void {
  const { leader: _, siteChecks: __, overrides, without, nodes = [], set = {}, ...rest } = planOptions(flags);
  const others = Object.keys(rest).filter((name) => !HOOK_POINTS.some((hookPoint) => hookPoint === name));
  if (yes || onPause || [...others, ...overrides, ...without, ...nodes, ...Object.keys(set)].length > 0)
    throw new UsageError("these flags are for a run", "name a verb: muster rehearse restart -f FILE");
}

/** Suggests only verbs of a rehearsal: the hints of other commands name what changes real hosts. */
function checkVerb(text: string): void {
  if (VERBS.includes(text)) return;
  const near = /^power-?(cut|loss|failure|outage)$/.test(text) ? [BLACKOUT] : nearest(text, VERBS);
  const guess = near.length > 0 ? `did you mean ${near.join(" or ")}? The` : "the";
  throw new UsageError(`"${text}" cannot be rehearsed`, `${guess} verbs are: ${VERBS.join(", ")}`);
}

function fault(text: string, previous: readonly string[] = []): string[] {
  if (text !== "list" && !/^[^:]+:.+$/.test(text)) throw new InvalidArgumentError("write NODE:FAULT");
  return listed(text, previous);
}

function speed(text: string): number {
  const value = Number(text);
  if (!(value >= 1 && value <= 1000)) throw new InvalidArgumentError("write a number, 1 to 1000");
  return value;
}
