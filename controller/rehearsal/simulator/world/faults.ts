/**
 * Parses faults and finds the active ones: `NODE:FAULT` or `NODE:FAULT=NUMBER`; `*` is every node.
 */
import type { Fault } from "../model.ts";

/** `faults`: the known ones; names that end in "=" take a number. Null if the fault or the node is unknown. */
export function parseFault(
  faults: Readonly<Record<string, string>>,
  text: string,
  nodes: readonly string[],
): Fault | null {
  const match = /^([^:]+):([a-z0-9-]+)(?:=(\d{1,7}))?$/.exec(text);
  if (!match) return null;
  const [, node = "", name = "", value] = match;
  if (node !== "*" && !nodes.includes(node)) return null;
  if (!Object.hasOwn(faults, value === undefined ? name : `${name}=`)) return null;
  return { node, name, value: value === undefined ? null : Number(value) };
}

interface Faulty {
  readonly faults: readonly Fault[];
}

/** The active fault of that name on the node; the last one set wins. */
export function faultOf(world: Faulty, node: string, name: string): Fault | undefined {
  return world.faults.findLast((fault) => fault.name === name && (fault.node === node || fault.node === "*"));
}

export const hasFault = (world: Faulty, node: string, name: string) => faultOf(world, node, name) !== undefined;

/** Whether a fault of the whole cluster is active, no matter for which node it was set. */
export const clusterHasFault = (world: Faulty, name: string) => world.faults.some((fault) => fault.name === name);

/** The nodes that a fault names. */
export const nodesOf = ({ setup }: { readonly setup: { readonly nodes: object } }, { node }: Fault): string[] =>
  node === "*" ? Object.keys(setup.nodes) : [node];

/** Removes every fault of that node and name, with any number. */
export function removeFault(world: { faults: Fault[] }, { node, name }: Fault): void {
  world.faults = world.faults.filter((one) => one.name !== name || (node !== "*" && one.node !== node));
}

/** As `parseFault` reads it. */
export const faultText = ({ node, name, value }: Fault) => `${node}:${name}${value === null ? "" : `=${value}`}`;
