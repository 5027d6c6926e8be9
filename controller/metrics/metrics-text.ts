/** What `/metrics` answers, from the controller's state at each request. Changes nothing, and keeps nothing between two requests. */
import { BUILD } from "../../shared/version.ts";
import { statusView } from "../api/messages/status-message.ts";
import { BUCKETS_SECONDS } from "../journal/append-times.ts";
import { agentPresence } from "../observations/agent-presence.ts";
import type { OrchestratorApi } from "../orchestrator/orchestrator-api.ts";
import { clusterSamples } from "./cluster-samples.ts";
import { exposition, type Histogram, type Sample } from "./exposition.ts";
import { runSamples } from "./run-samples.ts";

/** By host, in milliseconds since 1970: `Certificates.validUntil`. */
type ValidUntil = ReadonlyMap<string, number>;

/** `validUntil`: empty in a rehearsal, which has no certificates. `wallMs`: now. */
export function metricsText(orchestrator: OrchestratorApi, validUntil: ValidUntil, wallMs: number): string {
  const hosts = hostsOf(orchestrator);
  return exposition({
    muster_build_info: [{ labels: { version: BUILD }, value: 1 }],
    muster_leader: [flag(orchestrator.leading().leads)],
    muster_nats_connected: [flag(orchestrator.natsAwaySince() === null)],
    muster_agents: agents(orchestrator, hosts),
    ...clusterSamples(statusView(orchestrator, "", wallMs)),
    ...runSamples(orchestrator),
    muster_journal_append_seconds: appendTimes(orchestrator),
    muster_certificate_expiry_timestamp_seconds: [...validUntil]
      .filter(([name]) => name === orchestrator.name || hosts.has(name))
      .map(([host, untilMs]) => ({ labels: { host }, value: untilMs / 1000 })),
  });
}

const flag = (holds: boolean) => ({ labels: {}, value: holds ? 1 : 0 });

/** Those that clusters declare, and those whose agent reported. */
function hostsOf({ clusters, observations }: OrchestratorApi): ReadonlySet<string> {
  const declared = clusters().flatMap(({ cluster }) => cluster.nodes.map(({ host }) => host));
  return new Set([...declared, ...observations.agents.keys()]);
}

function agents(orchestrator: OrchestratorApi, hosts: ReadonlySet<string>): Sample<"muster_agents">[] {
  const counts = { present: 0, silent: 0, awaited: 0, "never-seen": 0, removed: 0 };
  const now = orchestrator.now();
  for (const host of hosts)
    counts[orchestrator.isRemoved(host) ? "removed" : agentPresence(orchestrator.observations, host, now).is] += 1;
  return Object.entries(counts).map(([state, value]) => ({ labels: { state }, value }));
}

function appendTimes(orchestrator: OrchestratorApi): Histogram {
  const { within, count, sumSeconds } = orchestrator.appendTimes();
  return { buckets: BUCKETS_SECONDS.map((limit, i) => [limit, within[i] ?? 0]), count, sum: sumSeconds };
}
