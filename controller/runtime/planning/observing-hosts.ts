/** What follows for the controller from a host whose agent only observes. The agent itself refuses every command in any case. */
import { formatChange } from "../../../shared/advice/format-request.ts";
import type { Cluster } from "../../../shared/cluster/cluster.ts";
import type { ObservationStore } from "../../cluster/observations/observation-store.ts";
import { isRollHalf } from "../../cluster/plan/drain/roll-halves.ts";
import type { Plan, PlanOptions, Refusal } from "../../cluster/plan/plan-types.ts";
import { repeatRunRequest } from "../../cluster/plan/repeat-request.ts";
import { shortList } from "../../cluster/run/model/truncate-evidence.ts";
import type { PowerDevices, PowerSetup } from "../agents/power-devices.ts";

/** By its last heartbeat, which NATS keeps while the host is off. */
const onlyObserves = ({ agents }: ObservationStore, host: string): boolean =>
  agents.get(host)?.heartbeat.observeOnly === true;

/** Any node's host may have to act for another node, so a run needs all of them, or none. */
export function refuseObservingHosts(
  observations: ObservationStore,
  cluster: Cluster,
  plan: Plan,
  options: PlanOptions,
): Refusal[] {
  if (options.manual) return [];
  const nodes = cluster.nodes.filter(({ name }) => !plan.without.includes(name));
  const proxies = cluster.proxies?.filter(({ name }) =>
    plan.proxies?.some((one) => one.name === name && !one.isOptional),
  );
  const hosts = [...new Set([...nodes, ...(proxies ?? [])].map(({ host }) => host))].filter((host) =>
    onlyObserves(observations, host),
  );
  if (hosts.length === 0) return [];
  const allowed = "observeOnly is removed from agent.yaml there and the agent is restarted";
  const manual = formatChange(repeatRunRequest(plan.verb, cluster.name, { ...options, manual: true, step: false }));
  return [
    {
      rule: "observe-only",
      message: `Muster only observes ${shortList(hosts)}, and may run no command there`,
      passesWhen: isRollHalf(plan.verb) ? allowed : `${allowed}, or you run the commands yourself: ${manual}`,
      override: null,
    },
  ];
}

/** The device of such a host is neither switched nor read. */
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
