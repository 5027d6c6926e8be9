/** The options that follow from a node's servers, and where they differ from what a cluster file or a pin says. Pure. */

import { isIP } from "node:net";
import { evaluate } from "../../shared/definition/conditions/expression.ts";
import { isEnabled } from "../../shared/definition/feature-flags.ts";
import { type OptionValues, readOptionValues, resolveOptions } from "../../shared/definition/options.ts";
import type { Definition } from "../../shared/definition/schema.ts";
import { placeholders } from "../../shared/definition/template.ts";
import { type FoundServer, formatListener, type Listener } from "../../shared/state/found-server.ts";
import { chooseAddress, type OwnedListener } from "./sockets.ts";

type Values = Readonly<Record<string, unknown>>;
/** A node's servers, by their names in the definition. */
export type NodeServers = Readonly<Record<string, FoundServer>>;

/** `stated`: by the cluster file or a pin. `earlier`: stays where a server does not show a value now, as while it is stopped. */
export function findOptions(
  definition: Definition,
  found: NodeServers,
  stated: Values,
  earlier: OptionValues,
  exists: (path: string) => boolean,
): OptionValues {
  const declared = Object.entries(definition.options);
  const defaults = Object.fromEntries(declared.map(([name, option]) => [name, option.default]));
  const values: Record<string, OptionValues[string]> = {};
  const take = (name: string, value: unknown): void => {
    const valid = [value, earlier[name]].map((one) => validate(definition, name, one)).find((one) => one !== undefined);
    if (valid !== undefined) values[name] = valid;
  };
  for (const [name, option] of declared) {
    if (option.found === undefined) continue;
    const result = evaluate(option.found, { found, option: { ...defaults, ...values, ...stated } });
    const value = result.known ? result.value : undefined;
    // Of several paths the first that exists.
    take(name, option.type === "path" && Array.isArray(value) ? value.find((path) => exists(String(path))) : value);
  }
  const listens = Object.values(found).flatMap((server) => server.listens);
  for (const [name, option] of declared)
    if (option.type === "address")
      take(name, chooseAddress(listens, Number(stated[option.port] ?? values[option.port] ?? defaults[option.port])));
  return values;
}

/** Undefined unless a cluster file could have this value too. */
function validate(definition: Definition, name: string, value: unknown): OptionValues[string] | undefined {
  const option = definition.options[name];
  if (!option || value === undefined || value === null) return undefined;
  const given = readOptionValues(definition, { [name]: typeof value === "bigint" ? Number(value) : value });
  const resolved = resolveOptions({ product: definition.product, options: { [name]: option } }, given);
  return resolved.ok ? resolved.values[name] : undefined;
}

/**
 * Why nothing may connect to an address that these templates read; null if it may. Any user can listen on the port of a server that is
 * down. `uids`: of the node's servers, empty if none was ever seen.
 */
export function findImpostor(
  { options }: Definition,
  values: OptionValues,
  templates: object,
  uids: readonly number[],
  listeners: readonly OwnedListener[],
): string | null {
  const foreign = uids.length === 0 ? [] : listeners.filter(({ uid }) => uid !== 0 && !uids.includes(uid));
  for (const [name, option] of Object.entries(options)) {
    if (option.type !== "address") continue;
    const own = String(values[name]);
    const other = foreign.find(
      ({ address, port }) => port === values[option.port] && (["0.0.0.0", "::", own].includes(address) || !isIP(own)),
    );
    if (other && placeholders(JSON.stringify(templates)).includes(name))
      return `a process of user ${other.uid} listens on ${formatListener(other)}, not the server: nothing is sent to it`;
  }
  return null;
}

export interface Comparison {
  readonly definition: Definition;
  readonly roles: readonly string[];
  /** By server. */
  readonly units: Readonly<Record<string, string>>;
  readonly found: NodeServers;
  readonly values: OptionValues;
  readonly file: Values;
  readonly pinned: Values;
  /** The running servers that no node has. */
  readonly unclaimed: readonly FoundServer[];
  /** A server that has just started does not have all its ports yet. */
  readonly isSettled: boolean;
}

export function describeDrift(comparison: Comparison): string[] {
  const { definition, units, found, unclaimed } = comparison;
  const titleOf = (server: string): string => definition.servers?.[server]?.title ?? definition.title;
  const elsewhere = Object.entries(units).flatMap(([name, unit]) => {
    const others = found[name]?.running ? [] : unclaimed.filter(({ server }) => server === name);
    const where = others.map((one) => one.unit).join(" and ");
    const option = definition.servers?.[name]?.unit;
    return where ? [`${titleOf(name)} runs in the unit ${where}, not in ${unit} (option ${option})`] : [];
  });
  const running = Object.values(found).filter((server) => server.running);
  if (running.length === 0) return elsewhere;
  const listens = running.flatMap((server) => server.listens);
  const unreachable = findUnreachable(comparison, listens);
  return [
    ...elsewhere,
    ...unreachable.values(),
    ...compareValues(comparison, listens, unreachable),
    ...running.flatMap(({ server, error }) =>
      error ? `the settings of ${titleOf(server)} could not be read: ${error}` : [],
    ),
  ];
}

const nameSource = ({ pinned }: Comparison, option: string): string =>
  option in pinned ? "agent.yaml" : "the cluster file";

/** By the option that is wrong: where the servers listen instead. */
function findUnreachable(comparison: Comparison, listens: readonly Listener[]): Map<string, string> {
  const { definition, found, values, file, pinned, isSettled } = comparison;
  const stated = { ...file, ...pinned };
  const listening = `${definition.title} listens on ${listens.map(formatListener).join(", ") || "no TCP port"}`;
  const unreachable = new Map<string, string>();
  for (const [name, option] of Object.entries(definition.options)) {
    if (option.type !== "address" || (option.server !== undefined && !found[option.server]?.running)) continue;
    if (option.on && !option.on.some((role) => comparison.roles.includes(role))) continue;
    if (isSwitchedOff(definition, name, stated)) continue;
    const port = Number(stated[option.port] ?? values[option.port] ?? definition.options[option.port]?.default);
    const there = listens.filter((one) => one.port === port).map(({ address }) => address);
    const source = (wrong: string): string =>
      `option ${wrong}${wrong in stated ? ` in ${nameSource(comparison, wrong)}` : ""}`;
    const hasOwnPort = isSettled || listens.some((one) => one.port === values[option.port]);
    // A pinned host name may stand for any of the addresses.
    const isElsewhere =
      isIP(String(stated[name])) > 0 && !there.some((one) => ["0.0.0.0", "::", stated[name]].includes(one));
    if (there.length === 0 && hasOwnPort)
      unreachable.set(option.port, `${listening}, not on port ${port} (${source(option.port)})`);
    else if (there.length > 0 && isElsewhere)
      unreachable.set(name, `${listening}, not on ${stated[name]} (${source(name)})`);
  }
  return unreachable;
}

/** Whether flag options switch off every probe and action that connects to this address. */
function isSwitchedOff(definition: Definition, address: string, stated: Values): boolean {
  const users = [...Object.values(definition.probes), ...Object.values(definition.actions)].filter((one) =>
    placeholders(JSON.stringify(one)).includes(address),
  );
  return users.length > 0 && users.every(({ when }) => !isEnabled(definition, when, stated));
}

function compareValues(
  comparison: Comparison,
  listens: readonly Listener[],
  reported: ReadonlyMap<string, string>,
): string[] {
  const { definition, values, file, pinned } = comparison;
  const stated = { ...file, ...pinned };
  return Object.entries(values).flatMap(([name, value]) => {
    const type = definition.options[name]?.type;
    // A server may listen on several ports. A host that pins another path or user has its reasons.
    const isAccepted =
      type === "port" ? listens.some(({ port }) => port === stated[name]) : type === "address" || name in pinned;
    if (!(name in stated) || reported.has(name) || isAccepted || String(value) === String(stated[name])) return [];
    return `${definition.title} has ${name} ${value}, and ${nameSource(comparison, name)} says ${stated[name]}`;
  });
}
