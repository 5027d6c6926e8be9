/** What the judges of every storm excuse. */
import type { Catalogue } from "./excuse.ts";

export const COMMON_EXCUSES = {
  "person-skipped": { reason: "A person skipped that node in that run.", ceiling: 0.03 },
  "person-overrode": { reason: "A person overrode the rule that protected that node in that run.", ceiling: 0.03 },
  "person-was-told": {
    reason: "The plan that a person confirmed had named that cost, and each node that was left behind.",
    ceiling: 0.15,
  },
  "person-retried": { reason: "A person had that node's command repeated in that run.", ceiling: 0.02 },
  "changed-after-probe": {
    reason: "That node changed by itself after a new probe of it for this very command, or after the decision.",
    ceiling: 0.03,
  },
  "changed-between-probes": {
    reason:
      "That node changed by itself while its last observation was valid. Neither data nor a majority was at stake.",
    ceiling: 0.03,
  },
  "database-reacted": {
    reason: "The database failed over during a run, because that node had crashed.",
    ceiling: 0.15,
  },
  "slow-delivery": {
    reason: "The command was decided and sent in time, but its observation was over 30 s old when it started.",
    ceiling: 0.03,
  },
  "pause-being-written": {
    reason: "An issued command was sent while its controller was still writing the pause.",
    ceiling: 0.02,
  },
  "audit-gap": { reason: "NATS lost events of that log, and the audit reports the gap.", ceiling: 0.1 },
  "command-interrupted": {
    reason:
      "That node's agent died, or lost systemd's reply, between its record and the start, so nobody can tell whether the command ran.",
    ceiling: 0.2,
  },
  "shortcut-taken": { reason: "A stop with a deadline took a shortcut, whose cost its plan names.", ceiling: 0.15 },
  "deadline-did-not-wait": {
    reason: "A stop with a deadline began while an aborted run's node was still on its way, and nothing may delay it.",
    ceiling: 0.03,
  },
  "tool-left-nodes-down": {
    reason: "The tool of a resumed --by-task did not start a stopped node. Nobody can know that before it has run.",
    ceiling: 0.03,
  },
  "edit-found-by-check": {
    reason:
      "A task had renamed a node, and its run had ended before the check. The advised start made that check, and paused.",
    ceiling: 0.03,
  },
  "hand-over-was-optional": {
    reason: "The hand-over failed or was interrupted, and the definition lets the leader stop without it.",
    ceiling: 0.03,
  },
  "advice-overtaken": {
    reason: "After that screen, the window closed, the approval lapsed, or a node went on starting or stopping.",
    ceiling: 0.02,
  },
  "typed-by-person": {
    reason: "A person had typed that host's task in a manual run, so no agent could see that it still ran.",
    ceiling: 0.02,
  },
  "file-was-stale": {
    reason:
      "A person's cluster file lacked that node. No node ran that lists the members, the stop had a deadline, or no file put that cluster on the drained host.",
    ceiling: 0.15,
  },
  "bad-change-crashed": {
    reason: "SingleStore: the master failed over, because a bad change made that leaf crash.",
    ceiling: 0.1,
  },
  "file-applied-again": {
    reason: "NATS lost a cluster file. The alarm was raised, unless no agent knew the cluster yet.",
    ceiling: 0.01,
  },
  "crash-loop": { reason: "SingleStore: that node crashes again and again.", ceiling: 0.02 },
  "started-by-unit": {
    reason: "SingleStore: an enabled unit started that node at a boot that Muster did not order.",
    ceiling: 0.1,
  },
  "pipelines-unlisted": { reason: "Ocient: no SQL node could list the pipelines in that run.", ceiling: 0.01 },
  "pipeline-still-stopping": {
    reason: "Ocient: nothing shows that an earlier run's stop of a pipeline is under way, so it is repeated once.",
    ceiling: 0.02,
  },
  "quiesce-timed-out": { reason: "Ocient: systemd killed that node at its stop timeout.", ceiling: 0.08 },
  "vendor-kill": { reason: "Ocient: the vendor's SIGKILL cuts queries by design, as the plan warns.", ceiling: 0.05 },
  "query-after-drain": { reason: "Ocient: every query began after that run had last seen none.", ceiling: 0.05 },
  "ended-before-kill": { reason: "Ocient: that node ended between the probe and the SIGKILL.", ceiling: 0.05 },
} satisfies Catalogue;
