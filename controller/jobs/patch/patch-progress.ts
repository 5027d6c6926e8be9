/** Which commands of a patch have succeeded on each host, so that its resume repeats none. Pure. */

import { listUnfinished, type RecordedCluster } from "../../cluster/plan/unfinished/unfinished.ts";
import type { CommandStep, Job } from "../../store/jobs/job.ts";

/** Returns the finished commands by host. `jobs` are a patch and its resumes, and `clusters` those on their hosts. */
export function listFinishedCommands(
  jobs: readonly Job[],
  clusters: readonly RecordedCluster[],
): ReadonlyMap<string, ReadonlySet<CommandStep["verb"]>> {
  const running = new Set(
    clusters.flatMap((one) => listUnfinished(one, { kind: "command" })).map(({ command }) => command.id),
  );
  const finished = new Map<string, Set<CommandStep["verb"]>>();
  for (const step of jobs.flatMap(({ steps }) => steps)) {
    if (step.kind !== "command" || step.asks || step.verb === "reboot-needed") continue;
    // The cluster record keeps a reboot until its host has another boot id.
    const hasRebooted = step.verb === "reboot" && step.state === "open" && !running.has(step.work?.id ?? "");
    if (step.state !== "done" && step.state !== "unneeded" && !hasRebooted) continue;
    const verbs = finished.get(step.host) ?? new Set();
    verbs.add(step.verb);
    if (step.verb === "reboot") verbs.add("reboot-needed");
    finished.set(step.host, verbs);
  }
  return finished;
}
