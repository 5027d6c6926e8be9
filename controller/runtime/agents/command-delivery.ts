/**
 * Delivers one journalled command to its agent: sends it until the agent answers, then follows it to its end. Resending
 * is safe because the agent starts an id at most once. An unknown outcome is asked for until it is known.
 */
import { type Clock, trySleep } from "../../../shared/clock.ts";
import { isErrorCode, type MusterError } from "../../../shared/errors.ts";
import { LIMITS } from "../../../shared/limits.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import { withoutSecrets } from "../../../shared/parsers/without-secrets.ts";
import { trace } from "../../../shared/trace.ts";
import type { Ended } from "../../cluster/run/model/run-events.ts";
import type { Agents, CommandRequest, WireCommand } from "./agents.ts";

/** Interval between two attempts to reach an agent, in real time. */
export const TRY_AGAIN_MS = 500;
/** How many lines of a command's output are kept for the screen and the journal. */
const TAIL_LINES = 20;
const TAIL_BYTES = 16 * 1024;

export interface Outcome {
  readonly ended: Ended;
  readonly tail: readonly string[];
  /** The end of the output as it was printed. Only set if the delivery has `keepsOutput`, and never stored. */
  readonly output?: string;
  /** With `keepsOutput`: `output` lacks a part of what the command has printed. */
  readonly isOutputCut?: boolean;
  /**
   * The id of the boot in which the agent recorded the command. It may be an earlier boot if the journal has lost the command and issued it
   * again.
   */
  readonly boot?: string;
}

export interface CommandDelivery {
  readonly agents: Agents;
  readonly host: string;
  readonly id: string;
  readonly signal: AbortSignal;
  /** Real time, even in a rehearsal: paces the attempts to reach an agent. */
  readonly clock: Clock;
  /** Called with the reason when the agent cannot be reached, and with null when it can again. */
  readonly onUnavailable: (reason: string | null) => void;
  readonly keepsOutput?: boolean;
}

/**
 * Sends a command until the agent answers, and returns its outcome; null if the signal aborted first. Only asks for the outcome, instead of
 * sending again, once `mayIssue` turns false (a pause) or the host has left `boot`, in which the command was decided.
 */
export async function sendCommand(
  delivery: CommandDelivery,
  { node, action, parameters }: Omit<CommandRequest, "id">,
  mayIssue: () => boolean,
  boot?: string,
): Promise<Outcome | null> {
  for (let isRepeated = false; !delivery.signal.aborted; isRepeated = true) {
    try {
      const hasRebooted =
        isRepeated && boot !== undefined && (await delivery.agents.describe(delivery.host)).boot !== boot;
      if (hasRebooted || !mayIssue()) return await resolveCommand(delivery);
      trace({ at: "command-sent", id: delivery.id });
      const command = await delivery.agents.execute(delivery.host, { id: delivery.id, node, action, parameters });
      trace({ at: "command-taken", id: delivery.id });
      delivery.onUnavailable(null);
      return await follow(delivery, command);
    } catch (error) {
      const refusal = error as MusterError;
      if (refusal.code !== "agent-away") return await refused(delivery, refusal);
      delivery.onUnavailable(refusal.message);
      await awaitRetry(delivery);
    }
  }
  return null;
}

/** Asks the agent for a command's outcome; null if the signal aborts. The agent voids an id that it does not know, and never starts it. */
export async function resolveCommand(delivery: CommandDelivery): Promise<Outcome | null> {
  while (!delivery.signal.aborted) {
    try {
      const [command] = await delivery.agents.resolveCommands(delivery.host, [delivery.id]);
      delivery.onUnavailable(null);
      if (command) return await follow(delivery, command);
    } catch (error) {
      mustStillLead(error as MusterError);
      delivery.onUnavailable((error as MusterError).message);
    }
    await awaitRetry(delivery);
  }
  return null;
}

/** Finds the outcome after the agent has refused the call. Only its ledger knows whether an earlier delivery started the command. */
async function refused(delivery: CommandDelivery, refusal: MusterError): Promise<Outcome | null> {
  mustStillLead(refusal);
  const resolved = await resolveCommand(delivery);
  // An agent that was suspended refuses for a while: without a pause each refusal would journal the next attempt at once.
  if (refusal.code === "too-late") await awaitRetry(delivery);
  // "too-late": the command never ran, so the run decides again from fresh observations.
  if (resolved?.ended.outcome !== "void" || refusal.code === "too-late") return resolved;
  return {
    ended: { outcome: "refused", code: refusal.code, reason: `${refusal.message}. ${refusal.remedy}` },
    tail: [],
  };
}

/** Throws the refusal if the agent follows another controller: then this one must stop. */
function mustStillLead(refusal: MusterError): void {
  if (refusal.code === "stale-epoch" || refusal.code === "other-journal") throw refusal;
}

async function follow(delivery: CommandDelivery, first: WireCommand): Promise<Outcome | null> {
  const known = endedOf(first);
  if (known && first.outputBytes === 0) return toOutcome(first, known, "");
  let command = first;
  let offset = 0;
  let receivedBytes = 0;
  let tail = "";
  const keptBytes = delivery.keepsOutput ? LIMITS.outputBytes : TAIL_BYTES;
  const conclude = (ended: Ended): Outcome => ({
    ...toOutcome(command, ended, tail.slice(-TAIL_BYTES)),
    ...(delivery.keepsOutput && {
      output: tail,
      isOutputCut: receivedBytes < command.outputBytes || receivedBytes > keptBytes,
    }),
  });
  while (!delivery.signal.aborted) {
    try {
      // The command is watched even if it has already ended, because the journal needs its output.
      for await (const update of delivery.agents.watch(delivery.host, delivery.id, offset, delivery.signal)) {
        delivery.onUnavailable(null);
        receivedBytes += update.output.length;
        offset = Math.max(offset, update.offset + update.output.length);
        tail = (tail + update.output.toString("utf8")).slice(-keptBytes);
        if (update.command) command = update.command;
      }
      const ended = endedOf(command);
      if (ended) return conclude(ended);
    } catch (error) {
      const ended = endedOf(command);
      if (ended) return conclude(ended);
      mustStillLead(error as MusterError);
      delivery.onUnavailable((error as MusterError).message);
    }
    await awaitRetry(delivery);
  }
  return null;
}

const toOutcome = ({ boot }: WireCommand, ended: Ended, output: string): Outcome => ({
  ended,
  tail: lastLines(output),
  ...(boot && { boot }),
});

/** Converts the outcome that an agent reports for a command. Null while the command runs. */
export function endedOf(command: WireCommand): Ended | null {
  switch (command.outcome) {
    case "RUNNING":
    case "OUTCOME_UNSPECIFIED":
      return null;
    case "EXITED":
      return { outcome: "exited", code: command.exitCode };
    case "SIGNALLED":
      return { outcome: "signalled", signal: command.signal };
    case "REFUSED":
      return {
        outcome: "refused",
        code: isErrorCode(command.code) ? command.code : "internal",
        reason: command.reason,
      };
    case "VOID":
      return { outcome: "void" };
    case "INTERRUPTED":
      return { outcome: "interrupted", reason: command.reason };
    case "UNKNOWN":
      return { outcome: "unknown", reason: command.reason };
    default:
      return {
        outcome: "unknown",
        reason: `the agent is newer and says ${String(command.outcome)}: ${command.reason}`,
      };
  }
}

/**
 * Returns the last lines of an output, without secrets, because the journal keeps them. A first line that was cut is left out: the name of
 * a secret may stand in the lost part.
 */
function lastLines(text: string): string[] {
  const whole = text.length < TAIL_BYTES ? text : text.slice(text.indexOf("\n") + 1);
  const lines = withoutSecrets(sanitize(whole)).split("\n");
  if (lines.at(-1) === "") lines.pop();
  return lines.slice(-TAIL_LINES);
}

export const awaitRetry = ({ clock, signal }: CommandDelivery) => trySleep(clock, TRY_AGAIN_MS, signal);
