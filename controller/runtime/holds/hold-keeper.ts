/**
 * Makes the hosts agree with the record of holds: it records each hold that an agent reports, puts back one that is missing, and lifts one
 * that has ended. No other code of the controller asks an agent to place or lift a hold.
 */

import { isBootHold } from "../../../shared/boot-holds.ts";
import type { Clock } from "../../../shared/clock.ts";
import { nodeNamed } from "../../../shared/cluster/cluster.ts";
import { startsOutsideUnits } from "../../../shared/definition/boot-setup.ts";
import { goalOf } from "../../../shared/definition/goals.ts";
import { LIMITS } from "../../../shared/limits.ts";
import type { Logger } from "../../../shared/log.ts";
import { readNodeCommand } from "../../../shared/node-command.ts";
import type { NodeInput } from "../../../shared/wire/generated/muster/agent/v1/Node.ts";
import { agentPresence } from "../../cluster/observations/agent-presence.ts";
import { type Hold, type HoldChanges, renameHold } from "../../cluster/plan/unfinished/holds.ts";
import type { Run } from "../../cluster/run/model/run.ts";
import { listMissingHolds } from "../../cluster/run/tasks/shared-holds.ts";
import type { HoldFault } from "../../health/hold-problems.ts";
import type { EventStore } from "../../store/event-store.ts";
import { clusterRecordLog } from "../../store/projection.ts";
import type { Agents, CommandRequest } from "../agents/agents.ts";
import { nodeMessage } from "../agents/node-message.ts";
import {
  evaluateHold,
  type FoundHold,
  type HeldNode,
  type HoldSources,
  type HoldVerdict,
  isOfRival,
  isRunning,
  listHoldingHosts,
  listHoldsOn,
  listUnheldRivals,
} from "./evaluate-holds.ts";

/** The pause between two requests for one hold doubles up to the longest. Some hosts can hold no unit, and each attempt is logged. */
const FIRST_PAUSE_MS = 2_000;
const LONGEST_PAUSE_MS = 60_000;
/** Agents choose the ids, so their number and length on record are limited. */
const MAX_PER_HOST = 4 * LIMITS.nodesPerHost;
const HOLD_ID = /^(?=.{1,200}$)[\w.-]+(\/[\w.-]+){4}$/;

interface HoldKeeperDependencies extends HoldSources {
  readonly store: EventStore;
  readonly agents: Agents;
  readonly clock: Clock;
  readonly log: Logger;
  readonly mayIssue: () => boolean;
  readonly announce: () => void;
}

interface HoldRequest {
  readonly id: string;
  readonly host: string;
  readonly node: NodeInput;
}

type EvaluatedHold = FoundHold & { readonly verdict: HoldVerdict };

export class HoldKeeper {
  readonly #dependencies: HoldKeeperDependencies;
  /** By host: the last call about its holds, until it has ended. The next call waits for it, so that they arrive in order. */
  readonly #calls = new Map<string, Promise<void>>();
  /** The last request for each hold that no heartbeat shows yet, and the pause before the next. */
  #attempts = new Map<string, { readonly atMs: number; readonly pauseMs: number }>();
  /** The ended holds whose agents have been told that the nodes run, so that they activate the units that a boot skipped. */
  #activated = new Set<string>();

  constructor(dependencies: HoldKeeperDependencies) {
    this.#dependencies = dependencies;
  }

  /**
   * Evaluates all holds, has agents place or lift them, and records the changes. Resolves when the record is written; the calls to agents
   * go on. `lastRun` is a run that has just ended. Never rejects.
   */
  async review(lastRun?: Run): Promise<void> {
    const sources = this.#dependencies;
    if (!sources.mayIssue()) return;
    try {
      const evaluated = this.#listAll().map((found) => ({ ...found, verdict: evaluateHold(sources, found, lastRun) }));
      const ended = evaluated.flatMap(({ hold, verdict }) =>
        verdict === "ended" ? nameKey(hold.node.host, hold.id) : [],
      );
      this.#activated = new Set(ended.filter((key) => this.#activated.has(key)));
      const unwanted = evaluated.filter(
        (one) => (one.verdict !== "wanted" && one.isReported) || this.#awaitsActivation(one),
      );
      for (const [host, holds] of groupByHost(unwanted))
        if (this.#mayCall(host) && !this.#calls.has(host)) void this.#tryLift(host, holds);
      this.#requestDue([...evaluated.flatMap((one) => this.#findLost(one)), ...this.#listNewRequests()]);
      for (const [cluster, holds] of Map.groupBy(evaluated, ({ hold }) => readNodeCommand(hold.id).cluster))
        await this.#record(cluster, this.#compare(cluster, holds));
    } catch (err) {
      sources.log.warn({ err }, "cannot record the holds on units; trying again");
    }
  }

  /** Resolves when the calls that are under way have ended. */
  awaitCalls = (): Promise<unknown> => Promise.all(this.#calls.values());

  /** Has an agent place a hold. Rejects if the agent has not placed it. */
  async place({ id, host, node }: HoldRequest): Promise<void> {
    const { store, agents } = this.#dependencies;
    const gone = store.state.holds.get(host)?.filter((hold) => hold.id === id && hold.isEnded) ?? [];
    if (gone.length > 0) await this.#record(readNodeCommand(id).cluster, { gone });
    await this.#call(host, () => agents.holdUnits(host, id, node));
  }

  /**
   * Lifts the holds in the way of a node's command; call it before the command is sent. An agent lifts only the holds that bear the name of
   * the node that it starts. So this lifts the holds under an earlier name, and those of other nodes that a task may start. Returns null if
   * there is nothing to wait for.
   */
  prepareCommand(host: string, { id, parameters }: CommandRequest): Promise<unknown> | null {
    const sources = this.#dependencies;
    const { cluster, node, action } = readNodeCommand(id);
    const definition = sources.clusters.known.get(cluster)?.definition;
    // No hold is in the way of a stop, which may have a deadline.
    if (definition && definition.actions[action]?.goal === goalOf(definition, "stop")) return null;
    const found = parameters?.hold === "no" ? this.#listAll() : listHoldsOn(sources, host);
    // Unrecorded holds are recorded now, because after the command no heartbeat may show them any more.
    if (found.some(({ isRecorded }) => !isRecorded)) void this.review();
    const inTheWay = found
      .filter((one) => one.cluster === cluster && one.hold.id !== renameHold(one.hold.id, cluster, node))
      .map((one) => ({ ...one, verdict: evaluateHold(sources, one) }))
      .filter(({ verdict, isReported }) => verdict !== "wanted" && isReported);
    if (inTheWay.length === 0) return this.#calls.get(host) ?? null;
    const lifting = [...groupByHost(inTheWay)].map(([other, holds]) =>
      other === host ? this.#lift(host, holds) : this.#tryLift(other, holds),
    );
    return Promise.all([this.#calls.get(host), ...lifting]);
  }

  /** The holds of a cluster that have not ended, also on hosts that are off. */
  list = (cluster: string): FoundHold[] =>
    this.#listAll().filter((found) => found.cluster === cluster && !found.hold.isEnded);

  /** The names of a cluster's nodes whose holds are in force. Reads only that cluster's hosts, since the status asks for every cluster. */
  listHeldNodes(cluster: string): string[] {
    const nodes = this.#dependencies.clusters.known.get(cluster)?.cluster.nodes ?? [];
    return [...new Set(nodes.map(({ host }) => host))]
      .flatMap((host) => listHoldsOn(this.#dependencies, host))
      .filter((found) => found.cluster === cluster && found.isInForce && !found.hold.isEnded)
      .flatMap(({ owner }) => owner?.node.name ?? []);
  }

  /** Whether the host's last heartbeat shows a hold that keeps a boot from starting the node. */
  isHeldAtBoot = (cluster: string, { name, host }: { readonly name: string; readonly host: string }): boolean =>
    listHoldsOn(this.#dependencies, host).some(
      ({ hold, owner, isInForce }) =>
        isInForce &&
        !hold.isEnded &&
        isBootHold(hold.id) &&
        owner?.known.cluster.name === cluster &&
        owner.node.name === name,
    );

  listFaults(): HoldFault[] {
    const sources = this.#dependencies;
    return this.#listAll().flatMap((found): HoldFault[] => {
      const { hold, cluster, owner, isInForce } = found;
      const { host, name } = hold.node;
      const isLost = !isInForce && this.#isPresent(host);
      if ((owner && !isLost) || evaluateHold(sources, found) !== "wanted") return [];
      // A rival leader that has left the cluster file is already named in the problem about two leaders.
      const isSaid = !owner && isOfRival(hold) && sources.clusters.known.has(cluster);
      if (isSaid || (owner && isRunning(sources, owner))) return [];
      return [{ id: hold.id, cluster, host, node: owner?.node.name ?? name, isStray: !owner, isLost }];
    });
  }

  /** Ends these holds at a person's request. Resolves to the hosts that have not lifted theirs yet, and will when their agents answer. */
  async end(
    cluster: string,
    holds: readonly FoundHold[],
    by: { run: string; who: string; reason: string },
  ): Promise<string[]> {
    if (holds.length === 0) return [];
    const { store, clock, announce } = this.#dependencies;
    const nodes = [...new Set(holds.map(({ hold, owner }) => (owner ?? hold).node.name))];
    const ended = holds.map(({ hold }) => hold);
    await store.write(clusterRecordLog(cluster), {
      type: "holds-lifted",
      atMs: clock.wall(),
      ignorable: true,
      nodes,
      ended,
      ...by,
    });
    announce();
    const lifting = [...groupByHost(holds)].map(async ([host, own]) =>
      this.#mayCall(host) && (await this.#tryLift(host, own)) ? [] : [host],
    );
    return (await Promise.all(lifting)).flat();
  }

  #listAll = (): FoundHold[] =>
    listHoldingHosts(this.#dependencies).flatMap((host) => listHoldsOn(this.#dependencies, host));

  #compare(cluster: string, holds: readonly EvaluatedHold[]): HoldChanges {
    const { files, removed, holds: record } = this.#dependencies.store.state;
    const select = (isChanged: (one: EvaluatedHold, host: string) => boolean): Hold[] =>
      holds.flatMap((one) => (isChanged(one, one.hold.node.host) ? one.hold : []));
    const isGone = (one: EvaluatedHold, host: string): boolean =>
      one.verdict === "ended" &&
      one.isRecorded &&
      !one.isReported &&
      this.#isPresent(host) &&
      !this.#awaitsActivation(one);
    // A journal that lacks the cluster cannot know what the hold protects, and leaves it alone.
    const isKnown = files.has(cluster) || removed.has(cluster);
    const isNew = ({ hold, verdict, isRecorded }: EvaluatedHold, host: string): boolean =>
      !isRecorded &&
      verdict !== "ended" &&
      HOLD_ID.test(hold.id) &&
      this.#isPresent(host) &&
      (record.get(host)?.length ?? 0) < MAX_PER_HOST;
    return {
      added: isKnown ? select(isNew).slice(0, MAX_PER_HOST) : [],
      ended: select(
        (one, host) => one.verdict === "ended" && one.isRecorded && !one.hold.isEnded && !isGone(one, host),
      ),
      gone: select(isGone),
    };
  }

  async #record(cluster: string, changes: HoldChanges): Promise<void> {
    const { store, clock, announce } = this.#dependencies;
    const lists = Object.entries(changes).filter(([, holds]) => holds.length > 0);
    if (lists.length === 0) return;
    await store.write(clusterRecordLog(cluster), {
      type: "holds-compared",
      atMs: clock.wall(),
      ignorable: true,
      ...Object.fromEntries(lists),
    });
    announce();
  }

  /**
   * Returns the request that puts back a wanted hold that its host has lost. There is none for a running node: an agent refuses to hold a
   * unit that runs.
   */
  #findLost({ hold, cluster, owner, verdict, isInForce }: EvaluatedHold): HoldRequest[] {
    if (verdict !== "wanted" || isInForce || !owner || isRunning(this.#dependencies, owner)) return [];
    return [toRequest(renameHold(hold.id, cluster, owner.node.name), owner)];
  }

  /** Lists the new holds to place: for rival leaders, and for the tasks that running runs are about to begin. */
  #listNewRequests(): HoldRequest[] {
    const { store, clusters, observations } = this.#dependencies;
    const ofRuns = [...store.state.runs.values()].flatMap((run) => {
      const definition = clusters.known.get(run.cluster.name)?.definition;
      if (run.status.is !== "running" || !definition) return [];
      return listMissingHolds(run, observations).map(({ id, node, host }) => ({
        ...{ id, host },
        node: nodeMessage(run.cluster, definition, nodeNamed(run.cluster, node), run.digest),
      }));
    });
    return [...ofRuns, ...listUnheldRivals(this.#dependencies).map((rival) => toRequest(rival.id, rival))];
  }

  #requestDue(requests: readonly HoldRequest[]): void {
    const { clock, log } = this.#dependencies;
    const earlier = this.#attempts;
    this.#attempts = new Map();
    const busy = new Set(this.#calls.keys());
    for (const request of requests) {
      const { id, host } = request;
      const key = nameKey(host, id);
      const last = this.#attempts.get(key) ?? earlier.get(key);
      if (last) this.#attempts.set(key, last);
      if (!this.#mayCall(host) || busy.has(host) || (last && clock.now() - last.atMs < last.pauseMs)) continue;
      const pauseMs = last ? Math.min(2 * last.pauseMs, LONGEST_PAUSE_MS) : FIRST_PAUSE_MS;
      this.#attempts.set(key, { atMs: clock.now(), pauseMs });
      this.place(request).catch((err: unknown) => log.warn({ host, id, err }, "cannot hold a unit; trying again"));
    }
  }

  /**
   * Whether the agent must still be told that the node of an ended hold runs. A boot may have skipped the unit of a server that now runs
   * outside systemd. The agent activates that unit when it is told to lift the hold.
   */
  #awaitsActivation({ hold, owner, verdict }: FoundHold & { readonly verdict?: HoldVerdict }): boolean {
    if (
      verdict === "wanted" ||
      verdict === "released" ||
      !owner ||
      this.#activated.has(nameKey(hold.node.host, hold.id))
    )
      return false;
    return (
      startsOutsideUnits(owner.known.definition) &&
      this.#mayCall(hold.node.host) &&
      isRunning(this.#dependencies, owner)
    );
  }

  async #lift(host: string, holds: readonly FoundHold[]): Promise<void> {
    const started = holds.filter((one) => this.#awaitsActivation(one));
    const running = started.flatMap(({ hold, owner }) => (owner ? toRequest(hold.id, owner).node : []));
    const ids = holds.map(({ hold }) => hold.id);
    await this.#call(host, () => this.#dependencies.agents.liftHolds(host, ids, running));
    for (const { hold } of started) this.#activated.add(nameKey(host, hold.id));
  }

  /** Has the agent lift these holds, and resolves to whether it did. */
  #tryLift(host: string, holds: readonly FoundHold[]): Promise<boolean> {
    return this.#lift(host, holds).then(
      () => true,
      (err: unknown) => {
        this.#dependencies.log.warn({ host, err }, "cannot lift the hold on a unit; trying again");
        return false;
      },
    );
  }

  #call(host: string, send: () => Promise<void>): Promise<void> {
    const sent = this.#calls.get(host)?.then(send) ?? send();
    const forget = (): void => void (this.#calls.get(host) === over && this.#calls.delete(host));
    const over: Promise<void> = sent.then(forget, forget);
    this.#calls.set(host, over);
    return sent;
  }

  #isPresent(host: string): boolean {
    const { observations, clock } = this.#dependencies;
    return agentPresence(observations, host, clock.now()).is === "present";
  }

  #mayCall = (host: string): boolean =>
    this.#isPresent(host) && !this.#dependencies.observations.agents.get(host)?.heartbeat.observeOnly;
}

const nameKey = (host: string, id: string): string => `${host} ${id}`;

const toRequest = (id: string, { known: { cluster, definition }, node }: HeldNode): HoldRequest => ({
  id,
  host: node.host,
  node: nodeMessage(cluster, definition, node),
});

const groupByHost = <Found extends FoundHold>(holds: readonly Found[]): Map<string, Found[]> =>
  Map.groupBy(holds, ({ hold }) => hold.node.host);
