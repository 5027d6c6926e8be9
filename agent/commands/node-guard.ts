/**
 * Admits whatever changes this host: nothing if the agent only observes, and never a node's commands beside its intrusive probes.
 * Nothing here waits, so a check and the claim that follows it are atomic.
 */
import { MusterError } from "../../shared/errors.ts";

export interface NodeName {
  readonly cluster: string;
  readonly node: string;
}

/** Stands for the node in a patch or a reboot. Nothing but a stop starts while one of those runs. */
const WHOLE_HOST: NodeName = { cluster: "", node: "" };

/** Stands for the node in a download, which keeps no other command from starting. */
const BESIDE_NODES: NodeName = { cluster: "", node: "download" };

export function findTarget(request: { readonly action: string; readonly node?: NodeName }): NodeName {
  if (request.node) return { cluster: request.node.cluster, node: request.node.node };
  return request.action === "download" ? BESIDE_NODES : WHOLE_HOST;
}

interface Activity {
  readonly commands: Set<string>;
  /** Why no command may start, by the id of the probe's job. */
  readonly probes: Map<string, string>;
  begun: number;
}

export const ONLY_OBSERVES = "this host's agent.yaml has observeOnly: true";

export class NodeGuard {
  readonly #nodes = new Map<string, Activity>();
  readonly #observesOnly: boolean;

  constructor(observesOnly = false) {
    this.#observesOnly = observesOnly;
  }

  /** Throws MusterError("observe-only"). */
  assertMayChange(what: string): void {
    if (this.#observesOnly) throw new MusterError("observe-only", `${what} is refused, because ${ONLY_OBSERVES}`);
  }

  /** Throws MusterError: observe-only, node-busy. A command does not wait: the observations behind it would be outdated. */
  assertUnblocked(node: NodeName, isOfStop: () => boolean = () => false): void {
    this.assertMayChange("the command");
    const [patch] = this.#of(WHOLE_HOST).commands;
    // A package may have started a server, and the power may be failing.
    if (patch !== undefined && !isOfStop())
      throw new MusterError("node-busy", `${patch} is still running on this host`);
    const [reason] = this.#of(node).probes.values();
    if (reason !== undefined) throw new MusterError("node-busy", reason);
  }

  beginCommand(node: NodeName, id: string): void {
    this.#of(node).commands.add(id);
    this.#of(node).begun += 1;
  }

  endCommand(node: NodeName, id: string): void {
    this.#of(node).commands.delete(id);
  }

  /** Whether a command runs for the node CLUSTER/NODE. */
  hasCommand(name: string): boolean {
    return (this.#nodes.get(name)?.commands.size ?? 0) > 0;
  }

  block(node: NodeName, id: string, reason: string): void {
    this.#of(node).probes.set(id, reason);
    this.#of(node).begun += 1;
  }

  unblock(node: NodeName, id: string): void {
    this.#of(node).probes.delete(id);
  }

  /** Returns a check that nothing has run on the node from now until it is called. */
  watchIdle(node: NodeName): () => boolean {
    const { commands, probes, begun } = this.#of(node);
    const wasIdle = commands.size === 0 && probes.size === 0;
    return () => wasIdle && this.#of(node).begun === begun;
  }

  #of({ cluster, node }: NodeName): Activity {
    const key = `${cluster}/${node}`;
    const activity = this.#nodes.get(key) ?? { commands: new Set(), probes: new Map(), begun: 0 };
    this.#nodes.set(key, activity);
    return activity;
  }
}

/** Runs one task at a time per key: requests for one command id are handled in the order they arrive. */
export class KeyedLock {
  readonly #last = new Map<string, Promise<unknown>>();

  run<T>(key: string, work: () => Promise<T>): Promise<T> {
    const turn = (this.#last.get(key) ?? Promise.resolve()).then(work, work);
    this.#last.set(key, turn);
    const done = () => {
      if (this.#last.get(key) === turn) this.#last.delete(key);
    };
    turn.then(done, done);
    return turn;
  }
}
