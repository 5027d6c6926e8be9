/**
 * Keeps the controller from acting on hosts whose agent has `observeOnly` set: plans that need them are refused, and
 * their power devices are left alone. The agent itself refuses every command in any case.
 */
import { formatChange } from "../../../shared/advice/format-request.ts";
import type { Cluster } from "../../../shared/cluster/cluster.ts";
import type { ObservationStore } from "../../cluster/observations/observation-store.ts";
import { isRollHalf } from "../../cluster/plan/drain/roll-halves.ts";
import type { Plan, PlanOptions, Refusal } from "../../cluster/plan/plan-types.ts";
import { repeatRunRequest } from "../../cluster/plan/repeat-request.ts";
import { shortList } from "../../cluster/run/model/truncate-evidence.ts";
import type { PowerDevices, PowerSetup } from "../agents/power-devices.ts";

/** Whether the host's last heartbeat says that it only observes. NATS keeps that heartbeat while the host is off. */
const onlyObserves = ({ agents }: ObservationStore, host: string): boolean =>
  agents.get(host)?.heartbeat.observeOnly === true;

/**
 * Refuses a plan if the host of an included node or of a required proxy only observes. Every included node counts,
 * because its host may have to act for another node. A manual run is allowed, because Muster sends no commands in it.
 */
export function refuseObservingHosts(
  observations: ObservationStore,
  cluster: Cluster,
  plan: Plan,
  options: PlanOptions,
): Refusal[] {
  if (options.manual) return [];
  const nodes = cluster.nodes.filter(({ name }) => !plan.without.includes(name));
  const requiredProxies = cluster.proxies?.filter(({ name }) =>
    plan.proxies?.some((one) => one.name === name && !one.isOptional),
  );
  const hosts = [...new Set([...nodes, ...(requiredProxies ?? [])].map(({ host }) => host))].filter((host) =>
    onlyObserves(observations, host),
  );
  if (hosts.length === 0) return [];
  const onceAgentMayAct = "observeOnly is removed from agent.yaml there and the agent is restarted";
  const manualCommand = formatChange(
    repeatRunRequest(plan.verb, cluster.name, { ...options, manual: true, step: false }),
  );
  return [
    {
      rule: "observe-only",
      message: `Muster only observes ${shortList(hosts)}, and may run no command there`,
      passesWhen: isRollHalf(plan.verb)
        ? onceAgentMayAct
        : `${onceAgentMayAct}, or you run the commands yourself: ${manualCommand}`,
      override: null,
    },
  ];
}

/** Wraps the power setup so that the power device of a host that only observes is neither switched nor read. */
export function spareObservingHosts(power: PowerSetup, observations: ObservationStore): PowerSetup {
  const devices: PowerDevices = {
    programOf: (host) => (onlyObserves(observations, host) ? null : power.devices.programOf(host)),
    call: (host, ...rest) =>
      onlyObserves(observations, host)
        ? Promise.resolve({
            is: "unknown",
            reason: "Muster leaves its power device alone, because its agent only observes",
          })
        : power.devices.call(host, ...rest),
  };
  return { ...power, devices };
}
