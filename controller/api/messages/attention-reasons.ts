/** The reason codes of alarms. Alerts and scripts depend on them, so they never change. */

export const ATTENTION_REASONS = [
  "run-paused",
  "order-paused",
  "approval-waiting",
  "dead-host-answers",
  "nats-unreachable",
  "agent-silent",
  "host-removed",
  "host-drained",
  "agent-hindered",
  "agent-unreachable",
  "agent-duplicate",
  "node-differs",
  "cluster-stopped",
  "debt",
  "binding-disputed",
  "trial-failed",
  "change-unfinished",
  "change-incomplete",
  "versions-mixed",
  "host-busy",
  "member-undeclared",
  "layout-differs",
  "definition-differs",
  "definition-invalid",
  "version-differs",
  "file-differs",
  "site-differs",
  "autostart-blocked",
  "cluster-missing",
  "login-refused",
  "proxy-failed",
  "unit-held",
  "two-leaders",
] as const;
export type AttentionReason = (typeof ATTENTION_REASONS)[number];

export interface Found {
  readonly reason: AttentionReason;
  readonly message: string;
  /** Missing if it depends on the state of the whole cluster. */
  readonly command?: string;
}
