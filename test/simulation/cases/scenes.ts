/** Clusters of the modelled products for single cases, at their real speed. */

import type { Setup as OcientSetup } from "../../../controller/rehearsal/simulator/products/ocient/world/state.ts";
import type { Setup as SingleStoreSetup } from "../../../controller/rehearsal/simulator/products/singlestore/world/state.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { AtscaleHosts, product as atscale, FIVE, type Nodes } from "../products/atscale.ts";
import { type ProductWorld, writeCluster } from "../products/model.ts";
import { OcientHosts, ocient } from "../products/ocient.ts";
import { SingleStoreHosts, singlestore } from "../products/singlestore.ts";
import { Fleet } from "./fleet.ts";

export interface Case<H = unknown> {
  readonly fleet: Fleet;
  readonly hosts: H;
  /** Commands that change something, in the hosts' order: "NODE COMMAND", but for AtScale "stop q1". */
  readonly begun: () => string[];
  readonly harms: () => string[];
}
export type Scene = Case<AtscaleHosts>;
export type OcientScene = Case<OcientHosts>;
export type SingleStoreScene = Case<SingleStoreHosts>;

interface Options {
  /** The cluster file. */
  readonly text: string;
  readonly start?: "up" | "stopped";
  readonly faults?: readonly string[];
  readonly looksOnBeat?: boolean;
}

export interface SceneOptions extends Partial<Options> {
  readonly nodes?: Nodes;
  readonly leader?: string;
  readonly seed?: number;
  readonly balancer?: boolean;
  readonly definition?: Definition;
}

export function atscaleScene({
  nodes = FIVE,
  leader = "e1",
  start = "up",
  seed = 1,
  ...options
}: SceneOptions = {}): Scene {
  const { definition = atscale.definition, balancer = false, looksOnBeat } = options;
  const text = options.text ?? writeCluster("bi", "atscale", nodes, { balancer });
  const fleet = new Fleet(definition, text, (site) => new AtscaleHosts(site, { seed, leader, start }), looksOnBeat);
  const begun = () => fleet.hosts.begun.map(({ node, command }) => `${command.replace("atscale_", "")} ${node}`);
  return { ...buildCase(fleet, options.faults), begun };
}

export function ocientScene(options: Options & { readonly setup?: Partial<OcientSetup> }): OcientScene {
  const { text, start = "up", setup, faults, looksOnBeat } = options;
  return buildCase(new Fleet(ocient, text, (site) => new OcientHosts(site, { start, ...setup }), looksOnBeat), faults);
}

export function singlestoreScene(
  options: Options & { readonly attachDelaySeconds?: number; readonly setup?: Partial<SingleStoreSetup> },
): SingleStoreScene {
  const { text, start = "up", attachDelaySeconds = 120, faults, looksOnBeat } = options;
  const setup = { start, attachDelaySeconds, ...options.setup };
  return buildCase(new Fleet(singlestore, text, (site) => new SingleStoreHosts(site, setup), looksOnBeat), faults);
}

function buildCase<H extends ProductWorld & Pick<AtscaleHosts, "begun" | "fault">>(
  fleet: Fleet<H>,
  faults: readonly string[] = [],
): Case<H> {
  const { hosts } = fleet;
  for (const fault of faults) hosts.fault(fault);
  return {
    fleet,
    hosts,
    begun: () => hosts.begun.map(({ node, command }) => `${node} ${command}`),
    harms: () => hosts.harms.map(({ harm, message }) => `${harm}: ${message}`),
  };
}
