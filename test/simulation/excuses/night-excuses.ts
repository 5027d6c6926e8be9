/** What the judge of `--nights` excuses. */
import type { Catalogue } from "./excuse.ts";

export const NIGHT_EXCUSES = {
  "node-had-fallen": {
    reason: "A loss of power took the node down, and Muster repairs nothing without autostart.",
    ceiling: 0.28,
  },
  "fall-not-seen-yet": { reason: "Another node lost power between its last observation and the stop.", ceiling: 0.01 },
  "clock-jumped": { reason: "A controller's clock jumped, so a measured duration was too short.", ceiling: 0.01 },
  "window-too-short": { reason: "A host took longer than any window, and the patch paused to say so.", ceiling: 0.18 },
  "file-applied-again": {
    reason: "NATS lost a cluster file. The alarm was raised, unless no agent knew the cluster yet.",
    ceiling: 0.01,
  },
  "patch-aborted": { reason: "A person aborted a run, and the patch did not end as done.", ceiling: 0.01 },
} satisfies Catalogue;
