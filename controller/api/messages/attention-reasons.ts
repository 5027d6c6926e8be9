/** What kind of matter needs a person. Alerts and scripts go by it, so it never changes. */
const ATTENTION_REASONS = [
  "run-paused",
  "order-paused",
  "approval-waiting",
  "dead-host-answers",
  "nats-unreachable",
  "agent-silent",
  "host-removed",
  "host-drained",
  "agent-hindered",
  "node-differs",
  "cluster-stopped",
  "debt",
  "binding-disputed",
  "member-undeclared",
  "definition-differs",
  "definition-invalid",
  "version-differs",
  "file-differs",
] as const;
export type AttentionReason = (typeof ATTENTION_REASONS)[number];
