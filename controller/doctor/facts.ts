/** What `muster doctor` has seen, before any of it is evaluated. */

import type { BootSetup } from "../../shared/definition/boot-setup.ts";
import type { BootFinding } from "../../shared/state/boot-needs.ts";
import { describeError } from "../../shared/text.ts";
import type { DependentNodes } from "../../shared/wire/generated/muster/agent/v1/DependentNodes.ts";
import type { AttentionInput } from "../../shared/wire/generated/muster/controller/v1/Attention.ts";
import type { Redundancy } from "../../shared/wire/generated/muster/controller/v1/Redundancy.ts";
import type { Ups } from "../../shared/wire/generated/muster/controller/v1/Ups.ts";
import type { Reading } from "../cluster/observations/observation-reader.ts";
import type { PlannedNode } from "../cluster/plan/plan-types.ts";
import type { HostFacts } from "../runtime/agents/agents.ts";

/** `error` is text of other programs: it may contain anything. */
export type Attempt<T> = { readonly ok: true; readonly value: T } | { readonly ok: false; readonly error: string };

export async function attempt<T>(work: () => T | Promise<T>): Promise<Attempt<T>> {
  try {
    return { ok: true, value: await work() };
  } catch (error) {
    return { ok: false, error: describeError(error) };
  }
}

export interface Facts extends InstallationFacts {
  /** Milliseconds since 1970. */
  readonly atMs: number;
  /** The build that collected them. */
  readonly version: string;
  readonly controller: ControllerFact;
  /** Null if no controller could ask the agents. */
  readonly fleet: FleetFacts | null;
  readonly redundancy?: Redundancy | undefined;
  readonly ups?: Ups | undefined;
  /** Those of the status, muted ones too. */
  readonly problems?: readonly AttentionInput[];
}

export interface ControllerFact {
  readonly name: string;
  readonly state: "leading" | "not-leading" | "starting" | "unreachable" | "too-old";
  /** What hinders it; empty if nothing. */
  readonly problem: string;
}

/** What can be seen on a host without any daemon. */
export interface InstallationFacts {
  readonly invalidFiles: readonly { readonly name: string; readonly error: string }[];
  readonly nats: readonly NatsFact[];
  readonly disks: readonly DiskFact[];
  readonly certificates: readonly CertificateFact[];
}

export interface NatsFact {
  /** HOST:PORT, without a login. */
  readonly server: string;
  /** `journal` is null with an agent's certificate, which may not ask for it. */
  readonly answer: Attempt<{ readonly version: string; readonly journal: Attempt<JournalFact> | null }>;
}

export interface JournalFact {
  /** Of all streams, on one server. */
  readonly storedBytes: number;
  /** Null where neither the server nor its configuration file says it. */
  readonly limitBytes: number | null;
  readonly offlineReplicas: readonly string[];
  /** The configuration file on this host sets an interval between syncs. */
  readonly delaysSync: boolean;
}

export interface DiskFact {
  readonly host: string;
  readonly disks: Attempt<HostFacts["disks"]>;
}

export interface CertificateFact {
  readonly owner: string;
  readonly valid: Attempt<{ readonly fromMs: number; readonly untilMs: number }>;
}

export interface FleetFacts {
  readonly natsIsLocal: boolean;
  readonly hosts: readonly HostFact[];
  readonly clusters: readonly ClusterFact[];
}

export interface HostFact {
  readonly host: string;
  readonly removed: boolean;
  readonly observesOnly?: boolean;
  /** From the agent to the controller, over NATS. `unknown`: the controller has no NATS itself. */
  readonly reports: "yes" | "no" | "never" | "unknown";
  /** From the controller to the agent, over gRPC. */
  readonly call: Attempt<{ readonly runner: string }>;
  /** Empty if it was never heard. */
  readonly version: string;
  /** What hinders the agent; empty if nothing. */
  readonly problem: string;
  readonly system: Attempt<HostFacts>;
  /** Only of a host that answers and has several nodes: those that systemd stops along with another. */
  readonly dependents?: DependentNodes;
  /** Null where calls need no certificate, as in a rehearsal. */
  readonly certificateUntilMs: number | null;
}

export interface ClusterFact {
  readonly name: string;
  readonly product: string;
  readonly digest: string;
  /** `stopped`: its last run was a stop, and was done. */
  readonly run: "open" | "stopped" | "other";
  readonly autostart: boolean;
  /** What is right for its product, given the units that its agents reported. */
  readonly boot: BootSetup;
  /** Where its file differs from the product, and what could not be compared. */
  readonly layout?: { readonly differences: readonly string[]; readonly unchecked: readonly string[] };
  readonly nodes: readonly NodeFact[];
}

export interface NodeFact {
  readonly name: string;
  readonly host: string;
  readonly state: PlannedNode["isNow"];
  /** Null if its agent could not be asked. `reading` is null for an intrusive probe. */
  readonly probes:
    | readonly { readonly probe: string; readonly reading: Reading | null; readonly isOptional?: boolean }[]
    | null;
  /** Where its host differs from the cluster file or a pin. */
  readonly drift?: readonly string[];
  /** The checks of its next start. `says` is empty where one passes. `inapplicable`: it cannot run in the node's present state. */
  readonly checks?: readonly {
    readonly name: string;
    readonly holds: "yes" | "no" | "unknown" | "inapplicable";
    readonly says: string;
  }[];
  /** What the next boot would not bring back. */
  readonly boot?: readonly BootFinding[];
  /** Whether its agent has the definition, and may run the commands of its roles. */
  readonly rollCall: { readonly holds: "yes" | "no" | "hopeless" | "unknown"; readonly evidence: readonly string[] };
}
