/** The unit probe: the state of a systemd unit, from D-Bus where it answers and otherwise from systemctl. */
import { existsSync } from "node:fs";
import { commandOf } from "../../../shared/definition/probe-kind.ts";
import type { ProbeOf } from "../../../shared/definition/schema/probe-schema.ts";
import type { ProbeAnswer } from "../probe-answer.ts";
import type { ProbeDependencies } from "../probe-dependencies.ts";
import { commandProbe, readWith } from "./command.ts";

/** Of the probe's deadline: how long a bus that hangs can delay systemctl. */
const BUS_SHARE = 0.1;

export async function unitProbe(
  probe: ProbeOf<"unit">,
  expand: (template: string) => string,
  key: string,
  dependencies: ProbeDependencies,
  signal: AbortSignal,
): Promise<ProbeAnswer> {
  const command = commandOf(probe);
  const stdout = await dependencies.showUnit?.(expand(probe.unit), probe.within * BUS_SHARE);
  if (stdout) {
    const raw = { exit: 0, stdout, stderr: "" };
    return { yields: readWith(command.format, raw), raw };
  }
  const [program = "", ...args] = command.run;
  // A simulated host may have a systemctl of its own.
  const standIn = `${dependencies.rehearsal?.sysroot ?? ""}${program}`;
  const run = [existsSync(standIn) ? standIn : program, ...args];
  return commandProbe({ ...command, run }, expand, key, dependencies, signal);
}
