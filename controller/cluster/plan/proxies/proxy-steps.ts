/** Adds to a plan what its proxies do around each phase, and refuses the plan if a proxy that it needs cannot be used. Pure. */
import { formatDuration } from "../../../../shared/duration-text.ts";
import type { Verb } from "../../../../shared/verbs.ts";
import { candidates } from "../../observations/bindings.ts";
import { takesDown } from "../checks/stop-checks.ts";
import { nodeStateNow } from "../node-states.ts";
import { isDeadlineStep } from "../origin.ts";
import { isAuxiliary } from "../phase-kinds.ts";
import { isHandOver } from "../phases/turns.ts";
import type { PlannedPhase, PlanRequest, Refusal } from "../plan-types.ts";
import { findHostDrain } from "../unfinished/unfinished.ts";
import { type Assessment, evaluateDrains, evaluateRoutes, listSuccessors, type Switchover } from "./evaluate-proxy.ts";
import { isFixedRoute, listPausable, NO_BLOCKERS, type ObservedProxy, type ProxyServer } from "./proxy-state.ts";
import type { PlannedProxy, ProxyDuty } from "./proxy-types.ts";

export const PROXY_RULE = "proxy-unusable";
export const PROXY_RISK = "may fail the requests of clients that use this proxy";

interface ProxySteps {
  readonly phases: readonly PlannedPhase[];
  readonly proxies: readonly PlannedProxy[];
  readonly refused: readonly Refusal[];
  readonly warnings: readonly string[];
  readonly unchecked: readonly string[];
  /** True if a pooler that is not known to be unusable will make its clients wait while the leader takes no writes. */
  readonly pausesPooler: boolean;
}

interface EvaluatedProxy extends ObservedProxy {
  readonly assessments: readonly Assessment[];
  /** The backends that the run leaves alone. */
  readonly skips: readonly string[];
}

/** Whether a run operates the proxies. A stop with a deadline has no time for them, and a manual run sends no command. */
export const usesProxies = (verb: Verb, options: PlanRequest["options"]): boolean =>
  !options.manual && (onlyStarts(verb) || (!isDeadlineStep(options) && options.withinMs === undefined));

/** Whether the verb only starts nodes. Such a run waits for no proxy, and its plan probes none. */
export const onlyStarts = (verb: Verb): boolean => verb === "start" || verb === "return";

/** Plans the proxies' steps around each phase. `leader` is the node that the plan has bound, if any. */
export function planProxySteps(
  request: PlanRequest,
  phases: readonly PlannedPhase[],
  leader: string | undefined,
): ProxySteps {
  const { cluster, options, verb } = request;
  const observed = usesProxies(verb, options) ? (request.proxies ?? []) : [];
  if (observed.length === 0)
    return { phases, proxies: [], refused: [], warnings: [], unchecked: [], pausesPooler: false };
  const leftOut = cluster.nodes.flatMap(({ name, host }) => (options.without.includes(name) ? [host] : []));
  const isOptional = ({ proxy: { host } }: ObservedProxy): boolean =>
    onlyStarts(verb) || leftOut.includes(host) || findHostDrain(request, host)?.state === "drained";
  const duties = phases.map((_, index) => findDuty(request, phases, index, leader));
  const interrupting = phases.find((_, index) => duties[index]?.interrupts);
  const switchover = interrupting && describeSwitchover(request, interrupting, leader);
  const drains = duties.some((duty) => duty.drains);
  const evaluated = observed.map((one) => evaluateProxy(one, drains, switchover));
  // The lead may move to any node before its turn.
  const turn = leader === undefined ? undefined : phases.find((phase) => phase.turn !== undefined);
  const possible = switchover ?? (turn && describeSwitchover(request, turn, leader));
  const planned = phases.map((phase, index): PlannedPhase => {
    const duty = duties[index] ?? {};
    const steps = describeSteps(evaluated, duty, phase);
    const hasDuty = steps.length > 0 || observed.some((one) => isConcerned(one, duty));
    return hasDuty ? { ...phase, proxies: { ...duty, steps } } : phase;
  });
  const needed = planned.some(({ proxies }) => proxies?.drains || proxies?.interrupts) ? evaluated : [];
  return {
    phases: planned,
    proxies: observed.map((one) => recordProxy(evaluateProxy(one, drains, possible), isOptional(one))),
    refused: needed.flatMap((one) => (isOptional(one) ? [] : refuseUnusable(one))),
    warnings: needed.flatMap((one) => [
      ...one.assessments.flatMap(({ message, passesWhen, isUnchecked }) =>
        isUnchecked || (passesWhen && !isOptional(one)) ? [] : `${message}.`,
      ),
      ...warnOfLastServers(one, planned),
      ...warnOfProxy(one, request, planned, leader),
    ]),
    unchecked: needed.flatMap((one) =>
      one.assessments.flatMap(({ message, isUnchecked }) => (isUnchecked ? `${message}.` : [])),
    ),
    pausesPooler:
      planned.some(({ proxies }) => proxies?.interrupts) &&
      observed.some((one) => canPause(one) && one.state?.known !== false),
  };
}

function describeSwitchover(request: PlanRequest, { part, given }: PlannedPhase, leader = ""): Switchover {
  const { cluster, definition, readObservation, clusterRecord } = request;
  const [binding] = Object.values(definition.bindings);
  if (part !== "roll" || !binding) return { cluster, leader, successors: [] };
  const snapshot = { cluster, definition, readObservation, baseline: clusterRecord.baseline };
  const able = candidates(cluster, binding).flatMap((node) =>
    nodeStateNow(snapshot, node).isNow === "up" ? node.name : [],
  );
  return { cluster, leader, successors: listSuccessors(cluster, able, leader, given?.[leader]?.[0]?.values) };
}

function evaluateProxy(observed: ObservedProxy, drains: boolean, switchover: Switchover | undefined): EvaluatedProxy {
  const { proxy, state, obstacles: blockers = NO_BLOCKERS } = observed;
  if (!state?.known) return { ...observed, assessments: [], skips: [] };
  const seen = { proxy, servers: state.servers, obstacles: blockers };
  const assessments = [
    ...(drains ? evaluateDrains(seen) : []),
    ...(switchover ? evaluateRoutes(seen, switchover) : []),
  ];
  return {
    ...observed,
    assessments,
    skips: assessments.flatMap(({ backend, isSkipped }) => (isSkipped ? backend : [])),
  };
}

const recordProxy = ({ proxy, definition, state, skips }: EvaluatedProxy, isOptional: boolean): PlannedProxy => ({
  name: proxy.name,
  digest: definition.digest,
  isOptional,
  ...(state?.known && {
    drained: state.servers.flatMap(({ id, drained }) => (drained ? [id] : [])),
    skips,
    pauses: listPausable(state.servers).map(({ backend }) => backend),
    hasFixedRoute: state.servers.some(isFixedRoute),
  }),
});

type Duty = Omit<ProxyDuty, "steps">;

/** Whether the duty concerns the proxy. That is so even if the proxy's set-up leaves no step to take, because the plan must then say so. */
const isConcerned = ({ proxy }: ObservedProxy, { drains = false, interrupts = false }: Duty): boolean =>
  (drains && proxy.backends.length > 0) || (interrupts && proxy.leaderBackends.length > 0);

/** Lists the servers of a rolling phase's nodes that are the last of their backend to take connections. */
function listLastServers({ state }: ObservedProxy, { part, nodes }: PlannedPhase): ProxyServer[] {
  if (!state?.known || part !== "roll") return [];
  const serving = state.servers.filter(
    (one) => !one.forLeader && one.health !== "down" && !one.drained && !one.excluded,
  );
  const backends = [...Map.groupBy(serving, ({ backend }) => backend).values()];
  return backends
    .filter((servers) => servers.every(({ node }) => node !== null && nodes.includes(node)) && servers.length === 1)
    .flat();
}

function warnOfLastServers(observed: ObservedProxy, phases: readonly PlannedPhase[]): string[] {
  const last = new Set(phases.flatMap((phase) => (phase.proxies?.drains ? listLastServers(observed, phase) : [])));
  return [...last].map(
    ({ id, backend, node }) =>
      `${observed.proxy.name} will not drain ${id} while no other server of ${backend} takes connections. Its clients will then see errors until ${node} is back.`,
  );
}

function findDuty({ definition }: PlanRequest, phases: readonly PlannedPhase[], index: number, leader = ""): Duty {
  const phase = phases[index];
  if (phase?.kind !== "action" || phase.nodes.length === 0) return {};
  const drains = takesDown(definition, phase) || definition.actions[phase.action]?.ends === "reboot";
  const earlier = phases.slice(0, index);
  if (!phase.nodes.includes(leader) || earlier.some((one) => !isAuxiliary(one) && isHandOver(definition, one)))
    return { drains };
  const comesBack = phase.part === "roll" || phases.some(({ part }) => part === "start");
  if (comesBack && (drains || isHandOver(definition, phase))) return { drains, interrupts: true, routes: true };
  return { drains, routes: phase.part === "start" && !earlier.some(({ part }) => part === "stop") };
}

const canPause = ({ proxy, definition, state }: ObservedProxy): boolean =>
  proxy.leaderBackends.length > 0 &&
  definition.actions.pause !== undefined &&
  (!state?.known || listPausable(state.servers).length > 0);

function describeSteps(
  observed: readonly EvaluatedProxy[],
  { drains, interrupts, routes }: Duty,
  phase: PlannedPhase,
): string[] {
  const name = (some: readonly ObservedProxy[]): string => some.map(({ proxy }) => proxy.name).join(", ");
  const longest = (some: readonly ObservedProxy[], key: "drainWithinMs" | "pauseLimitMs"): string =>
    formatDuration(Math.max(...some.map((one) => one[key])));
  const balancers = observed.filter((one) => {
    const left = [...one.skips, ...listLastServers(one, phase).map(({ backend }) => backend)];
    return drains && one.proxy.backends.some((backend) => !left.includes(backend));
  });
  const ofLeader = observed.filter(({ proxy }) => proxy.leaderBackends.length > 0);
  const poolers = interrupts ? observed.filter(canPause) : [];
  const routers = ofLeader.filter(
    ({ definition: { actions }, state, skips }) =>
      routes &&
      actions.route &&
      (state?.known
        ? state.servers.some((one) => one.forLeader && one.node && !skips.includes(one.backend))
        : !actions.pause),
  );
  const steps: [readonly ObservedProxy[], () => string][] = [
    [
      balancers,
      () =>
        `drain in ${name(balancers)}, wait up to ${longest(balancers, "drainWithinMs")} for connections; put back once it is up`,
    ],
    [
      poolers,
      () =>
        `pause ${name(poolers)} for at most ${longest(poolers, "pauseLimitMs")}: its clients wait instead of failing`,
    ],
    [routers, () => `point ${name(routers)} at the leader once it takes writes`],
    [poolers, () => `resume ${name(poolers)}`],
  ];
  return steps.flatMap(([some, describe]) => (some.length > 0 ? [describe()] : []));
}

function refuseUnusable({ proxy, state, assessments }: EvaluatedProxy): Refusal[] {
  const refuse = (message: string, passesWhen: string): Refusal[] => [
    { rule: PROXY_RULE, message, passesWhen, override: `${PROXY_RULE}:${proxy.name}`, risk: PROXY_RISK },
  ];
  if (!state) return [];
  const title = `the proxy ${proxy.name} on ${proxy.host}`;
  if (!state.known) return refuse(`${title} cannot be checked: ${state.reason}`, "the proxy and its agent answer");
  for (const backend of [...proxy.backends, ...proxy.leaderBackends]) {
    const servers = state.servers.filter((one) => one.backend === backend);
    if (servers.length === 0)
      return refuse(`${title} has no backend ${backend}`, "the cluster file names its backends");
    if (servers.every(({ node, paused }) => node === null && paused === undefined))
      return refuse(
        `no server of ${backend} in ${title} matches a node: ${servers.map(({ name }) => name).join(", ")}`,
        "the proxy's `servers` in the cluster file has each node's name there",
      );
  }
  return assessments.flatMap(({ message, passesWhen }) => (passesWhen ? refuse(message, passesWhen) : []));
}

const UNDONE_BY_CHECK = ", but a health check that other nodes pass too will undo that, and writes may then fail";

function warnOfProxy(
  { proxy, state, skips }: EvaluatedProxy,
  { cluster, clusterRecord }: PlanRequest,
  phases: readonly PlannedPhase[],
  leader: string | undefined,
): string[] {
  if (!state?.known) return [];
  const isBalanced = ({ forLeader }: ProxyServer): boolean => !forLeader;
  const strangers = state.servers.filter((one) => isBalanced(one) && one.node === null && !one.excluded);
  const ofLeader = phases.some(({ proxies }) => proxies?.interrupts)
    ? state.servers.filter((one) => one.forLeader)
    : [];
  const isOwed = ({ id }: ProxyServer): boolean =>
    clusterRecord.debts.some((debt) => debt.proxy?.name === proxy.name && debt.proxy.server === id);
  const unowed = state.servers.filter((one) => one.drained && one.node !== null && !isOwed(one));
  return [
    ...unowed.map(({ id }) => `${id} is drained in ${proxy.name}, but not by Muster, which will leave it drained.`),
    ...(strangers.length > 0
      ? [
          `${proxy.name} will not drain ${strangers.map(({ id }) => id).join(", ")}: no node of ${cluster.name} matches.`,
        ]
      : []),
    ...ofLeader.flatMap(({ backend, cannotPause, paused, node, health }) => [
      ...(cannotPause ? [`${proxy.name} will not pause ${backend}: ${cannotPause}. Its clients will see errors.`] : []),
      ...(paused ? [`${proxy.name} has ${backend} paused already, and will leave it so.`] : []),
      ...(node !== null && node !== leader && health === "up" && !skips.includes(backend)
        ? [
            `${proxy.name} sends ${backend} to ${node}, which is not the leader. It will be pointed at the leader${paused === undefined ? UNDONE_BY_CHECK : ""}.`,
          ]
        : []),
    ]),
  ];
}
