/** What the judge of proxies excuses. */
import type { Catalogue } from "./excuse.ts";

export const PROXY_EXCUSES = {
  "proxy-waived": { reason: "A person let this run go on without this proxy.", ceiling: 0.01 },
  "proxy-changed-unseen": {
    reason: "A reload or a health check changed the balancer between its last observation and the stop.",
    ceiling: 0.01,
  },
  "pause-ran-out": {
    reason: "In the last 15 s of that pause, a fault cut the controller off or kept the cluster without a leader.",
    ceiling: 0.14,
  },
  "resumed-without-route": {
    reason:
      "Right before that resume, a fault cut the controller off, kept the cluster without a leader, or moved the lead during a pause that failed.",
    ceiling: 0.025,
  },
  "arrived-after-pause": {
    reason: "The leader's command was sent during the pause, and began after the pause had ended.",
    ceiling: 0.01,
  },
  "fell-before-return": {
    reason: "That node lost power between its probe and its return to the balancer.",
    ceiling: 0.01,
  },
  "undrain-failed": {
    reason: "The balancer refused every try to put that server back. The alarm for the debt was raised.",
    ceiling: 0.01,
  },
  "drain-of-lost-run": {
    reason: "NATS lost the whole run that drained the server or host. The next plan warns of that.",
    ceiling: 0.01,
  },
  "proxies-not-used": {
    reason: "A manual run and a stop with a deadline use no proxy, as the manual says.",
    ceiling: 0.4,
  },
} satisfies Catalogue;
