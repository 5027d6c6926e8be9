/**
 * A node's options as they hold on this host: checked against the agent's own definition and against what this host decides itself.
 */
import { againstHost, findSecretUse, hostOptions } from "../shared/definition/host-options.ts";
import { type OptionValues, readOptionValues, resolveOptions } from "../shared/definition/options.ts";
import type { Definition } from "../shared/definition/schema.ts";
import { MusterError } from "../shared/errors.ts";
import type { NodeRef } from "./node-ref.ts";

export interface HostOptions {
  /** By product. */
  readonly pinnedOptions: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  /** A simulated host has neither users nor secrets: its cluster file may choose all options that are not pinned. */
  readonly rehearsal?: object | undefined;
}

/** Throws MusterError("bad-parameter") with every problem. */
export function optionsHere(node: NodeRef, definition: Definition, here: HostOptions): OptionValues {
  const pinned = readOptionValues(definition, here.pinnedOptions[node.product] ?? {});
  const host = here.rehearsal === undefined ? hostOptions(definition, pinned) : pinned;
  const problems = againstHost(node.product, node.options, host);
  const { port } = node.keys;
  if (!here.rehearsal && port !== null && port !== host.port && findSecretUse(definition, pinned).reads.has("port"))
    problems.push({
      option: "port",
      message: `a command would send its secret to port ${port}, which the cluster file chose for this node`,
      fix: `pin it on this host: pinnedOptions, ${node.product}, port in agent.yaml`,
    });
  const resolved = resolveOptions(definition, { ...node.options, ...host });
  if (resolved.ok && problems.length === 0) return resolved.values;
  const all = resolved.ok ? problems : [...problems, ...resolved.problems];
  throw new MusterError("bad-parameter", all.map(({ message, fix }) => `${message} (${fix})`).join("; "));
}
