/** The words with which screens show states that the API gives in two fields. */

export const nameNodeState = ({ state, failed }: { readonly state: string; readonly failed: boolean }): string =>
  failed ? "failed" : state;

interface ShownCluster {
  readonly state: string;
  readonly up: number;
  readonly health?: {
    readonly serving: string;
    readonly stopped: object | null;
    readonly hostsOff: readonly object[];
  } | null;
}

/** `state` is unknown as soon as one node is. This word also says what the other nodes show. */
export function nameClusterState({ state, up, health }: ShownCluster): string {
  if (!health || !["up", "partial", "unknown"].includes(state)) return state;
  if (state === "unknown" && up === 0 && health.hostsOff.length > 0) return "off";
  if (health.serving === "no") return health.stopped ? "stopped" : "down";
  return state === "unknown" && health.serving === "yes" ? "serving" : state;
}

/** "serves, and can lose 1 more node". Empty for a cluster that is down on purpose. */
export function describeServing(health: { serving: string; spareNodes: number; stopped: object | null }): string {
  const { serving, spareNodes, stopped } = health;
  if (stopped) return "";
  if (serving !== "yes") return serving === "no" ? "does not serve" : "unknown whether it serves";
  if (spareNodes <= 0) return spareNodes < 0 ? "serves" : "serves, and has no node to spare";
  return `serves, and can lose any ${spareNodes === 1 ? "one node" : `${spareNodes} nodes`}`;
}

/** Of a run or an order. */
export const nameResult = ({
  state,
  unverified,
}: {
  readonly state: string;
  readonly unverified: readonly string[];
}): string => (state === "done" && unverified.length > 0 ? "not verified" : state);

/** The state whose colour a verdict has. "Do not power off" must not be green. */
export const nameVerdictState = (
  ended: Parameters<typeof nameResult>[0] & { readonly powerObstacles: readonly unknown[] },
): string => (ended.state === "done" && ended.powerObstacles.length > 0 ? "not verified" : nameResult(ended));

/** The steps of an order or its plan, for people: the only rolls of a restart are its canaries. */
export const showSteps = <Step extends { readonly verb: string }>(order: {
  readonly verb: string;
  readonly steps: readonly Step[];
}): Step[] =>
  order.steps.map((step) => (order.verb === "restart" && step.verb === "roll" ? { ...step, verb: "canary of" } : step));
