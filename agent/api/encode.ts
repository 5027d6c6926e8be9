/**
 * Encodes commands for the wire (pure).
 */

import type { CommandInput as WireCommand } from "../../shared/wire/generated/muster/agent/v1/Command.ts";
import type { Command, Outcome } from "../commands/command-outcome.ts";

export function encodeCommand(command: Command): WireCommand {
  const { id, startedMs, endedMs, outputBytes, outputCapped } = command;
  return { id, startedMs, endedMs, outputBytes, outputCapped, ...encodeOutcome(command.is) };
}

function encodeOutcome(is: Outcome): Partial<WireCommand> {
  switch (is.outcome) {
    case "running":
      return { outcome: "RUNNING" };
    case "exited":
      return { outcome: "EXITED", exitCode: is.exitCode, reason: is.reason ?? "" };
    case "signalled":
      return { outcome: "SIGNALLED", signal: is.signal };
    case "refused":
      return { outcome: "REFUSED", code: is.code, reason: is.reason };
    case "void":
      return { outcome: "VOID" };
    case "interrupted":
      return { outcome: "INTERRUPTED", reason: is.reason };
    case "unknown":
      return { outcome: "UNKNOWN", code: is.code ?? "", reason: is.reason };
  }
}
