/**
 * A node's options as they hold on this host: checked against the agent's own definition and against what this host decides itself.
 */
import { againstHost, findSecretUse, hostOptions } from "../shared/definition/host-options.ts";
import {
  isNodeOption,
  type OptionValues,
  readOptionValues,
  resolveOptions,
  whole,
} from "../shared/definition/options.ts";
import type { Definition } from "../shared/definition/schema.ts";
import { MusterError } from "../shared/errors.ts";
import { memoizeLast } from "../shared/memoize-last.ts";
import { sameValue } from "../shared/state/same-value.ts";
import type { NodeRef } from "./node-ref.ts";

export interface HostOptions {
  /** By product. */
  readonly pinnedOptions: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  /** A simulated host has neither users nor secrets: its cluster file may choose all options that are not pinned. */
  readonly rehearsal?: object | undefined;
  /** Left out where no server is looked for. */
  readonly servers?: KnownServers | undefined;
}

export interface KnownServers {
  /** The options that follow from the node's servers, with their units. */
  findOptions(node: NodeRef, definition: Definition): OptionValues;
  /** Whether a server of the product has been seen in this unit. */
  hasSeen(node: NodeRef, definition: Definition, server: string): boolean;
  /** Why a probe or action with these templates must not run: another user's process has the server's port. Else null. */
  whyImpostor(node: NodeRef, definition: Definition, values: OptionValues, templates: object): string | null;
}

/** Throws MusterError("bad-parameter") with every problem. */
export function optionsHere(node: NodeRef, definition: Definition, here: HostOptions): OptionValues {
  const found = here.servers?.findOptions(node, definition);
  return resolveOnce(node, definition, here.pinnedOptions, here.rehearsal, here.servers, found);
}

/** Each probe needs them several times. What was found is another object after each search for servers. */
const resolveOnce = memoizeLast(
  (
    node: NodeRef,
    definition: Definition,
    pinnedOptions: HostOptions["pinnedOptions"],
    rehearsal: object | undefined,
    servers: KnownServers | undefined,
    found: OptionValues | undefined,
  ): OptionValues => resolveHere(node, definition, { pinnedOptions, rehearsal, servers }, found ?? {}),
);

function resolveHere(node: NodeRef, definition: Definition, here: HostOptions, ofServers: OptionValues): OptionValues {
  const pinned = readOptionValues(definition, here.pinnedOptions[node.product] ?? {});
  // What the cluster file states wins over what was found. An option that hosts decide may be stated as its default, or as it was found.
  const found = Object.fromEntries(
    Object.entries(ofServers).filter(([name, value]) => (node.options[name] ?? value) === value),
  );
  const host = here.rehearsal === undefined ? { ...hostOptions(definition, pinned), ...found, ...pinned } : pinned;
  // The controller sends a stated default only where it could be found. It yields to a pin, as other defaults do.
  const given = Object.entries(node.options).filter(
    ([name, value]) =>
      !(name in pinned && isNodeOption(definition, name) && sameValue(value, definition.options[name]?.default)),
  );
  const problems = againstHost(node.product, Object.fromEntries(given), host);
  const { port } = node.keys;
  if (!here.rehearsal && port !== null && port !== host.port && findSecretUse(definition, pinned).reads.has("port"))
    problems.push({
      option: "port",
      message: `a command would send its secret to port ${port}, which the cluster file chose for this node`,
      fix: `pin it on this host: pinnedOptions, ${node.product}, port in agent.yaml`,
    });
  for (const [server, { unit: option, unitsLike }] of Object.entries(
    here.rehearsal ? {} : (definition.servers ?? {}),
  )) {
    const unit = node.options[option];
    if (unitsLike === undefined || typeof unit !== "string" || option in pinned || whole(unitsLike).test(unit))
      continue;
    const isOwn = definition.servers?.[server]?.on?.some((role) => node.roles.includes(role)) ?? true;
    if (isOwn && !here.servers?.hasSeen(node, definition, server))
      problems.push({
        option,
        message: `option ${option} is ${JSON.stringify(unit)}, and this host has not seen ${definition.title} run in that unit`,
        fix: `start it once, or pin it on this host: pinnedOptions, ${node.product}, ${option} in agent.yaml`,
      });
  }
  const resolved = resolveOptions(definition, { ...node.options, ...host });
  if (resolved.ok && problems.length === 0) return resolved.values;
  const all = resolved.ok ? problems : [...problems, ...resolved.problems];
  throw new MusterError("bad-parameter", all.map(({ message, fix }) => `${message} (${fix})`).join("; "));
}

/** Those of a node's options that may differ from node to node and do not have their defaults, for the controller. Null if there are none. */
export function listOwnOptions(node: NodeRef, definition: Definition, here: HostOptions): OptionValues | null {
  const own = Object.entries(optionsHere(node, definition, here)).filter(
    ([name, value]) => isNodeOption(definition, name) && !sameValue(value, definition.options[name]?.default),
  );
  return own.length > 0 ? Object.fromEntries(own) : null;
}
