/**
 * The complete state of a simulated cluster of any product. Times are simulated milliseconds since the world began.
 */

import type { DefinitionFile } from "../../../../../shared/definition/schema.ts";
import { faultText } from "../../world/faults.ts";
import type { Scene as AnyScene } from "../../world/scene.ts";
import { type AnySetup, type AnyWorld, beginState } from "../../world/state.ts";
import { goalsAtFirst } from "./goals.ts";

export interface Setup extends Omit<AnySetup, "epochMs"> {
  /** `member`: its name in listings. */
  readonly nodes: Readonly<Record<string, { readonly roles: readonly string[]; readonly member: string }>>;
  readonly definition: DefinitionFile;
  readonly boundNodes: Readonly<Record<string, string>>;
  readonly procedure?: string | undefined;
  readonly leftOut: readonly string[];
  /** The first node of a restart gets a turn of its own, to which the order of the stop does not apply. */
  readonly hasCanary?: boolean | undefined;
}

export interface World extends AnyWorld<Due> {
  readonly setup: Setup;
  readonly hosts: Record<string, Host>;
  /** By binding: who holds it, or held it last. */
  readonly bound: Record<string, string>;
}

export interface Host {
  /** Goals of actions that hold now. */
  reached: string[];
  /** The action whose goal is not reached yet. */
  doing: string | null;
  /** Its last action did not start the cluster from its own copy. */
  isJoining?: boolean;
  /** Its last command, if that has failed. */
  failed?: string | undefined;
  /** Commands that have begun here. */
  commands: number;
  /** How often its server has come up. */
  starts?: number;
  /** Its server was last started while it had the fault `renamed`. */
  wasStartedRenamed?: boolean;
  /** Its copy holds the cluster's writes up to this one. */
  writes: number;
}

export type Due =
  | { readonly kind: "end"; readonly call: string; readonly exit: number }
  | { readonly kind: "reaches"; readonly node: string; readonly action: string }
  | { readonly kind: "takes-over"; readonly node: string }
  | { readonly kind: "crashes"; readonly node: string }
  | { readonly kind: "elects" };

export type Scene = AnyScene<World>;

export function beginWorld(setup: Setup): World {
  const reached = goalsAtFirst(setup.definition, setup.start);
  const hosts = Object.keys(setup.nodes).map((node) => {
    const writes = setup.start === "up" || Object.values(setup.boundNodes).includes(node) ? 2 : 1;
    return [node, { reached: [...reached], doing: null, commands: 0, writes }];
  });
  return { ...beginState(), setup, hosts: Object.fromEntries(hosts), bound: { ...setup.boundNodes } };
}

/** For state.json. */
export const summarize = ({ setup, nowMs, faults, hosts, bound }: World) => ({
  cluster: setup.cluster,
  simMs: Math.round(nowMs),
  faults: faults.map(faultText),
  bound,
  nodes: hosts,
});
