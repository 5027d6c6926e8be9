/**
 * Decides from new observations whether to power a host off or on now, and follows that command to its end. Only the controller that issued
 * a command sends it or switches the device; a later leader only watches.
 */

import { listOngoingWork } from "../../cluster/plan/hosts-down/host-power.ts";
import type { Refusal } from "../../cluster/plan/plan-types.ts";
import { outcomeOf } from "../../cluster/run/log/command-entry.ts";
import type { Ended } from "../../cluster/run/model/run-events.ts";
import {
  type CommandDelivery,
  type Outcome,
  sendCommand,
  TRY_AGAIN_MS,
} from "../../runtime/agents/command-delivery.ts";
import type { PowerDevices, PowerReading } from "../../runtime/agents/power-devices.ts";
import { awaitWithin } from "../../runtime/await-within.ts";
import { refuseUnreadClusters } from "../../runtime/planning/reboot-check.ts";
import { type HostCommand, isPower, type Job, nameAttempt, type PowerStep } from "../../store/jobs/job.ts";
import type { IssuedCommand, JobEventBody, Power } from "../../store/jobs/job-events.ts";
import { endPowerCommand, withdrawCommand } from "../../store/jobs/steps.ts";
import { type Attempt, refuse } from "../engine/begin-step.ts";
import type { JobContext } from "../engine/kind.ts";
import { placeBootHolds } from "../hosts/boot-holds.ts";
import { checkBootOrder, STILL_STARTING } from "../hosts/boot-order.ts";
import { describeAgent, type InspectedHost, refusePowerOff, whyCannotPowerOff } from "./inspect-power.ts";

/** How long a person's decision to cut the power is valid, and how long the device may then take. */
const HARD_OFF_MS = 120_000;
/** The time between readings of a power device. A fence agent is a Python program, and BMCs allow few sessions. */
const DEVICE_EVERY_MS = 3_000;
/** After this many checks in a row with a silent agent and no answer from a device, a host's power-off ends as unconfirmed. */
const SILENT_ROUNDS = 3;
/** How often a power-on is tried. BMCs drop requests, above all right after a power cut. */
const SWITCH_TRIES = 3;
/** How long a stop with a deadline waits for its holds, in real time. It is enough for an agent to write a file and reload systemd. */
const HURRIED_HOLD_MS = 2_000;

const UNKNOWN: Ended = { outcome: "unknown", reason: "no result was received" };
const WENT_OFF: Ended = { outcome: "unknown", reason: "the host was off before a result came, as is usual" };

/** Checks a power-off, and returns its refusals, or the event that issues it or ends the step. Throws run-open, in-order, not-leader. */
export async function attemptPowerOff(context: JobContext, job: Job, step: PowerStep): Promise<Attempt> {
  const { agents, clusters, jobRegistry, power, clock } = context;
  const { devices } = power;
  const { host } = step;
  const program = devices.programOf(host);
  const ageMs = clock.wall() - (step.hardOffAtMs ?? Number.NEGATIVE_INFINITY);
  const cut =
    program &&
    ageMs >= 0 &&
    ageMs < HARD_OFF_MS &&
    issueCommand(job, step, {
      action: "hard-off",
      argv: [program],
      boot: step.boot ?? "",
      withinMs: HARD_OFF_MS,
      hasDevice: true,
    });
  // The boot id is read before the probes, so the agent refuses the command if its host has rebooted since.
  const agent = (await describeAgent(agents, host)) ?? (await describeAgent(agents, host));
  if (!agent) {
    const device = await devices.call(host, "status");
    return (device.is !== "off" && cut) || concludeSilent(step, device);
  }
  if (step.leftOn) return conclude(step, "skipped", "on", `left on: ${step.leftOn}`);
  // The power may have been cut and be back.
  if (agent.boot !== step.boot)
    return conclude(step, "failed", "on", "left on: it has booted since the plan, so only a new stop powers it off");
  const command = agent.hostCommands.find(({ action }) => action === "power-off");
  if (!command || command.problem) return conclude(step, "failed", "on", `left on: ${whyCannotPowerOff(agent)}`);
  const isUnfinished = ({ verb, last, state, known }: PowerStep) =>
    verb === "power-off" && !last && state !== "skipped" && !known?.stopped && known?.power !== "off";
  const unfinished = step.last && job.steps.filter(isPower).find(isUnfinished);
  if (unfinished) return conclude(step, "failed", "on", `left on: Muster is still needed for ${unfinished.host}`);
  const refused = refuseUnreadClusters(clusters, job.options.overrides);
  if (refused.length > 0) return { refused };
  // Open commands are checked here too, because in a job with a deadline a failed search of the host refuses nothing.
  const [busy] = listOngoingWork({ host, unfinished: [], commands: agent.open.map(({ id }) => id) });
  if (busy) return refuseStep(busy.rule, `${busy.what} there`, "that command has ended");
  const here = clusters.listOn(host);
  const ofHolds = await holdForPowerOff(context, job, step);
  const running = await refusePowerOff(context, host, job.options);
  if (running.length + ofHolds.length > 0) return { refused: [...running, ...ofHolds] };
  for (const name of step.last ? clusters.known.keys() : here) jobRegistry.mustBeFree(name, { job: job.id });
  const { argv, withinMs } = command;
  return (
    cut ||
    issueCommand(job, step, {
      action: "power-off",
      argv,
      withinMs,
      boot: agent.boot,
      hasDevice: program !== null,
      ...(step.last && { last: true }),
    })
  );
}

/** Places the holds of a power-off. In a job with a deadline, a hold that fails or hangs refuses nothing. */
async function holdForPowerOff(context: JobContext, job: Job, step: PowerStep): Promise<readonly Refusal[]> {
  const placing = placeBootHolds(context, job, step);
  if (!step.holds || !job.deadline) return await placing;
  await awaitWithin(placing, HURRIED_HOLD_MS, context.realTime);
  return [];
}

function concludeSilent(step: PowerStep, device: PowerReading): Attempt {
  if (device.is === "off") return conclude(step, "done", "off", "already off, confirmed by its power device");
  const power = device.is === "on" ? "on" : "unconfirmed";
  if (step.leftOn) return conclude(step, "skipped", power, `not powered off: ${step.leftOn}`);
  return conclude(step, "failed", power, "its agent is silent, so its nodes cannot be checked");
}

export async function attemptPowerOn(context: JobContext, job: Job, step: PowerStep): Promise<Attempt> {
  const { agents, jobRegistry, power, clock } = context;
  const { host } = step;
  const agent = await describeAgent(agents, host);
  const last = jobRegistry.traceHost(host)?.switched;
  const boot = last?.action === "power-off" && clock.wall() < last.startedAtMs + last.withinMs ? last.boot : "";
  if (agent?.boot === boot)
    return refuseStep(STILL_STARTING, `it is still shutting down (${last?.id})`, "it has gone down");
  if (agent) return conclude(step, "done", "on", "on already: its agent answers");
  const repeated = job.steps.find(
    (one) =>
      (step.after.includes(one.index) || step.leaderHosts?.includes(one.host ?? "")) &&
      one.verb === "power-on" &&
      one.index < step.index &&
      (one.state === "ahead" || one.state === "open"),
  );
  if (repeated) return refuseStep(STILL_STARTING, `${repeated.host} is being powered on again`, "its agent answers");
  const isMissing = (name: string) => job.steps.filter(isPower).find((one) => one.host === name)?.known?.power !== "on";
  // Only a job with a deadline checks for a missing leader's host. In any other job, a person has decided to skip that host.
  const missing = job.options.withinMs === undefined ? undefined : step.leaderHosts?.find(isMissing);
  if (missing)
    return conclude(
      step,
      "failed",
      "unconfirmed",
      `not powered on: without ${missing}, an older copy could take the lead at boot`,
    );
  const ofBoot = await checkBootOrder(context, job, step);
  if (ofBoot.length > 0) return { refused: ofBoot };
  const program = power.devices.programOf(host);
  const device = await power.devices.call(host, "status");
  const isOff = device.is === "off";
  return issueCommand(job, step, {
    ...(isOff && program
      ? { action: "power-on", argv: [program] }
      : {
          action: "await-agent",
          argv: [],
          note: device.is === "unknown" ? device.reason : "its power device reports on",
        }),
    boot,
    withinMs: power.bootWithinMs,
  });
}

const refuseStep = (...refusal: Parameters<typeof refuse>): Attempt => ({ refused: [refuse(...refusal)] });

const conclude = (
  { index }: PowerStep,
  how: "done" | "failed" | "skipped",
  power: Power,
  verdict: string,
): Attempt => ({
  refused: [],
  event: { type: "power-checked", step: index, how, power, verdict },
});

function issueCommand(
  job: Job,
  step: PowerStep,
  command: Omit<IssuedCommand, "step" | "id" | "host" | "attempt">,
): Attempt {
  const { id, attempt } = nameAttempt(job, step, command.action);
  return {
    refused: [],
    event: { type: "host-command-issued", step: step.index, id, host: step.host, attempt, ...command },
  };
}

const pause = ({ clock, signal }: CommandDelivery, ms: number) => clock.sleep(ms, signal).catch(() => undefined);

/** Sends a shutdown or cuts the power, watches the host, and returns the event that ends the command. Null if the signal aborts. */
export async function followPowerOff(
  delivery: CommandDelivery,
  devices: PowerDevices,
  command: HostCommand,
  maySend: () => boolean,
): Promise<JobEventBody | null> {
  const { agents, host, signal } = delivery;
  const { action, boot } = command;
  const sent: { outcome?: Outcome | null; error?: unknown } = {};
  if (action === "power-off") {
    // The shutdown may end the agent before it answers, so the host is watched meanwhile.
    const sending = sendCommand(delivery, { node: {}, action, parameters: { boot } }, maySend).then(
      (outcome) => Object.assign(sent, { outcome }),
      (error: unknown) => Object.assign(sent, { error }),
    );
    await Promise.race([sending, pause(delivery, DEVICE_EVERY_MS)]);
  } else if (maySend()) {
    const device = await devices.call(host, "off", maySend);
    if (device.is === "unknown") return endPowerCommand(command, UNKNOWN, "failed", "unconfirmed", device.reason);
    sent.outcome = { ended: { outcome: "exited", code: 0 }, tail: [] };
  }
  for (let silent = 0; !signal.aborted; ) {
    const agent = await describeAgent(agents, host);
    const device = agent ? null : await devices.call(host, "status", () => !signal.aborted);
    if (sent.error) throw sent.error;
    silent = device?.is === "unknown" ? silent + 1 : 0;
    const end = evaluateShutdown(command, sent.outcome ?? null, { agent, device }, silent >= SILENT_ROUNDS);
    if (end) return end;
    await pause(delivery, agent ? TRY_AGAIN_MS : DEVICE_EVERY_MS);
  }
  return null;
}

/** Returns the event that ends a power-off, or null while the host may still go off. */
function evaluateShutdown(
  command: HostCommand,
  outcome: Outcome | null,
  { agent, device }: Pick<InspectedHost, "agent" | "device">,
  staysSilent: boolean,
): JobEventBody | null {
  const { ended, tail } = outcome ?? { ended: device?.is === "off" ? WENT_OFF : UNKNOWN, tail: [] };
  const end = (how: "done" | "failed", power: Power, verdict: string) => ({
    ...endPowerCommand(command, ended, how, power, verdict),
    tail,
  });
  if (device?.is === "off")
    return end("done", "off", `off${command.action === "hard-off" ? " by force" : ""}, confirmed by its power device`);
  if (agent && agent.boot !== command.boot) return end("failed", "on", "it has booted again, and stays on");
  if (
    ended.outcome === "void" ||
    ended.outcome === "refused" ||
    (agent && ended.outcome === "exited" && ended.code !== 0)
  )
    return end(
      "failed",
      agent ? "on" : "unconfirmed",
      [outcomeOf({ ended }), ...tail.slice(-1)].join(": ").slice(0, 300),
    );
  if (device?.is !== "unknown" || !staysSilent) return null;
  const told = outcome ? "was told to shut down" : "may not have got the command";
  return end("done", "unconfirmed", `unconfirmed: it ${told} and is silent, but ${device.reason}`);
}

/**
 * Delays the power-off of Muster's own host until the job ends, which aborts the signal. If the command's checks expire first, returns the
 * event that withdraws it.
 */
export async function deferCommand(
  delivery: CommandDelivery,
  command: HostCommand,
  maySend: () => boolean,
): Promise<JobEventBody | null> {
  while (maySend() && !delivery.signal.aborted) await pause(delivery, TRY_AGAIN_MS);
  return delivery.signal.aborted ? null : withdrawCommand(command);
}

/**
 * Switches a host on, waits for its agent, and returns the event that ends the command. Null if the signal aborts. `command.boot`, if set,
 * is the id of the boot that is shutting down.
 */
export async function followPowerOn(
  delivery: CommandDelivery,
  devices: PowerDevices,
  command: HostCommand,
  maySend: () => boolean,
): Promise<JobEventBody | null> {
  const { agents, host, signal, clock } = delivery;
  const again = (power: Power, verdict: string) =>
    ({ ...endPowerCommand(command, UNKNOWN, "failed", power, verdict), again: true }) as const;
  const switched = command.action === "power-on" && maySend() ? await devices.call(host, "on", maySend) : null;
  // The next attempt reads the device first.
  if (switched?.is === "unknown")
    return command.attempt % SWITCH_TRIES === 0
      ? endPowerCommand(command, UNKNOWN, "failed", "unconfirmed", switched.reason)
      : again("unconfirmed", switched.reason);
  let askAtMs = 0;
  while (!signal.aborted) {
    const agent = await describeAgent(agents, host);
    if (agent?.boot === command.boot) return again("on", "it is still shutting down");
    if (agent)
      return endPowerCommand(
        command,
        switched ? { outcome: "exited", code: 0 } : UNKNOWN,
        "done",
        "on",
        "on: its agent answers",
      );
    if (!switched && clock.now() >= askAtMs) {
      const device = await devices.call(host, "status", () => !signal.aborted);
      askAtMs = clock.now() + DEVICE_EVERY_MS;
      // A host that is seen off may be switched on by a new command.
      if (device.is === "off") return again("off", "off, confirmed by its power device");
    }
    await pause(delivery, TRY_AGAIN_MS);
  }
  return null;
}
