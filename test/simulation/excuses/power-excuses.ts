/** What the judge of power cuts excuses. */
import type { Catalogue } from "./excuse.ts";

export const POWER_EXCUSES = {
  "cut-before-decision": {
    reason: "The power went before a stop was decided, so only autostart would bring the node back.",
    ceiling: 0.02,
  },
  "crashed-on-its-own": {
    reason:
      "The node's host crashed before the outage or after the node's start, and only autostart would bring it back.",
    ceiling: 0.07,
  },
  "bmc-refuses": {
    reason: "A host that the start needs is off, and its BMC refuses every call. The cluster was reported.",
    ceiling: 0.1,
  },
  "start-command-failed": {
    reason: "A start failed or never took effect, and only a person repeats a command. The cluster was reported.",
    ceiling: 0.12,
  },
  "old-copy-booted": {
    reason: "An enabled unit started an older copy, and a newer one would lose writes by joining it. It was reported.",
    ceiling: 0.02,
  },
  "booted-during-stop": { reason: "An enabled unit started the node after the stop was ordered.", ceiling: 0.02 },
  "stop-given-up": {
    reason: "The journal says that the node's stop was given up or overtaken, to save the others.",
    ceiling: 0.07,
  },
  "battery-too-short": {
    reason: "The cluster's stop takes longer than the battery lasts, so those behind it were stopped without waiting.",
    ceiling: 0.02,
  },
  "starting-on-battery": {
    reason: "The battery was too short for a stop, and the definition allows none of a node that is still starting.",
    ceiling: 0.02,
  },
  "cluster-never-seen": {
    reason: "A fault hid the cluster until the power went, so it is unknown whether it ran.",
    ceiling: 0.02,
  },
  "restart-paused": { reason: "A fault paused a person's restart, and the UPS stopped nothing.", ceiling: 0.02 },
  "copies-undecided": {
    reason: "The cluster crashed, and its copies do not settle which node starts first. It was reported.",
    ceiling: 0.02,
  },
  "cut-during-start": { reason: "The needed cluster lost its power again after it was seen up.", ceiling: 0.02 },
} satisfies Catalogue;
