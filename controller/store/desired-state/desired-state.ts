/**
 * The one record of what should run: for each node whether its desired state is up or down, who set that, and which work has stopped it.
 * A stop and a start set the desired state. A roll, a restart, a drain, a patch and the UPS only stop a node for a while (`stoppedBy`).
 * Autostart, the UPS, drains and the status read it. Pure.
 */

import { memoizeLast } from "../../../shared/memoize-last.ts";
import { UPS_ACTOR } from "../ups-state.ts";

/** In place of a boot id: Muster itself has stopped the node, and owes it a start whether its host reboots or not. */
export const START_OWED = "";

export interface NodeIntent {
  /** `unknown` means that the node has stopped without a request, or a person has left it out. It becomes `up` once it is seen up. */
  readonly desired: "up" | "down" | "unknown";
  /** Who set the desired state. Empty if it was only observed. */
  readonly who: string;
  readonly sinceMs: number;
  /** The run or job that has taken the node down, or may at any moment; or the UPS. */
  readonly stoppedBy?: string;
  /** Only with autostart: the host's boot in which the node last ran, or was to be started. Without it, no reboot starts the node. */
  readonly ranIn?: DesiredNode;
}

export interface DesiredState extends Omit<BootRecord, "nodes"> {
  readonly nodes: Readonly<Record<string, NodeIntent>>;
  /** The last run that autostart has aborted, unless a job continues its work. */
  readonly interrupted?: string;
}

/** By cluster. */
export type DesiredStates = Map<string, DesiredState>;
export const NO_DESIRED_STATE: DesiredState = { nodes: {}, tried: null };
const NEVER_SEEN: NodeIntent = { desired: "unknown", who: "", sinceMs: 0 };

export const readIntent = ({ nodes }: DesiredState, node: string): NodeIntent =>
  (Object.hasOwn(nodes, node) && nodes[node]) || NEVER_SEEN;

/** Finds the run or job that has stopped the node for a while. The UPS does not count: its own rules say when a start may follow. */
export const findStoppingWork = ({ stoppedBy }: NodeIntent): string | undefined =>
  stoppedBy === UPS_ACTOR ? undefined : stoppedBy;

export const listStoppedBy = ({ nodes }: DesiredState, workId: string): string[] =>
  Object.keys(nodes).filter((node) => nodes[node]?.stoppedBy === workId);

/** Whether autostart would bring this cluster back. */
export const isWatched = memoizeLast(({ nodes }: DesiredState): boolean =>
  Object.values(nodes).some(({ ranIn }) => ranIn !== undefined),
);

/** The nodes that autostart may start: those whose desired state is up, and that no run or job has stopped. */
export const selectStartable = memoizeLast((record: DesiredState): BootRecord => {
  const nodes = Object.entries(record.nodes).flatMap(([name, intent]) =>
    intent.desired === "up" && intent.ranIn && findStoppingWork(intent) === undefined
      ? [[name, intent.ranIn] as const]
      : [],
  );
  return { ...record, nodes: Object.fromEntries(nodes) };
});

export function changeNodes(
  record: DesiredState,
  names: readonly string[],
  change: (intent: NodeIntent, node: string) => NodeIntent,
): DesiredState {
  if (names.length === 0) return record;
  const changed = names.map((name) => [name, change(readIntent(record, name), name)]);
  return { ...record, nodes: { ...record.nodes, ...Object.fromEntries(changed) } };
}

export const releaseNode = ({ stoppedBy: _, ...intent }: NodeIntent): NodeIntent => intent;

/** No node's desired state is known to be up any more. What a person has stopped stays stopped. */
export function forgetRunning(records: DesiredStates, cluster: string): void {
  const record = records.get(cluster);
  if (!record) return;
  const forget = ({ ranIn: _, ...intent }: NodeIntent): NodeIntent =>
    intent.desired === "up" ? { ...intent, desired: "unknown" } : intent;
  records.set(cluster, { ...changeNodes(record, Object.keys(record.nodes), forget), tried: null });
}

export const oweStart = (intent: NodeIntent, host: string): NodeIntent => ({
  ...releaseNode(intent),
  ranIn: { ...intent.ranIn, host, boot: START_OWED },
});

interface HostBoot {
  readonly host: string;
  readonly boot: string;
}

/** Autostart's tries to bring back one node. */
export interface Tries {
  /** The boot of the last try, and the number of tries in it. */
  readonly boot: string;
  readonly count: number;
  /** How many of those tries were starts of this node, and whether the last one was. The others ended before the node's turn. */
  readonly starts: number;
  readonly isStart: boolean;
  /** The number of boots in a row with such a start. */
  readonly boots: number;
  readonly atMs: number;
}

type Try = Extract<BootEvent, { type: "autostart-tried" }>;

export interface DesiredNode extends HostBoot {
  readonly tries?: Tries;
}

/** What autostart reads of the record of what should run. */
export interface BootRecord {
  /** The nodes that autostart may start. */
  readonly nodes: Readonly<Record<string, DesiredNode>>;
  readonly tried: Try | null;
  /** The record was begun anew after the journal lost the runs up to this number. */
  readonly lostRun?: number;
}

export type BootEventBody =
  /**
   * The nodes in `up` were seen up, those in `down` stay down from now on, and the tries of those in `stable` no longer count. `afterRun`
   * is the number of the newest run at that time.
   */
  | {
      readonly type: "nodes-seen";
      readonly up: Readonly<Record<string, HostBoot>>;
      readonly down: readonly string[];
      /**
       * The cluster may still count on the nodes in `down`: a required role had no running node, or one of those nodes has only left the
       * cluster file.
       */
      readonly isUnsettled?: true;
      readonly stable: readonly string[];
      readonly afterRun: number;
    }
  /** Without autostart: nodes that Muster had stopped were seen up. `afterRun`: the number of the newest run then. */
  | { readonly type: "nodes-serving"; readonly nodes: readonly string[]; readonly afterRun: number }
  /** Autostart is about to start a job. `boots` has the boot of each node that the job includes; `due` has those it must bring back. */
  | {
      readonly type: "autostart-tried";
      readonly boots: Readonly<Record<string, HostBoot>>;
      readonly due: readonly string[];
    }
  /** After a reboot, a paused job releases these nodes, which are owed a start. `hosts` maps each node to its host. */
  | { readonly type: "nodes-released"; readonly job: string; readonly hosts: Readonly<Record<string, string>> }
  /** Autostart was turned off, or the journal has lost the runs up to `lostRun`. */
  | { readonly type: "nodes-forgotten"; readonly lostRun?: number };

export type BootEvent = { readonly atMs: number; readonly ignorable: true } & BootEventBody;
