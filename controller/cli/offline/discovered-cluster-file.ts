/**
 * Formats discovered hosts as a cluster file. Pure. Every probed host appears in it: as a node, or as a comment that
 * says why not.
 */
import { stringify } from "yaml";
import type { DiscoveredHost as Host } from "../../../shared/wire/generated/muster/controller/v1/DiscoveredHost.ts";

export interface Heading {
  readonly cluster: string;
  readonly product: string;
  readonly options: Readonly<Record<string, unknown>>;
}

export function clusterFileOf({ cluster, product, options }: Heading, hosts: readonly Host[]): string {
  const nodes = hosts.filter(({ roles }) => roles.length > 0);
  const others = hosts.filter(({ roles }) => roles.length === 0);
  const unclear = hosts.flatMap(({ host, unknown }) => (unknown.length > 0 ? [host] : []));
  return [
    "# Written by `muster discover` from what the agents saw. Compare it with what you know, then: muster apply -f THIS",
    ...(unclear.length > 0 ? comments("", `INCOMPLETE: see below what is missing of ${unclear.join(", ")}`) : []),
    `cluster: ${scalar(cluster)}`,
    `product: ${scalar(product)}`,
    ...(nodes.length > 0 ? ["nodes:"] : ["nodes: {}"]),
    ...nodes.flatMap(nodeLines),
    ...(Object.keys(options).length > 0 ? [`options: ${flow(options)}`] : []),
    ...(others.length > 0 ? ["# Not in this file:"] : []),
    ...others.flatMap(({ host, says }) => comments("", `${host}: ${says.join("; ")}`)),
    "",
  ].join("\n");
}

function nodeLines({ host, roles, member, says }: Host): string[] {
  const node = member === "" ? { roles } : { roles, member };
  return [...says.flatMap((text) => comments("  ", text)), `  ${scalar(host)}: ${flow(node)}`];
}

const comments = (indent: string, text: string) => text.split(/[\r\n]+/).map((line) => `${indent}# ${line}`);
const scalar = (text: string) => stringify(text).trimEnd();
const flow = (value: object) => stringify(value, { collectionStyle: "flow", lineWidth: 0 }).trimEnd();
