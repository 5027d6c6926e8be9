/** What the judges of every storm excuse. */
import type { Catalogue } from "./excuse.ts";

export const COMMON_EXCUSES = {
  "person-skipped": { reason: "A person skipped that node in that run.", ceiling: 0.03 },
  "person-overrode": { reason: "A person overrode the rule that protected that node in that run.", ceiling: 0.03 },
  "audit-gap": { reason: "NATS lost events of that log, and the audit reports the gap.", ceiling: 0.1 },
} satisfies Catalogue;
