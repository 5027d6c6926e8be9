/** What the judge of `--proxies` excuses. */
import type { Catalogue } from "./excuse.ts";

export const PROXY_EXCUSES = {
  "proxy-waived": { reason: "A person let this run go on without this proxy.", ceiling: 0.03 },
  "proxy-changed-unseen": {
    reason: "A reload or a health check changed the balancer between its last observation and the stop.",
    ceiling: 0.1,
  },
  "clients-delayed": {
    reason: "A storm held Muster up, so a pause or the wait for connections ran out, or a node changed meanwhile.",
    ceiling: 0.2,
  },
  "drain-of-lost-run": {
    reason: "NATS lost the whole run that drained the server. The next plan warns of that.",
    ceiling: 0.02,
  },
  "drain-left-by-refusal": {
    reason: "The start that would put the server back is refused. The debt stays listed.",
    ceiling: 0.05,
  },
} satisfies Catalogue;
