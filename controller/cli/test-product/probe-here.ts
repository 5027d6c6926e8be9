/** Has the agent's own code run all probes of a node on this machine, once: in a process that ends with this one. */
import { execa } from "execa";
import { MusterError } from "../../../shared/errors.ts";
import type { RawOutput, Yield } from "../../../shared/state/observation.ts";
import { neededProgram } from "../../rehearsal/programs.ts";
import type { Subject } from "./subject.ts";

export interface Probed {
  readonly yields: Yield;
  readonly raw?: RawOutput;
  readonly tookMs: number;
}

/** By probe. Resolves early, with what there is, if the signal aborts. */
export async function probeHere(
  { cluster, definition, node }: Subject,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, Probed>> {
  const { id, port, member, roles } = node;
  const asked = { cluster: cluster.name, node: node.name, roles, options: cluster.options, keys: { id, port, member } };
  const argv = [neededProgram("agent/main.ts"), "probe", definition.file, JSON.stringify(asked)];
  const child = execa(process.execPath, argv, { buffer: { stdout: false }, reject: false, cleanup: false });
  const stop = () => child.stdin.end();
  signal.addEventListener("abort", stop, { once: true });
  const probed = new Map<string, Probed>();
  for await (const line of child) {
    const { probe, ...answer } = JSON.parse(line) as Probed & { probe: string };
    probed.set(probe, answer);
  }
  const { failed, stderr } = await child;
  signal.removeEventListener("abort", stop);
  if (failed && !signal.aborted) throw new MusterError("internal", `the probes did not run: ${stderr.trim()}`);
  return probed;
}
