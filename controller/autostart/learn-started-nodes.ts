/** Hands the nodes that a person's run has brought up back to autostart, with the event that ends the run. Pure. */
import { isStanding } from "../approvals/approval.ts";
import { halfOf } from "../plan/drain/roll-halves.ts";
import type { Run } from "../run/model/run.ts";
import { skippedIn } from "../run/model/skipped-nodes.ts";
import { type BootRecords, NO_BOOT_RECORD } from "./boot-record.ts";

/** Each gets the boot in which the run saw it, so its host may have rebooted already. Unattended runs take no node out of the record. */
export function learnStartedNodes(records: BootRecords, run: Run): void {
  const { cluster, life, plan } = run;
  const endsUp = ["start", "restart", "roll"].includes(plan.verb) || halfOf(run) === "return";
  if (!cluster.autostart || life.is !== "ended" || life.how !== "done" || !endsUp || isStanding(run.approval)) return;
  const started = new Set(run.phases.flatMap((phase) => (phase.plan.kind === "act" ? [...phase.steps.keys()] : [])));
  for (const node of skippedIn(run)) started.delete(node);
  const nodes = cluster.nodes.flatMap(({ name, host }) => {
    const boot = run.boots?.get(name);
    return started.has(name) && boot !== undefined ? [[name, { host, boot }] as const] : [];
  });
  if (nodes.length === 0) return;
  const record = records.get(cluster.name) ?? NO_BOOT_RECORD;
  records.set(cluster.name, { ...record, nodes: { ...Object.fromEntries(nodes), ...record.nodes } });
}
