/** Has the agents run all probes of a cluster once, and waits until they have answered or are not going to. */

import { type Clock, systemClock } from "../../../shared/clock.ts";
import {
  type Cluster,
  type ClusterNode,
  estimateCallQueueMs,
  findNode,
  isLarge,
} from "../../../shared/cluster/cluster.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { listAllInputs } from "../../../shared/definition/validation/probe-cycles.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import { visitInSlices } from "../../../shared/slices.ts";
import { isIntrusive } from "../../../shared/state/intrusive-probe.ts";
import type { Observation, RawOutput } from "../../../shared/state/observation.ts";
import { agentPresence } from "../../cluster/observations/agent-presence.ts";
import { ROLL_CALL_PROBE } from "../../cluster/observations/node-evaluation.ts";
import type { Reading } from "../../cluster/observations/observation-reader.ts";
import { hasEnded, type ObservationReader } from "../../cluster/observations/observation-reader.ts";
import {
  copyObservations,
  freshObservations,
  type ObservationStore,
  observationKey,
  readingOf,
} from "../../cluster/observations/observation-store.ts";
import type { CapturedAgent } from "../../cluster/plan/capture-file.ts";
import { readRaw } from "../../cluster/plan/capture-reader.ts";
import { probesOf } from "../../cluster/plan/required-probes.ts";
import { findInstance, type ProbeMode, type ProbeScheduler, RUN_HEARTBEAT_MS } from "../agents/probe-scheduler.ts";
import { requestInSlices } from "../agents/request-in-slices.ts";

/** Even a quick probe gets this long on a busy host. All times here are real ones, also in a rehearsal. */
const SHORTEST_WAIT_MS = 20_000;
/** The longest wait for a probe, whatever its definition says, because somebody waits for the answer. */
const LONGEST_WAIT_MS = 600_000;
/** The time allowed for the call to the agent and for the observation's way back. */
const TRANSIT_MS = 5_000;
/** The time allowed for an intrusive probe's first answer. Once it has listed its folders, it says that it runs, or why not. */
const INTRUSIVE_ANSWER_MS = 10_000;
/** Agents run this many commands of probes at a time. */
const COMMANDS_AT_ONCE = 4;
/** How long a host may refuse the call before it is left out. */
const REFUSED_WITHIN_MS = 3_000;
/** Observations arrive within a few milliseconds of each other. */
const POLL_MS = 10;
/** How often a round looks for hosts that have come back. */
const REVIEW_MS = 250;

export interface ProbeAllDependencies {
  readonly probeScheduler: ProbeScheduler;
  readonly observations: ObservationStore;
  /** The clock of `observations`. */
  readonly now: () => number;
  readonly nextToken: () => number;
  /** Calls the handler after every observation, until the returned function is called. Needed for raw output. */
  readonly onChange?: (handler: () => void) => () => void;
  readonly signal: AbortSignal;
  /** Real time, even in a rehearsal. The system clock, unless a simulation replaces it. */
  readonly realTime?: Clock;
}

export interface ProbeRound {
  readonly mode: ProbeMode;
  /** The token of a round that has just ended: its answers count, and only missing ones are requested. */
  readonly watermark?: number | undefined;
  /** The nodes to probe. Default: all. */
  readonly nodes?: readonly ClusterNode[];
  /** Lists the probes to run on a node. Default: those of the definition. */
  readonly listProbes?: (node: ClusterNode) => readonly string[];
  /** Whether a node can do without the probes that have not answered yet. */
  readonly isEnough?: (node: ClusterNode, missing: readonly string[], read: ObservationReader) => boolean;
  /** The agents' heartbeat interval from now on; 0 leaves it. Default: that of a run. */
  readonly beatMs?: number;
}

type ProbeAnswer =
  | { readonly is: "answered"; readonly observation: Observation }
  | { readonly is: "silent"; readonly reason: string };

/** The results of a round of probes. They contain only what was observed after the request. */
export interface ProbeResults {
  /**
   * Reads the observations. For a large cluster, which is evaluated over many turns of the event loop, it shows the moment at which the
   * round ended.
   */
  readonly read: ObservationReader;
  readonly findAnswer: (node: string, probe: string) => ProbeAnswer;
}

/** Runs one round of probes. Never rejects: for a probe without an answer, the result says why. */
export async function probeAll(
  { probeScheduler, observations, now, nextToken, onChange, signal, realTime = systemClock }: ProbeAllDependencies,
  cluster: Cluster,
  definition: Definition,
  round: ProbeRound,
): Promise<ProbeResults> {
  const {
    mode,
    nodes = cluster.nodes,
    listProbes = (node) => probesOf(definition, node),
    isEnough,
    beatMs = RUN_HEARTBEAT_MS,
  } = round;
  const watermark = round.watermark ?? nextToken();
  const wanted: { declared: ClusterNode; node: string; probes: readonly string[]; watermark: number }[] = [];
  await visitInSlices(realTime, nodes, (declared) =>
    wanted.push({ declared, node: declared.name, probes: listProbes(declared), watermark }),
  );
  const findDeadline = computeDeadlines(definition, nodes);
  // No age limit: the slowest probe may take long.
  const createReader = (store = observations) =>
    freshObservations(store, cluster.name, {
      watermark,
      maxAgeMs: Number.POSITIVE_INFINITY,
      now: now(),
      digest: definition.digest,
    });
  const answers = new Map<string, Observation>();
  const keepAnswer = (node: string, probe: string) => {
    const key = observationKey(cluster.name, node, probe);
    const received = observations.observations.get(key);
    if (!answers.has(key) && received && !received.retained && received.observation.token >= watermark)
      answers.set(key, received.observation);
    return answers.get(key);
  };
  let began = realTime.now();
  const createCheck = () => {
    const waitedMs = realTime.now() - began;
    const read = createReader();
    return ({ declared, node, probes }: (typeof wanted)[number]): boolean => {
      if (waitedMs > REFUSED_WITHIN_MS && probeScheduler.silent.has(declared.host)) {
        const isBusy =
          probeScheduler.late.has(declared.host) && agentPresence(observations, declared.host, now()).is === "present";
        const hasAnswered = probes.some((probe) => hasEnded(read(node, probe)));
        if (!isBusy || (waitedMs > SHORTEST_WAIT_MS && !hasAnswered)) return false;
      }
      if (waitedMs > SHORTEST_WAIT_MS && agentPresence(observations, declared.host, now()).is === "silent")
        return false;
      const missing = probes.filter((probe) => (mode.raw ? !keepAnswer(node, probe) : !hasEnded(read(node, probe))));
      return missing.some((probe) => waitedMs <= findDeadline(probe)) && !isEnough?.(declared, missing, read);
    };
  };
  /** Drops the nodes before the first one that is still awaited. Evaluating all nodes at each poll would be quadratic. */
  const skipAnswered = async (among: typeof wanted): Promise<typeof wanted> => {
    const isAwaited = createCheck();
    let first = among.length;
    await visitInSlices(realTime, among.entries(), ([i, one]) => {
      if (i < first && isAwaited(one)) first = i;
    });
    return among.slice(first);
  };
  let awaited = wanted;
  // Answers are kept on arrival, because the observation of the next heartbeat replaces them and has no raw output.
  const keepAll = () => {
    for (const { node, probes } of awaited) for (const probe of probes) keepAnswer(node, probe);
  };
  const instances = new Map(nodes.map(({ host }) => [host, findInstance(observations, host)]));
  const failed = new Set<string>();
  /** Repeats the request for hosts that have come back since it was sent: they have lost it, or have never received it. */
  const repeatLost = (): void => {
    const isBack = (host: string): boolean =>
      instances.get(host) !== findInstance(observations, host) ||
      (failed.has(host) && !probeScheduler.silent.has(host));
    for (const host of instances.keys()) if (probeScheduler.silent.has(host)) failed.add(host);
    const back = new Set(instances.keys().filter(isBack));
    if (back.size === 0) return;
    for (const host of back) {
      instances.set(host, findInstance(observations, host));
      failed.delete(host);
    }
    const lost = wanted.filter(({ declared }) => back.has(declared.host));
    probeScheduler.repeat(cluster, definition, lost, beatMs, mode);
  };
  const forget = mode.raw ? onChange?.(keepAll) : undefined;
  try {
    const unanswered = round.watermark === undefined ? wanted : wanted.filter(createCheck());
    await requestInSlices(realTime, probeScheduler, cluster, definition, unanswered, beatMs, mode);
    // The last host has as long to answer as the first.
    began = realTime.now();
    let reviewedMs = began;
    while (!signal.aborted) {
      if (realTime.now() - reviewedMs >= REVIEW_MS) {
        reviewedMs = realTime.now();
        repeatLost();
      }
      awaited = await skipAnswered(awaited);
      // All nodes are checked once more: an earlier answer no longer counts if its agent has restarted meanwhile.
      if (awaited.length === 0) awaited = await skipAnswered(wanted);
      if (awaited.length === 0) break;
      await realTime.sleep(POLL_MS);
    }
  } finally {
    forget?.();
  }
  const late = `no answer within ${Math.round((realTime.now() - began) / 1000)} s`;
  return {
    read: createReader(isLarge(cluster) ? copyObservations(observations) : observations),
    findAnswer: (node, probe) => {
      const observation = keepAnswer(node, probe);
      if (observation) return { is: "answered", observation };
      const host = findNode(cluster, node)?.host ?? node;
      const refusal = probeScheduler.silent.get(host);
      return { is: "silent", reason: refusal ? `the agent on ${host} was not asked: ${refusal}` : late };
    },
  };
}

/** How long a probe's answer may take: its own deadline, those of the probes that it reads first, and its wait in the agent's queue. */
function computeDeadlines(definition: Definition, nodes: readonly ClusterNode[]): (probe: string) => number {
  const { probes } = definition;
  const known = new Map<string, number>();
  const computeRunMs = (name: string): number => {
    const probe = probes[name];
    if (!probe) return 0;
    const ownMs = isIntrusive(probe) ? INTRUSIVE_ANSWER_MS : probe.within;
    const ms = known.get(name) ?? ownMs + sumRunMs([...new Set(listAllInputs(Object.keys(probes), probe))]);
    known.set(name, ms);
    return ms;
  };
  const sumRunMs = (names: readonly string[]) => names.reduce((sum, name) => sum + computeRunMs(name), 0);
  const isCommand = (name: string) => ["run", "inspect"].some((kind) => kind in (probes[name] ?? {}));
  let queueMs = 0;
  for (const onHost of Map.groupBy(nodes, ({ host }) => host).values()) {
    const commands = onHost.flatMap((node) => probesOf(definition, node).filter(isCommand));
    if (commands.length > COMMANDS_AT_ONCE) queueMs = Math.max(queueMs, sumRunMs(commands) / COMMANDS_AT_ONCE);
  }
  const callsMs = estimateCallQueueMs({ nodes });
  return (name) => {
    // A probe that also runs at heartbeats may have just begun such a run, which must end first.
    const runs = probes[name]?.beats === false ? 1 : 2;
    const ms = runs * computeRunMs(name) + (isCommand(name) ? queueMs : 0) + TRANSIT_MS;
    return Math.min(Math.max(ms, SHORTEST_WAIT_MS) + callsMs, LONGEST_WAIT_MS);
  };
}

export interface CapturedNode {
  readonly node: string;
  readonly host: string;
  readonly probes: readonly CapturedProbe[];
  readonly agent?: CapturedAgent;
}

export type ChosenProbes = readonly { readonly node: string; readonly probes: readonly string[] }[];

interface CapturedProbe {
  readonly probe: string;
  readonly output: RawOutput | { readonly missing: string };
}

/**
 * Captures a cluster through its agents: what each probe printed on each node.
 * In the order of the cluster file.
 */
export async function liveCapture(
  dependencies: ProbeAllDependencies,
  cluster: Cluster,
  definition: Definition,
  only?: ChosenProbes,
): Promise<readonly CapturedNode[]> {
  const listProbes = (node: ClusterNode): readonly string[] =>
    only?.flatMap((one) => (one.node === node.name ? one.probes : [])) ?? probesOf(definition, node);
  const nodes = cluster.nodes.filter((node) => !only || listProbes(node).length > 0);
  const listAsked = (node: ClusterNode): readonly string[] => [...listProbes(node), ...(only ? [] : [ROLL_CALL_PROBE])];
  const surveyed = await probeAll(dependencies, cluster, definition, {
    mode: { raw: true, once: false },
    nodes,
    listProbes: listAsked,
  });
  return nodes.map((node) => ({
    node: node.name,
    host: node.host,
    agent: describeAgent(definition, listAsked(node), (probe) => surveyed.findAnswer(node.name, probe)),
    probes: listProbes(node).map((probe) => ({
      probe,
      output: outputOf(definition, probe, surveyed.findAnswer(node.name, probe)),
    })),
  }));
}

function describeAgent(
  { digest }: Definition,
  probes: readonly string[],
  findAnswer: (probe: string) => ProbeAnswer,
): CapturedAgent {
  const agent: CapturedAgent = { failures: {} };
  for (const probe of probes) {
    const answer = findAnswer(probe);
    const reading: Reading =
      answer.is === "silent" ? { seen: false, why: "stale", reason: answer.reason } : readingOf(answer.observation, 0);
    if (!reading.seen) {
      const { why, reason, code } = reading;
      if (why !== "not-looked") agent.failures[probe] = { why, reason: sanitize(reason), code };
    } else if (probe === ROLL_CALL_PROBE) {
      agent.rollCall = Object.fromEntries(Object.entries(reading.value ?? {}).filter(([, value]) => value !== digest));
    } else agent.options ??= reading.options;
  }
  return agent;
}

/**
 * Returns a probe's raw output, or why it is missing. Leaves out outputs that the agent rejected for a reason that the text does not show
 * (truncated or killed): a capture would read more from them than was observed.
 */
function outputOf(definition: Definition, probe: string, answer: ProbeAnswer): CapturedProbe["output"] {
  if (answer.is === "silent") return { missing: answer.reason };
  const { yields, raw } = answer.observation;
  const declared = definition.probes[probe];
  if (!raw || !declared) return { missing: yields.result === "unknown" ? yields.reason : "its output was too long" };
  if (yields.result === "unknown" && readRaw(declared, raw).ok) return { missing: yields.reason };
  return raw;
}
