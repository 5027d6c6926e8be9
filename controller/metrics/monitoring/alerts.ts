/**
 * The alert rules for Prometheus, from which docs/monitoring/alerts.yaml is generated. Each names the command to type next. All controllers of a
 * fleet report the same clusters, so every rule takes one value of them.
 */
import { stringify } from "yaml";

interface Alert {
  readonly alert: `Muster${string}`;
  readonly expr: string;
  /** For so long, before anybody is told: shorter disturbances end by themselves. */
  readonly for: string;
  /** critical: a database is down or a procedure stands still. warning: look today. */
  readonly severity: "critical" | "warning";
  readonly summary: string;
  readonly description: string;
  readonly command: string;
}

const needsPerson = (reasons: string) => `max by (cluster, reason) (muster_needs_person{${reasons}}) > 0`;
/** These have rules of their own. */
const NAMED = "run-paused|order-paused|cluster-stopped|autostart-blocked|agent-silent|debt|ups-.*";
const CLUSTER = "{{ $labels.cluster }}";

export const ALERTS: readonly Alert[] = [
  {
    alert: "MusterRunNeedsPerson",
    expr: needsPerson('reason=~"run-paused|order-paused"'),
    for: "1m",
    severity: "critical",
    summary: `A procedure on ${CLUSTER} has paused and waits for a person`,
    description: "The run waits for an operator's decision. The command says why it paused and what the choices are.",
    command: `muster why ${CLUSTER}`,
  },
  {
    alert: "MusterClusterStopped",
    expr: needsPerson('reason="cluster-stopped"'),
    for: "2m",
    severity: "critical",
    summary: `${CLUSTER} is down, and Muster did not stop it`,
    description: "Every node was seen stopped. The command shows how it would be started; it changes nothing.",
    command: `muster plan start ${CLUSTER}`,
  },
  {
    alert: "MusterAutostartBlocked",
    expr: needsPerson('reason="autostart-blocked"'),
    for: "2m",
    severity: "critical",
    summary: `Muster cannot start ${CLUSTER} after a reboot`,
    description:
      "A rule refuses the start, a host is silent, a long try has failed, or the tries are used up. The command says which, and what the choices are.",
    command: `muster why ${CLUSTER}`,
  },
  {
    alert: "MusterNoLeader",
    expr: "max(muster_leader) < 1 or absent(muster_leader)",
    for: "2m",
    severity: "critical",
    summary: "No controller of Muster leads",
    description:
      "Open runs stand still, and none can be started; databases are not affected. See on each controller's host what it waits for.",
    command: "systemctl status muster-controller muster-nats",
  },
  {
    alert: "MusterNatsAway",
    expr: "min by (instance) (muster_nats_connected) < 1",
    for: "2m",
    severity: "warning",
    summary: "{{ $labels.instance }} does not reach NATS",
    description: "Without NATS this controller learns nothing from agents and cannot lead.",
    command: "systemctl status muster-nats",
  },
  {
    alert: "MusterAgentSilent",
    expr: needsPerson('reason="agent-silent"'),
    for: "10m",
    severity: "warning",
    summary: `Agents of ${CLUSTER} are silent`,
    description:
      "Nothing is known about the database on their hosts. A procedure that needs them would not begin. The command names the hosts.",
    command: "muster hosts",
  },
  {
    alert: "MusterDebtUnpaid",
    expr: needsPerson('reason="debt"'),
    for: "15m",
    severity: "warning",
    summary: `Something on ${CLUSTER} was switched off and not restored`,
    description: "A run ended before it could restore it, and no open run will. A start of the cluster does.",
    command: `muster plan start ${CLUSTER}`,
  },
  {
    alert: "MusterNeedsAttention",
    expr: needsPerson(`reason!~"${NAMED}"`),
    for: "15m",
    severity: "warning",
    summary: `${CLUSTER} needs a person: {{ $labels.reason }}`,
    description: "The command says what is the matter, and what to type next.",
    command: `muster status ${CLUSTER}`,
  },
  {
    alert: "MusterPowerCut",
    expr: needsPerson('reason=~"ups-on-battery|ups-not-stopped|ups-not-started"'),
    for: "15s",
    severity: "critical",
    summary: "A power cut affects the site: {{ $labels.reason }}",
    description: "The command says what is stopped, and what Muster does next.",
    command: "muster ups",
  },
  {
    alert: "MusterUpsUnusable",
    expr: needsPerson('reason=~"ups-unreachable|ups-hindered|ups-degraded|ups-start-blocked"'),
    for: "2m",
    severity: "warning",
    summary: "Muster may miss a power cut: {{ $labels.reason }}",
    description:
      "A controller cannot read the UPS, log in to upsd, or act, or the UPS reports a fault. The command gives the reason.",
    command: "muster ups",
  },
  {
    alert: "MusterBatteryTooSmall",
    expr: "max(muster_ups_fits) < 1",
    for: "1h",
    severity: "warning",
    summary: "The site is not known to fit its battery",
    description: "The stop and its reserve take longer than the battery lasts, or one of the two is unknown.",
    command: "muster ups",
  },
  {
    alert: "MusterCertificateEnds",
    expr: "min by (host) (muster_certificate_expiry_timestamp_seconds) - time() < 21 * 86400",
    for: "1h",
    severity: "warning",
    summary: "The certificate of {{ $labels.host }} ends in {{ $value | humanizeDuration }}",
    description:
      "After that its daemon is not let in, and no procedure can use that host. Renew it at your authority; the daemon reads the new file by itself. On that host:",
    command: "openssl x509 -noout -enddate -in /etc/muster/tls/host.pem",
  },
];

export function alertRules(): string {
  const rules = ALERTS.map(({ severity, summary, description, command, ...rule }) => ({
    ...rule,
    labels: { severity },
    annotations: { summary, description, command },
  }));
  const head = "# Generated from controller/metrics/monitoring/alerts.ts. Explained in docs/monitoring/README.md.\n";
  return head + stringify({ groups: [{ name: "muster", rules }] }, { lineWidth: 0 });
}
