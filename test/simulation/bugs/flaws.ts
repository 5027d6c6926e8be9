/**
 * The places for deliberate bugs: wrappers around the injected dependencies of agents and controllers. `sound` changes nothing.
 */

import type { Fence } from "../../../agent/commands/fence.ts";
import type { Ledger } from "../../../agent/commands/ledger/ledger.ts";
import type { Journal } from "../../../controller/journal/journal-api.ts";
import type { Lease } from "../../../controller/journal/leadership/lease.ts";
import type { Agents } from "../../../controller/runtime/agents/agents.ts";
import type { RunExecutorDependencies } from "../../../controller/runtime/execution/run-executor.ts";
import type { Orchestrator } from "../../../controller/server/orchestrator.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import type { Observation } from "../../../shared/state/observation.ts";

export interface AgentFlaws {
  readonly ledger: (ledger: Ledger) => Ledger;
  readonly fence: (fence: Fence) => Fence;
  /** Its heartbeats do not tell the commands of its tasks. */
  readonly hidesTasks?: true;
}

/** What a controller's bug may know about its controller. */
interface Innards {
  readonly wall: () => number;
  /** Sends a command like a run executor. */
  readonly orders: (id: string, node: string, action: string) => Promise<unknown>;
}

export interface ControllerFlaws {
  readonly journal: (journal: Journal, innards: Innards) => Journal;
  readonly agents: (agents: Agents) => Agents;
  readonly lease: (lease: Lease) => Lease;
  /** What operators call. */
  readonly office: (orchestrator: Orchestrator) => Orchestrator;
  readonly think: RunExecutorDependencies["decider"];
  /** An observation as the controller receives it. */
  readonly observation: (
    observation: Observation,
    retained: boolean,
    innards: Innards,
  ) => { observation: Observation; retained: boolean };
}

export interface Flaws {
  readonly agent: AgentFlaws;
  /** For one process lifetime, because some bugs have a state. */
  readonly controller: () => ControllerFlaws;
  /** For a host's disk: false if it loses data that it reported as saved. */
  readonly honestDisks: boolean;
  /** For the UPS: false if controllers log out as soon as the shutdown is forced. */
  readonly keepsLogin?: boolean;
  /** For reboots: false if every takeover folds the whole journal. */
  readonly hasSnapshots?: boolean;
  /** Changes what the command line prints. */
  readonly screen?: (text: string, office: Orchestrator) => string;
  /** Changes the definition of the main cluster. */
  readonly definition?: (sound: Definition) => Definition;
}

const same = <T>(value: T): T => value;

const soundAgent: AgentFlaws = { ledger: same, fence: same };
export const soundController: ControllerFlaws = {
  ...{ journal: same, agents: same, lease: same, office: same, think: undefined },
  observation: (observation, retained) => ({ observation, retained }),
};
export const sound: Flaws = { agent: soundAgent, controller: () => soundController, honestDisks: true };
