/** Adds to a plan what its proxies do around each phase, and refuses it if one that it needs cannot be used. Pure. */
import { formatDuration } from "../../../shared/duration-text.ts";
import { takesDown } from "../checks/stop-checks.ts";
import type { PlannedPhase, PlannedProxy, PlanRequest, ProxyDuty, Refusal } from "../plan-types.ts";
import { listPausable, type ObservedProxy, type ProxyServer } from "./proxy-state.ts";

export const PROXY_RULE = "proxy-unusable";
export const PROXY_RISK = "may fail the requests of clients that use this proxy";

interface ProxySteps {
  readonly phases: readonly PlannedPhase[];
  readonly proxies: readonly PlannedProxy[];
  readonly refused: readonly Refusal[];
  readonly warnings: readonly string[];
  /** A pooler that is not known to be unusable holds its clients while the leader takes no writes. */
  readonly pausesPooler: boolean;
}

/** A stop with a deadline has no time for proxies. */
export const usesProxies = ({ checks, withinMs }: PlanRequest["options"]): boolean =>
  checks !== "skip" && withinMs === undefined;

/** Such a run waits for no proxy, and its plan asks none. */
export const onlyStarts = (verb: string): boolean => verb === "start" || verb === "return";

/** `leader`: the node that the plan has bound, if any. */
export function planProxySteps(
  request: PlanRequest,
  phases: readonly PlannedPhase[],
  leader: string | undefined,
): ProxySteps {
  const { cluster, options, facts, verb } = request;
  const observed = usesProxies(options) ? (request.proxies ?? []) : [];
  if (observed.length === 0) return { phases, proxies: [], refused: [], warnings: [], pausesPooler: false };
  const leftOut = cluster.nodes.flatMap(({ name, host }) => (options.without.includes(name) ? [host] : []));
  const isOptional = ({ proxy: { host } }: ObservedProxy): boolean =>
    onlyStarts(verb) || leftOut.includes(host) || facts.drained?.get(host)?.state === "drained";
  const planned = phases.map((phase, index): PlannedPhase => {
    const duty = findDuty(request, phases, index, leader);
    const steps = describeSteps(observed, duty);
    return steps.length > 0 ? { ...phase, proxies: { ...duty, steps } } : phase;
  });
  const needed = planned.some(({ proxies }) => proxies?.drains || proxies?.interrupts) ? observed : [];
  return {
    phases: planned,
    proxies: observed.map((one) => ({
      name: one.proxy.name,
      digest: one.definition.digest,
      isOptional: isOptional(one),
      ...(one.state?.known && { drained: one.state.servers.flatMap(({ id, drained }) => (drained ? [id] : [])) }),
    })),
    refused: needed.flatMap((one) => (isOptional(one) ? [] : refuseUnusable(one))),
    warnings: needed.flatMap((one) => warnOfProxy(one, request, planned, leader)),
    pausesPooler:
      planned.some(({ proxies }) => proxies?.interrupts) &&
      observed.some((one) => canPause(one) && one.state?.known !== false),
  };
}

type Duty = Omit<ProxyDuty, "steps">;

function findDuty({ definition }: PlanRequest, phases: readonly PlannedPhase[], index: number, leader = ""): Duty {
  const phase = phases[index];
  if (phase?.kind !== "act" || phase.hook || phase.nodes.length === 0) return {};
  const handsOver = (one: PlannedPhase): boolean =>
    one.kind === "act" && one.part === "roll" && one.on !== "all" && !!one.on.is && !takesDown(definition, one);
  const drains = takesDown(definition, phase) || definition.actions[phase.action]?.ends === "reboot";
  const earlier = phases.slice(0, index);
  if (!phase.nodes.includes(leader) || earlier.some((one) => !one.hook && handsOver(one))) return { drains };
  const comesBack = phase.part === "roll" || phases.some(({ part }) => part === "start");
  if (comesBack && (drains || handsOver(phase))) return { drains, interrupts: true, routes: true };
  return { drains, routes: phase.part === "start" && !earlier.some(({ part }) => part === "stop") };
}

const canPause = ({ proxy, definition, state }: ObservedProxy): boolean =>
  proxy.leaderBackends.length > 0 &&
  definition.actions.pause !== undefined &&
  (!state?.known || listPausable(state.servers).length > 0);

function describeSteps(observed: readonly ObservedProxy[], { drains, interrupts, routes }: Duty): string[] {
  const name = (some: readonly ObservedProxy[]): string => some.map(({ proxy }) => proxy.name).join(", ");
  const longest = (some: readonly ObservedProxy[], key: "drainWithinMs" | "pauseLimitMs"): string =>
    formatDuration(Math.max(...some.map((one) => one[key])));
  const balancers = observed.filter(({ proxy }) => drains && proxy.backends.length > 0);
  const ofLeader = observed.filter(({ proxy }) => proxy.leaderBackends.length > 0);
  const poolers = interrupts ? observed.filter(canPause) : [];
  const routers = ofLeader.filter(
    ({ definition: { actions }, state }) =>
      routes &&
      actions.route &&
      (state?.known ? state.servers.some((one) => one.forLeader && one.node) : !actions.pause),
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

function refuseUnusable({ proxy, state }: ObservedProxy): Refusal[] {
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
  return [];
}

function warnOfProxy(
  { proxy, state }: ObservedProxy,
  { cluster, facts }: PlanRequest,
  phases: readonly PlannedPhase[],
  leader: string | undefined,
): string[] {
  if (!state?.known) return [];
  const isBalanced = ({ forLeader }: ProxyServer): boolean => !forLeader;
  const strangers = state.servers.filter((one) => isBalanced(one) && one.node === null);
  const ofLeader = phases.some(({ proxies }) => proxies?.interrupts)
    ? state.servers.filter((one) => one.forLeader)
    : [];
  const isOwed = ({ id }: ProxyServer): boolean =>
    facts.debts.some((debt) => debt.proxy?.name === proxy.name && debt.proxy.server === id);
  const unowed = state.servers.filter((one) => one.drained && one.node !== null && !isOwed(one));
  return [
    ...unowed.map(({ id }) => `${id} is drained in ${proxy.name}, and no run owes it: Muster will leave it drained.`),
    ...(strangers.length > 0
      ? [
          `${proxy.name} will not drain ${strangers.map(({ id }) => id).join(", ")}: no node of ${cluster.name} matches.`,
        ]
      : []),
    ...ofLeader.flatMap(({ backend, cannotPause, paused, node, health }) => [
      ...(cannotPause ? [`${proxy.name} will not pause ${backend}: ${cannotPause}. Its clients will see errors.`] : []),
      ...(paused ? [`${proxy.name} has ${backend} paused already, and will leave it so.`] : []),
      ...(node !== null && node !== leader && health === "up"
        ? [`${proxy.name} sends ${backend} to ${node}, which is not the leader. It will be pointed at the leader.`]
        : []),
    ]),
  ];
}
